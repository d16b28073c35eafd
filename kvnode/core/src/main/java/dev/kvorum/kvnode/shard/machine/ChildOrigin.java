package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.machine.entry.ChildShard;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;

/**
 * A split as the parent's state records it. Every replica of the parent has the same record, so
 * each can make the child from it, again after a crash if need be.
 *
 * <p>As bytes: u64 index, u64 term, u64 version, u64 stamp, the settings where the parent's state
 * has them, the child.
 *
 * @param split its entry in the parent's log
 * @param counters of the parent at the split. The child continues them, so its versions go on from
 *     there (safety rule 22). The counters at the time when the child is made would differ between
 *     its replicas
 * @param settings of the parent at the split, with which the child begins
 */
public record ChildOrigin(
    LogPosition split, Counters counters, ShardSettings settings, ChildShard child) {

  public long index() {
    return split.index();
  }

  /**
   * The first state of a replica of the child, without its values: the range, the counters, and the
   * rows that move {@link RowKind.Reshaping#IN_ONE_BATCH}. These are read from the parent's engine,
   * which keeps them unchanged as of the split until it removes the child's keys.
   *
   * @param index of the child's log that it begins at
   * @param parent the engine of the parent's replica, at the split or after it
   */
  public Batch firstBatch(long index, Engine parent) {
    Batch batch = new Batch(index);
    batch.put(
        EngineKeys.SHARD,
        ShardState.begin(child.id(), child.range(), child.epoch(), settings).encode());
    batch.put(EngineKeys.COUNTERS, counters.encode());
    for (RowKind kind : RowKind.values()) {
      if (kind.reshaping == RowKind.Reshaping.IN_ONE_BATCH) {
        copy(parent, kind.keysOf(child.range()), batch);
      }
    }
    return batch;
  }

  private static void copy(Engine parent, KeyRange range, Batch batch) {
    EngineKeys.forEach(parent, range, row -> batch.put(row.key(), row.value()));
  }

  void encode(WireBuffer out, boolean withSettings) {
    out.u64(split.index()).u64(split.term());
    out.u64(counters.version()).u64(counters.stampMillis());
    if (withSettings) {
      out.settings(settings);
    }
    child.encode(out);
  }

  static ChildOrigin decode(ByteBuffer in, boolean hasSettings) {
    return new ChildOrigin(
        new LogPosition(in.getLong(), in.getLong()),
        new Counters(in.getLong(), in.getLong()),
        hasSettings ? WireBuffer.settings(in) : ShardSettings.INITIAL,
        ChildShard.decode(in));
  }
}
