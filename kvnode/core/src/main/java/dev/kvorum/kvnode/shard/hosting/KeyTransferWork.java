package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.transfer.TransferSlice;
import dev.kvorum.kvnode.engine.transfer.TransferringEngine;
import dev.kvorum.kvnode.log.DiskSpaceMonitor;
import dev.kvorum.kvnode.shard.machine.EngineKeys;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.replica.BackgroundQueues;
import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.shard.replica.MovedBytes;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finishes splits and merges on a node in the background: copies keys that were taken over, removes
 * keys that were given away, and makes replicas durable that still depend on another one. A replica
 * works in slices, one at a time, each read in the background and applied in a turn of the replica,
 * which then asks for the next. {@link #tick} is called on one thread.
 */
final class KeyTransferWork {

  /** Bytes read in one slice: some milliseconds of work. */
  private static final long SLICE_BYTES = 256 << 10;

  /**
   * Replicas that work at a time, so that the slice of one is read while that of another is
   * applied.
   */
  private static final int REPLICAS_MAX = 2;

  /** After so many slices a replica makes way for one that waits. */
  private static final int SLICES_IN_A_ROW = 64;

  private static final long CHECK_INTERVAL_NANOS = 100_000_000;

  private final LocalLineage lineage;
  private final BackgroundQueues background;
  private final MovedBytes copiedBytes;
  private final DiskSpaceMonitor space;
  private final Clock clock;
  private final List<LocalReplica> due = new ArrayList<>();

  /** The replicas whose slice is read or applied. */
  private final Set<RaftReplica> underWay = ConcurrentHashMap.newKeySet();

  /** When each replica that is due has last begun. */
  private final Map<Long, Long> begunNanos = new HashMap<>();

  private volatile boolean hasWaiting;
  private long nextCheckNanos;

  /**
   * @param copiedBytes counts the bytes that are taken over
   */
  KeyTransferWork(
      LocalLineage lineage,
      BackgroundQueues background,
      MovedBytes copiedBytes,
      DiskSpaceMonitor space,
      Clock clock) {
    this.lineage = lineage;
    this.background = background;
    this.copiedBytes = copiedBytes;
    this.space = space;
    this.clock = clock;
    nextCheckNanos = clock.nanos();
  }

  /** Called at every tick. Returns whether a replica has become independent. */
  boolean tick(long now) {
    underWay.removeIf(RaftReplica::hasEnded); // it may have dropped the slice
    boolean ended = false;
    if (now - nextCheckNanos >= 0) {
      nextCheckNanos = now + CHECK_INTERVAL_NANOS;
      ended = findDueReplicas();
    }
    while (underWay.size() < REPLICAS_MAX && !due.isEmpty()) {
      LocalReplica next = due.removeFirst();
      if (underWay.add(next.raftReplica().orElseThrow())) {
        begunNanos.put(next.replica(), now);
        begin(next, new Run(0, 0));
      }
    }
    hasWaiting =
        due.stream().anyMatch(each -> !underWay.contains(each.raftReplica().orElseThrow()));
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
    begunNanos
        .keySet()
        .retainAll(due.stream().map(LocalReplica::replica).collect(Collectors.toSet()));
    due.sort(
        Comparator.comparingLong(each -> begunNanos.getOrDefault(each.replica(), Long.MIN_VALUE)));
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

  /**
   * The slices that a replica has done in a row.
   *
   * @param applyNanos how long the last one took on the replica thread
   */
  private record Run(int slices, long applyNanos) {}

  /** Has the next slice read, or ends the replica's work for now. */
  private void begin(LocalReplica localReplica, Run run) {
    TransferringEngine engine = localReplica.engine();
    RaftReplica replica = localReplica.raftReplica().orElseThrow();
    if (replica.isEngineFree() && engine.isUnfinished()) {
      inBackground(
          localReplica,
          run,
          () -> engine.next(SLICE_BYTES),
          slice -> copy(replica.shard(), engine, slice));
    } else if (replica.isEngineFree() && mayBeSwept(localReplica)) {
      inBackground(
          localReplica,
          run,
          () -> engine.sweeper().next(() -> foreign(localReplica), SLICE_BYTES),
          slice -> sweep(localReplica, slice));
    } else {
      underWay.remove(replica);
    }
  }

  /** Skipped if another replica has come to need the keys of this slice meanwhile. */
  private boolean sweep(LocalReplica localReplica, TransferSlice transferSlice) {
    if (!mayBeSwept(localReplica)) {
      return false;
    }
    localReplica.engine().sweeper().applySlice(transferSlice);
    return true;
  }

  private static Optional<Predicate<KeyValue>> foreign(LocalReplica localReplica) {
    return localReplica
        .state()
        .map(ShardState::range)
        .map(own -> pair -> !EngineKeys.belongsTo(own, pair.key()));
  }

  /** On a full disk only slices of deleted keys go on, so that deletions can end a transfer. */
  private boolean copy(long shard, TransferringEngine engine, TransferSlice transferSlice) {
    if (space.space().isFull() && engine.isTransferring() && transferSlice.bytes() > 0) {
      return false;
    }
    engine.applySlice(transferSlice);
    copiedBytes.add(shard, transferSlice.bytes());
    return true;
  }

  @FunctionalInterface
  private interface Search {
    Optional<TransferSlice> find();
  }

  /**
   * @param apply returns whether it has applied the slice
   */
  private void inBackground(
      LocalReplica localReplica, Run run, Search search, Predicate<TransferSlice> apply) {
    RaftReplica replica = localReplica.raftReplica().orElseThrow();
    background.transfer(
        () -> {
          long begun = clock.nanos();
          find(search, replica)
              .ifPresentOrElse(
                  found ->
                      replica.execute(
                          () -> apply(localReplica, run.slices() + 1, () -> apply.test(found))),
                  () -> underWay.remove(replica));
          background.rest(SLICE_BYTES, run.applyNanos() + clock.nanos() - begun);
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

  /** In a turn of the replica. One that can't go on now makes way for others. */
  private void apply(LocalReplica localReplica, int slices, BooleanSupplier apply) {
    RaftReplica replica = localReplica.raftReplica().orElseThrow();
    long begun = clock.nanos();
    if (replica.isEngineFree()
        && localReplica.engine().hasRoom()
        && apply.getAsBoolean()
        && (slices < SLICES_IN_A_ROW || !hasWaiting)) {
      begin(localReplica, new Run(slices, clock.nanos() - begun));
    } else {
      underWay.remove(replica);
    }
  }
}
