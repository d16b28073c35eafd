package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.machine.Footprint;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.context.NodePressure;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import dev.kvorum.kvnode.shard.replica.context.ReplicatedShare;
import java.util.Optional;

/**
 * Counts the heap of one replica, and refuses writes for which the shard's nodes have no room. It
 * decides before the log, so the result of an entry never depends on a heap. Used on the replica
 * thread.
 */
final class WriteAdmission {
  private final long shard;
  private final NodePressure pressure;
  private final Engine engine;
  private final Footprint footprint;
  private final boolean isInMemory;
  private final RaftCore core;
  private final ReplicatedShare.Part rows;
  private final ReplicatedShare.Part records;
  private long pinnedBytes;
  private boolean isClosed;

  /** The heap that a write adds to the engine, and to the idempotency records. */
  record Cost(long rowBytes, long recordBytes) {}

  WriteAdmission(
      ReplicaOptions options, NodePressure pressure, StateMachine machine, RaftCore core) {
    this.pressure = pressure;
    this.core = core;
    shard = options.shard();
    engine = machine.engine();
    footprint = machine.footprint();
    isInMemory = options.keeping() == ReplicaOptions.Keeping.IN_SNAPSHOTS;
    rows = pressure.memoryEngine().open(shard);
    records = pressure.idempotency().open(shard);
    pressure.heap().account(HeapShare.REPLICAS).add(HeapBudget.REPLICA_BYTES);
    count(core.applied());
  }

  Cost cost(PendingWrite write) {
    return write.isOfShard()
        ? new Cost(0, footprint.copiedIdempotencyBytes(write.command()))
        : new Cost(
            isInMemory ? footprint.addedRowBytes(write.command()) : 0,
            footprint.addedIdempotencyBytes(write.command()));
  }

  Optional<Outcome.Refusal> refusal(PendingWrite write, Cost cost) {
    if (write.diskSpace() == PendingWrite.DiskSpace.USED
        && pressure.needsFullDisk(shard)
        && hasFollowers()) {
      return Optional.of(new Outcome.DiskFull());
    }
    Optional<Outcome.Refusal> refusal = check(rows, cost.rowBytes(), new Outcome.MemoryFull());
    return refusal.isPresent() || cost.recordBytes() == 0
        ? refusal
        : check(records, cost.recordBytes(), new Outcome.IdempotencyTableFull());
  }

  private Optional<Outcome.Refusal> check(
      ReplicatedShare.Part part, long bytes, Outcome.Refusal whenFull) {
    return switch (hasFollowers() ? part.checkEverywhere(bytes) : part.checkHere(bytes)) {
      case FITS -> Optional.empty();
      case BUSY -> Optional.of(new Outcome.Busy(Limit.BORROWED_MEMORY));
      case FULL -> Optional.of(whenFull);
    };
  }

  /** Each replica of a leaderless shard decides for itself. */
  private boolean hasFollowers() {
    return !footprint.isLeaderless();
  }

  void proposed(long index, Cost cost) {
    rows.reserve(index, cost.rowBytes());
    records.reserve(index, cost.recordBytes());
  }

  /** Counts what the replica holds now. The entries of a former leader may never be applied. */
  void count(long appliedIndex) {
    long settled = core.leads() ? appliedIndex : Long.MAX_VALUE;
    records.update(footprint.idempotencyBytes(), settled);
    if (isInMemory) {
      rows.update(engine.sizeBytes(), settled);
      countPinned(engine.pinnedHeapBytes());
    }
  }

  /** Whether memory will become free without a turn of the replica. */
  boolean wantsTicks() {
    return pinnedBytes > 0;
  }

  void close() {
    if (!isClosed) {
      isClosed = true;
      rows.close();
      records.close();
      countPinned(0);
      pressure.heap().account(HeapShare.REPLICAS).release(HeapBudget.REPLICA_BYTES);
    }
  }

  private void countPinned(long bytes) {
    pressure.heap().account(HeapShare.ENGINE_BUFFERS).add(bytes - pinnedBytes);
    pinnedBytes = bytes;
  }
}
