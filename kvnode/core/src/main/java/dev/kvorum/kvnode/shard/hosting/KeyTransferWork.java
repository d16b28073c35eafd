package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.transfer.TransferSlice;
import dev.kvorum.kvnode.engine.transfer.TransferringEngine;
import dev.kvorum.kvnode.log.DiskSpaceMonitor;
import dev.kvorum.kvnode.shard.machine.EngineKeys;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.Throttle;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Finishes splits and merges on a node in the background: copies keys that were taken over, removes
 * keys that were given away, and makes replicas durable that still depend on another one. It works
 * in slices, one at a time, each read in the background and applied in a turn of its replica. A
 * {@link Throttle} leaves most of the node to requests. Used on one thread.
 */
final class KeyTransferWork {

  /** Bytes read in one slice: some milliseconds of background work. */
  private static final long SLICE_BYTES = 256 << 10;

  /** Even if all nodes of a machine do this at once, requests get the larger part of it. */
  private static final int PARTS_OF_REST = 9;

  private static final long CHECK_INTERVAL_NANOS = 100_000_000;

  private final LocalLineage lineage;
  private final Executor background;
  private final LongAdder copiedBytes;
  private final DiskSpaceMonitor space;
  private final Clock clock;
  private final Throttle throttle;
  private final Deque<LocalReplica> due = new ArrayDeque<>();
  private final Queue<Runnable> arrived = new ConcurrentLinkedQueue<>();

  /** The replica whose slice is read or applied. */
  private Optional<RaftReplica> underWay = Optional.empty();

  private long nextCheckNanos;

  /**
   * @param copiedBytes counts the bytes that are taken over
   */
  KeyTransferWork(
      LocalLineage lineage,
      Executor background,
      LongAdder copiedBytes,
      DiskSpaceMonitor space,
      Clock clock) {
    this.lineage = lineage;
    this.background = background;
    this.copiedBytes = copiedBytes;
    this.space = space;
    this.clock = clock;
    nextCheckNanos = clock.nanos();
    throttle = new Throttle(PARTS_OF_REST, nextCheckNanos);
  }

  /** Called at every tick. Returns whether a replica has become independent. */
  boolean tick(long now) {
    for (Runnable next = arrived.poll(); next != null; next = arrived.poll()) {
      next.run();
    }
    if (underWay.filter(RaftReplica::hasEnded).isPresent()) { // it may have dropped the slice
      underWay = Optional.empty();
    }
    boolean ended = false;
    if (now - nextCheckNanos >= 0) {
      nextCheckNanos = now + CHECK_INTERVAL_NANOS;
      ended = findDueReplicas();
    }
    while (underWay.isEmpty() && !due.isEmpty() && throttle.isRested(now)) {
      begin(due.poll());
    }
    return ended;
  }

  private boolean findDueReplicas() {
    boolean ended = false;
    due.clear();
    for (LocalReplica localReplica : lineage.replicas()) {
      if (localReplica.opened().isPresent()
          && localReplica.raftReplica().orElseThrow().isEngineFree()) {
        ended |=
            lineage.dependsOnAnother(localReplica)
                && settle(localReplica, localReplica.raftReplica().orElseThrow());
        if (hasSlices(localReplica)) {
          due.add(localReplica);
        }
      }
    }
    return ended;
  }

  /** Returns whether the replica is independent from now on. */
  private boolean settle(LocalReplica localReplica, RaftReplica replica) {
    if (replica.beginsInParent() || !localReplica.engine().isTransferring()) {
      replica.checkpoint();
    }
    if (!replica.beginsInParent()) {
      lineage.becomeIndependent(localReplica.replica());
    }
    return !lineage.dependsOnAnother(localReplica);
  }

  private boolean hasSlices(LocalReplica localReplica) {
    return localReplica.engine().isUnfinished() || mayBeSwept(localReplica);
  }

  private boolean mayBeSwept(LocalReplica localReplica) {
    return localReplica.engine().sweeper().isDue()
        && !lineage.isNeeded(localReplica.replica())
        && !lineage.mayBeNeededUnseen(localReplica);
  }

  private void begin(LocalReplica localReplica) {
    TransferringEngine engine = localReplica.engine();
    if (!localReplica.raftReplica().orElseThrow().isEngineFree()) {
      return;
    }
    if (engine.isUnfinished()) {
      inBackground(localReplica, () -> engine.next(SLICE_BYTES), slice -> copy(engine, slice));
    } else if (mayBeSwept(localReplica)) {
      inBackground(
          localReplica,
          () -> engine.sweeper().next(() -> foreign(localReplica), SLICE_BYTES),
          slice -> sweep(localReplica, slice));
    }
  }

  /** Skipped if another replica has come to need the keys of this slice meanwhile. */
  private void sweep(LocalReplica localReplica, TransferSlice transferSlice) {
    if (mayBeSwept(localReplica)) {
      localReplica.engine().sweeper().applySlice(transferSlice);
    }
  }

  private static Optional<Predicate<KeyValue>> foreign(LocalReplica localReplica) {
    return localReplica
        .state()
        .map(ShardState::range)
        .map(own -> pair -> !EngineKeys.belongsTo(own, pair.key()));
  }

  /** On a full disk only slices of deleted keys go on, so that deletions can end a transfer. */
  private void copy(TransferringEngine engine, TransferSlice transferSlice) {
    if (space.space().isFull() && engine.isTransferring() && transferSlice.bytes() > 0) {
      return;
    }
    engine.applySlice(transferSlice);
    copiedBytes.add(transferSlice.bytes());
  }

  @FunctionalInterface
  private interface Search {
    Optional<TransferSlice> find();
  }

  private void inBackground(
      LocalReplica localReplica, Search search, Consumer<TransferSlice> apply) {
    RaftReplica replica = localReplica.raftReplica().orElseThrow();
    underWay = Optional.of(replica);
    background.execute(
        () -> {
          long begun = clock.nanos();
          Optional<TransferSlice> slice = find(search, replica);
          long searchNanos = clock.nanos() - begun;
          slice.ifPresentOrElse(
              found ->
                  replica.execute(
                      () -> apply(localReplica, () -> apply.accept(found), searchNanos)),
              () -> arrived.add(() -> ended(replica)));
        });
  }

  /** Returns nothing if the replica has left this node meanwhile, or an engine is damaged. */
  private static Optional<TransferSlice> find(Search search, RaftReplica replica) {
    try {
      return search.find();
    } catch (EngineException e) {
      if (replica.hasEnded() || e.isDamage()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** In a turn of the replica. */
  private void apply(LocalReplica localReplica, Runnable apply, long searchNanos) {
    RaftReplica replica = localReplica.raftReplica().orElseThrow();
    long begun = clock.nanos();
    boolean isReady = replica.isEngineFree() && localReplica.engine().hasRoom();
    if (isReady) {
      apply.run();
    }
    long workNanos = searchNanos + clock.nanos() - begun;
    arrived.add(
        () -> {
          ended(replica);
          throttle.worked(workNanos, clock.nanos());
          if (isReady) {
            due.add(localReplica);
          }
        });
  }

  private void ended(RaftReplica replica) {
    if (underWay.equals(Optional.of(replica))) {
      underWay = Optional.empty();
    }
  }
}
