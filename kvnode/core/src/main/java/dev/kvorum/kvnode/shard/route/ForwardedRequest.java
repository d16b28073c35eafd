package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.shard.machine.RecordLookup;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.replica.LockPatience;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.line.LineRequest;
import java.util.List;

/**
 * A request that a node forwards to one with a replica of the shard. That node answers it or names
 * the leader, but never forwards it again: one hop.
 */
sealed interface ForwardedRequest {

  long shard();

  /**
   * How long the sender still waits: a duration, since the nodes' monotonic clocks are unrelated.
   */
  int remainingMillis();

  /**
   * @param command encoded
   */
  record Write(
      long shard,
      int remainingMillis,
      PendingWrite.DiskSpace diskSpace,
      LockPatience patience,
      byte[] command)
      implements ForwardedRequest {}

  record Read(long shard, int remainingMillis, Consistency consistency, byte[] key)
      implements ForwardedRequest {}

  record Reads(long shard, int remainingMillis, ReadGroup group) implements ForwardedRequest {}

  /**
   * @param shards at least one
   */
  record Scan(List<Long> shards, int remainingMillis, ScanRequest request)
      implements ForwardedRequest {

    Scan(long shard, int remainingMillis, ScanRequest request) {
      this(List.of(shard), remainingMillis, request);
    }

    @Override
    public long shard() {
      return shards.getFirst();
    }
  }

  record Changes(long shard, int remainingMillis, ChangesRequest request)
      implements ForwardedRequest {}

  /** Asks the shard's leader whether a node may stop. */
  record StopCheck(long shard, int remainingMillis, long node) implements ForwardedRequest {}

  /** Transfers the shard's leadership to a node. */
  record Transfer(long shard, int remainingMillis, long node) implements ForwardedRequest {}

  record FindRecord(long shard, int remainingMillis, RecordLookup lookup)
      implements ForwardedRequest {}

  record Line(long shard, int remainingMillis, LineRequest request) implements ForwardedRequest {}
}
