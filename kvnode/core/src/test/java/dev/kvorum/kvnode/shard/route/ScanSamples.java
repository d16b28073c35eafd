package dev.kvorum.kvnode.shard.route;

import static dev.kvorum.kvnode.Utf8.bytes;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.Projection;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Encoded scans and their answers, for the golden files. */
final class ScanSamples {
  private ScanSamples() {}

  static List<byte[]> scanGroupRequests() {
    KeyRange range = KeyRange.prefix(bytes("k"));
    return Stream.of(Projection.ALL, Projection.KEYS)
        .map(
            each ->
                new ScanRequest(
                    range, Direction.FORWARD, Consistency.LINEARIZABLE, 10, 1 << 20, each))
        .map(each -> RequestCodec.encode(new ForwardedRequest.Scan(List.of(3L, 7L), 9, each)))
        .toList();
  }

  static List<byte[]> scanGroupReplies() {
    var row = new ScanResult.Row(bytes("key"), bytes("value"), 3, OptionalLong.of(30_000));
    return List.of(
        ReplyCodec.encode(
            new ShardScan.Rows(
                HashRange.even(2), List.of(row, row.withoutValue()), ShardScan.Rest.MORE)),
        ReplyCodec.encode(new ShardScan.Unavailable(List.of(7L))));
  }

  static List<byte[]> scanReplies() {
    var row = new ScanResult.Row(bytes("key"), bytes("value"), 3);
    var expiring = new ScanResult.Row(bytes("key"), bytes("value"), 3, OptionalLong.of(30_000));
    var half = new HashRange(0, HashRange.END / 2);
    List<ShardScan> scans =
        List.of(
            new ShardScan.Rows(half, List.of(row, row), ShardScan.Rest.MORE),
            new ShardScan.Rows(half, List.of(), ShardScan.Rest.NOTHING),
            new ShardScan.Refused(new Outcome.Busy(Limit.UNKNOWN)),
            new ShardScan.KeyNotInShard(),
            new ShardScan.Rows(half, List.of(row, expiring), ShardScan.Rest.NOTHING));
    return scans.stream().map(ReplyCodec::encode).toList();
  }
}
