package dev.kvorum.kvnode.shard.replica.snapshot;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import dev.kvorum.kvnode.shard.replica.context.SnapshotDiskBudget;
import java.util.function.LongConsumer;

/**
 * Finds disk space for the snapshot that a replica receives: for its file, and for the engine's
 * copy. Where space is short, the replica's old state makes way for that copy. Used on the replica
 * thread.
 */
public final class SnapshotRoom {
  private static final System.Logger LOG = System.getLogger(SnapshotRoom.class.getName());

  private final ReplicaOptions options;
  private final ReplicaContext context;
  private final Engine engine;
  private final LongConsumer lacksRoom;
  private final SnapshotDiskBudget.Part reservation;
  private long oldBytes;
  private boolean replacesOldState;
  private boolean hasWarned;

  /** The engine's size for each byte of the last snapshot, if that was more than one. */
  private double growth = 1;

  /**
   * @param lacksRoom gets the time at which a snapshot has found no room
   */
  public SnapshotRoom(
      ReplicaOptions options, ReplicaContext context, Engine engine, LongConsumer lacksRoom) {
    this.options = options;
    this.context = context;
    this.engine = engine;
    this.lacksRoom = lacksRoom;
    reservation = context.room().new Part();
  }

  /** Reserves the space for the rest of a snapshot; returns false if there isn't enough. */
  boolean reserve(long total, long received) {
    if (received == 0) {
      oldBytes = engine.allocatedBytes();
    }
    replacesOldState = !reservation.reserve(2 * total - received);
    boolean hasRoom = !replacesOldState || reserveInsteadOfOldState(total, received);
    if (!hasRoom) {
      lacksRoom.accept(context.clock().nanos());
      if (!hasWarned) {
        LOG.log(
            System.Logger.Level.WARNING,
            "shard %d: a snapshot of %d MiB waits for disk space; grow the volume, free space or delete keys"
                .formatted(options.shard(), total >> 20));
      }
    }
    hasWarned = !hasRoom;
    return hasRoom;
  }

  /** Whether the engine has to be emptied before it is restored. */
  boolean needsEmptyEngine() {
    return replacesOldState && options.keeping() == ReplicaOptions.Keeping.IN_ENGINE;
  }

  /** The engine holds a snapshot of this size. */
  void restored(long total) {
    growth = Math.max(1, (double) engine.allocatedBytes() / total);
  }

  void end() {
    reservation.end();
  }

  private boolean reserveInsteadOfOldState(long total, long received) {
    long floor = context.room().floorBytes();
    if (options.shard() == ShardDescriptor.META) {
      return reservation.reserve(total - received, floor);
    }
    // A full disk drops the entries after a snapshot, so one that frees nothing would be repeated.
    if (received == 0
        && context.wal().space().space().isFull()
        && growth * total > oldBytes * 7.0 / 8) {
      return false;
    }
    if (total <= oldBytes) {
      return reservation.reserve(total - received, floor);
    }
    return total <= 2 * oldBytes
        && reservation.reserve(
            2 * total - received - oldBytes,
            Math.max(floor, context.limits().freeBytesMin() - total));
  }
}
