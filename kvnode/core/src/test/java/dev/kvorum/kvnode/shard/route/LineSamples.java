package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.shard.replica.line.Awaited;
import dev.kvorum.kvnode.shard.replica.line.LineReply;
import dev.kvorum.kvnode.shard.replica.line.LineRequest;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Encoded requests of waiters, and their answers. */
final class LineSamples {

  private static final byte[] KEY = {'k', 0, -1};

  private LineSamples() {}

  static List<byte[]> requests() {
    return Stream.<LineRequest>of(
            new LineRequest.Join(-7, 1, new Awaited.Turn(KEY, 5_000), 9_000),
            new LineRequest.Join(-7, 2, new Awaited.Change(KEY, OptionalLong.of(8)), 9_000),
            new LineRequest.Join(-7, 3, new Awaited.Change(KEY, OptionalLong.empty()), 9_000),
            new LineRequest.Leave(-7, 1, true),
            new LineRequest.Listen(-7, 99, List.of(2L, 3L)))
        .map(request -> RequestCodec.encode(new ForwardedRequest.Line(4, 900, request)))
        .toList();
  }

  static List<byte[]> replies() {
    return Stream.of(
            new LineReply.Called(List.of(2L, 3L)), new LineReply.Waiting(99), LineReply.LOST)
        .map(LineCodec::encode)
        .toList();
  }
}
