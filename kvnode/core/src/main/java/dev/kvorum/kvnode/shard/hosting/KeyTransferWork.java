package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.engine.transfer.TransferSlice;
import dev.kvorum.kvnode.engine.transfer.TransferringEngine;
import dev.kvorum.kvnode.log.DiskSpaceMonitor;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.background.BackgroundQueues;
import dev.kvorum.kvnode.shard.replica.background.MovedBytes;
import dev.kvorum.kvnode.shard.replica.context.DamageReports;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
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

  /**
   * Replicas that work at a time, so that the slice of one is read while that of another is
   * applied.
   */
  private static final int REPLICAS_MAX = 2;

  /** After so many slices a replica makes way for one that waits. */
  private static final StepSize SLICES_IN_A_ROW = new StepSize("slices in a row", 64, 1);

  private static final long CHECK_INTERVAL_NANOS = 100_000_000;

  private final LocalLineage lineage;
  private final Dependencies dependencies;
  private final DamageReports damage;
  private final int sliceBytes;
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

  KeyTransferWork(LocalLineage lineage, Dependencies dependencies, ReplicaContext context) {
    this.lineage = lineage;
    this.dependencies = dependencies;
    damage = context.damage();
    sliceBytes = context.limits().sliceBytes();
    background = context.background();
    copiedBytes = context.movedBytes();
    space = context.wal().space();
    clock = context.clock();
    nextCheckNanos = clock.nanos();
  }

  /** Called at every tick. */
  void tick(long now) {
    underWay.removeIf(RaftReplica::hasEnded); // it may have dropped the slice
    if (now - nextCheckNanos >= 0) {
      nextCheckNanos = now + CHECK_INTERVAL_NANOS;
      findDueReplicas();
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
  }

  private void findDueReplicas() {
    due.clear();
    for (LocalReplica localReplica : lineage.replicas()) {
      if (localReplica.opened().isPresent()
          && localReplica.raftReplica().orElseThrow().isEngineFree()) {
        settle(localReplica, localReplica.raftReplica().orElseThrow());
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
  }

  /** Makes the copied keys durable, and then removes the record that their source is needed. */
  private void settle(LocalReplica localReplica, RaftReplica replica) {
    TransferringEngine engine = localReplica.engine();
    boolean needsSource = engine.sourceReplica().isPresent();
    if (replica.beginsInParent() || needsSource && !engine.isTransferring()) {
      replica.checkpoint();
    } else if (!needsSource && lineage.dependsOnAnother(localReplica)) {
      replica.execute(() -> removeDependencyIfMet(localReplica));
    }
  }

  /**
   * Runs in a turn of the replica. An engine that has yet to apply its merge, perhaps again after a
   * crash, doesn't know of the donor that it will need.
   */
  private void removeDependencyIfMet(LocalReplica localReplica) {
    TransferringEngine engine = localReplica.engine();
    dependencies
        .of(localReplica.replica())
        .filter(on -> engine.appliedIndex() >= on.ownIndex() && engine.sourceReplica().isEmpty())
        .ifPresent(_ -> dependencies.remove(localReplica.replica()));
  }

  private boolean hasSlices(LocalReplica localReplica) {
    return localReplica.engine().isUnfinished() || mayBeSwept(localReplica);
  }

  private boolean mayBeSwept(LocalReplica localReplica) {
    return localReplica.engine().sweeper().isDue() && !lineage.isNeeded(localReplica.replica());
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
          () -> engine.next(sliceBytes),
          slice -> copy(replica.shard(), engine, slice));
    } else if (replica.isEngineFree() && mayBeSwept(localReplica)) {
      inBackground(
          localReplica,
          run,
          () -> engine.sweeper().next(() -> foreign(localReplica), sliceBytes),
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
        .map(own -> pair -> !RowKind.belongsTo(own, pair.key()));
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
          background.rest(sliceBytes, run.applyNanos() + clock.nanos() - begun);
        });
  }

  /**
   * Returns nothing if the replica has left this node meanwhile, or an engine is damaged. Damage in
   * the source's engine counts for this replica too. The source can't be repaired until this
   * replica has its keys, so this replica has to get them from its leader.
   */
  private Optional<TransferSlice> find(Search search, RaftReplica replica) {
    try {
      return search.find();
    } catch (EngineException e) {
      if (!replica.hasEnded()) {
        e.throwUnlessDamage();
        damage.readFailed(replica.id(), e);
      }
      return Optional.empty();
    }
  }

  /** In a turn of the replica. One that can't go on now makes way for others. */
  private void apply(LocalReplica localReplica, int slices, BooleanSupplier apply) {
    RaftReplica replica = localReplica.raftReplica().orElseThrow();
    long begun = clock.nanos();
    if (replica.isEngineFree()
        && localReplica.engine().hasRoom()
        && apply.getAsBoolean()
        && (slices < SLICES_IN_A_ROW.get() || !hasWaiting)) {
      begin(localReplica, new Run(slices, clock.nanos() - begun));
    } else {
      underWay.remove(replica);
    }
  }
}
