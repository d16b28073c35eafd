package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.line.Awaited;
import dev.kvorum.kvnode.shard.replica.line.LineReply;
import dev.kvorum.kvnode.shard.replica.line.LineRequest;
import java.nio.ByteBuffer;
import java.util.List;

/** Encodes the requests to lines after the head of a forwarded request, and their answers. */
final class LineCodec {

  private static final int JOIN_FOR_TURN = 1;
  private static final int JOIN_FOR_CHANGE = 2;
  private static final int LEAVE = 3;
  private static final int LISTEN = 4;

  /** These kinds continue those of {@link ReplyCodec}. */
  private static final byte CALLED = 80;

  private static final byte WAITING = 81;

  private LineCodec() {}

  static void encode(LineRequest request, WireBuffer out) {
    out.u64(request.sender());
    switch (request) {
      case LineRequest.Join(_, long ticket, Awaited.Turn turn, long waitNanos) ->
          out.u8(JOIN_FOR_TURN)
              .u64(ticket)
              .bytes(turn.key())
              .u64(turn.waitedNanos())
              .u64(waitNanos);
      case LineRequest.Join(_, long ticket, Awaited.Change change, long waitNanos) ->
          out.u8(JOIN_FOR_CHANGE)
              .u64(ticket)
              .bytes(change.key())
              .optional(change.version())
              .u64(waitNanos);
      case LineRequest.Leave(_, long ticket, boolean triesOnceMore) ->
          out.u8(LEAVE).u64(ticket).u8(triesOnceMore ? 1 : 0);
      case LineRequest.Listen(_, long session, List<Long> heard) ->
          tickets(heard, out.u8(LISTEN).u64(session));
    }
  }

  static LineRequest request(ByteBuffer in) {
    long sender = in.getLong();
    byte kind = in.get();
    return switch (kind) {
      case JOIN_FOR_TURN ->
          new LineRequest.Join(
              sender,
              in.getLong(),
              new Awaited.Turn(WireBuffer.bytes(in), in.getLong()),
              in.getLong());
      case JOIN_FOR_CHANGE ->
          new LineRequest.Join(
              sender,
              in.getLong(),
              new Awaited.Change(WireBuffer.bytes(in), WireBuffer.optional(in)),
              in.getLong());
      case LEAVE -> new LineRequest.Leave(sender, in.getLong(), WireBuffer.flag(in));
      case LISTEN ->
          new LineRequest.Listen(sender, in.getLong(), WireBuffer.list(in, ByteBuffer::getLong));
      default ->
          throw new IllegalArgumentException(
              "request " + kind + " to a line: from a newer version");
    };
  }

  static byte[] encode(LineReply reply) {
    return switch (reply) {
      case LineReply.Called(List<Long> tickets) ->
          tickets(tickets, ReplyCodec.begin(CALLED)).done();
      case LineReply.Waiting(long session) -> ReplyCodec.begin(WAITING).u64(session).done();
      case LineReply.NotServed(WriteResult why) -> ReplyCodec.encode(why);
    };
  }

  /** Throws {@link IllegalArgumentException} for bytes that are no such answer. */
  static LineReply reply(byte[] bytes) {
    return ReplyCodec.read(
        bytes,
        in -> {
          byte kind = in.get();
          return switch (kind) {
            case CALLED -> new LineReply.Called(WireBuffer.list(in, ByteBuffer::getLong));
            case WAITING -> new LineReply.Waiting(in.getLong());
            default -> new LineReply.NotServed(ReplyCodec.writeEnd(kind, in));
          };
        });
  }

  private static WireBuffer tickets(List<Long> tickets, WireBuffer out) {
    out.u32(tickets.size());
    tickets.forEach(out::u64);
    return out;
  }
}
