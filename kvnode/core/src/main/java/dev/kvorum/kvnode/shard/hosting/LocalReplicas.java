package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.health.HealthMonitor;
import dev.kvorum.kvnode.log.DiskSpace;
import dev.kvorum.kvnode.log.RecoveredReplica;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.meta.ClusterMap;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Placement;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.meta.ShardPhase;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.shard.hosting.ReplicaEngines.ReplicaEngine;
import dev.kvorum.kvnode.shard.hosting.ReplicaOpener.Origin;
import dev.kvorum.kvnode.shard.machine.JournalMemory;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.MetaMachine;
import dev.kvorum.kvnode.shard.machine.RegisterMachine;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.replica.BackgroundQueues;
import dev.kvorum.kvnode.shard.replica.EventLog;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.ReplicaOptions;
import dev.kvorum.kvnode.shard.replica.ReplicaScheduler;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Opens and removes the replicas of this node, so that they match the cluster map.
 *
 * <p>Meta assigns replica ids in ascending order and places each in the same step. So a map that
 * has assigned an id and doesn't contain the replica is newer than its removal; a map that hasn't
 * assigned it is older than the replica.
 *
 * <p>A replica is removed in this order, which a crash may interrupt anywhere:
 *
 * <ol>
 *   <li>It is no longer found by requests and gets no turns, and its waiting requests are refused
 *       so that they are retried elsewhere.
 *   <li>A durable tombstone in the log keeps its id from being opened again (safety rule 2).
 *   <li>Its engine and snapshots are deleted. Files that remain after a crash belong to no replica
 *       in the log, and are deleted at the next start.
 * </ol>
 *
 * <p>All of this runs in the background, one task at a time. The last step waits for all flushes
 * and snapshots in progress, so none of the replica's own work is left when its engine is deleted.
 */
public final class LocalReplicas {

  /**
   * Stores the replicas of a node and makes them known to the rest of it. Called in the background,
   * or before the node runs.
   */
  public interface Storage extends StorageRepair {

    /** Creates or finds the engine of a replica. Also called where snapshots are restored. */
    Engine openEngine(ClusterState map, ShardDescriptor shard, long replica);

    /** How the content of a shard's engines survives a restart. */
    ReplicaOptions.Keeping keeping(ClusterState map, ShardDescriptor shard);

    /** For the random choices of a replica. */
    long nextSeed();

    /** Makes an opened replica available to requests and messages. */
    void register(ShardDescriptor shard, RaftReplica replica);

    /** As {@link #register}, for a replica of a leaderless shard. */
    void registerLeaderless(RaftReplica replica);

    /** Withdraws a replica from requests and messages. */
    void unregister(RaftReplica replica);

    /**
     * Deletes the files of a replica outside the log, after it has ended and its engine is closed.
     */
    void deleteFiles(long replica);

    /** Deletes the files of all other replicas. */
    void deleteAllFilesExcept(Set<Long> replicas);

    /** As {@link #wrap}, for a replica of a leaderless shard. */
    default StateMachine wrapLeaderless(long replica, StateMachine machine) {
      return machine;
    }

    /** Wraps the state machine of a replica; by default not at all. */
    default StateMachine wrap(ShardDescriptor shard, long replica, StateMachine machine) {
      return machine;
    }
  }

  private static final long REVIEW_NANOS = 50_000_000;
  private static final long REPAIR_NANOS = 200_000_000;

  private final long self;
  private final Wal wal;

  private final ClusterMap map;
  private final BackgroundQueues backgroundQueues;
  private final ReplicaScheduler replicaScheduler;
  private final Storage storage;
  private final ReplicaOpener opener;
  private final JournalMemory journalMemory;
  private final LocalLineage lineage;
  private final KeyTransferWork keyTransfers;
  private final EventLog events;
  private final ClockWatch clockWatch;
  private final SpaceReclaimer spaceReclaimer;
  private final EngineAttempts attempts;
  private final ReplicaRepair repair;
  private final ReplicaRestart restart;

  private final Map<Long, RaftReplica> open = new HashMap<>();

  private final ReplicaEngines engines;

  /** Whether a replica may become ready to be opened or removed without a change of the map. */
  private volatile boolean waits;

  /** One queued review is enough. More would pile up behind a slow task, and delay checkpoints. */
  private final AtomicBoolean isReviewQueued = new AtomicBoolean();

  private long nextReview;
  private long nextRepair;
  private volatile boolean begun;

  /** Replicas that were in the log at the start and are not opened yet, with their shards. */
  private final Map<Long, Long> recovered = new HashMap<>();

  /** Removed replicas; the log may not have their tombstones yet. */
  private final Set<Long> gone;

  /** Replicas whose engines are closed when {@link #restart} has ended. */
  private final Set<Long> closing = new TreeSet<>();

  /** Removed replicas whose engines had no room to note their deletion. */
  private final Set<Long> undeleted = new HashSet<>();

  /** Created before anything is written to the log, as it reads what the log holds. */
  public LocalReplicas(
      long self,
      ReplicaContext context,
      ReplicaScheduler replicaScheduler,
      Storage storage,
      RaftOptions options,
      JournalMemory journalMemory,
      RepairPolicy repairPolicy) {
    this.self = self;
    wal = context.wal();
    map = context.map();
    backgroundQueues = context.background();
    this.replicaScheduler = replicaScheduler;
    this.storage = storage;
    this.journalMemory = journalMemory;
    opener = new ReplicaOpener(context, options);
    lineage = new LocalLineage(self, wal, context.events(), this::review);
    keyTransfers =
        new KeyTransferWork(
            lineage, backgroundQueues, context.movedBytes(), wal.space(), context.clock());
    events = context.events();
    clockWatch = new ClockWatch(context.clock(), events);
    spaceReclaimer =
        new SpaceReclaimer(backgroundQueues, context.room(), wal.space(), context.clock());
    nextReview = context.clock().nanos();
    nextRepair = nextReview;
    attempts = new EngineAttempts(context.clock());
    repair = new ReplicaRepair(self, context, repairPolicy, storage);
    engines = new ReplicaEngines(storage, repair, context.damage());
    restart =
        new ReplicaRestart(
            context,
            replicaScheduler,
            spaceReclaimer,
            stopped -> stop(lineage.stoppingWith(stopped.id())),
            this::close);
    gone = new HashSet<>(wal.tombstones());
    wal.recovered().forEach(each -> recovered.put(each.replica(), each.base().shard()));
  }

  /**
   * Called at the start of a node, before anything runs: deletes files without an owner and opens
   * the node's replicas. The caller calls {@link #review} afterwards.
   */
  public void begin() {
    storage.deleteAllFilesExcept(Set.copyOf(recovered.keySet()));
    map.state().ifPresent(this::reconcile);
    begun = true;
  }

  /** The map has changed, or a replica has become independent of another one. Thread-safe. */
  public void review() {
    // Replicas opened by begin() call this, too. Otherwise two threads open the same replica.
    if (begun && isReviewQueued.compareAndSet(false, true)) {
      backgroundQueues.execute(
          () -> {
            isReviewQueued.set(false); // first, so that a later change gets a review of its own
            map.state().ifPresent(this::reconcile);
          });
    }
  }

  /** Called on the replica thread at every tick. */
  public void tick(long now) {
    clockWatch.tick(now);
    events.tick(now);
    boolean ended = keyTransfers.tick(now);
    if (ended || waits && now - nextReview >= 0) {
      nextReview = now + REVIEW_NANOS;
      review();
    }
    if (repair.hasWork() && now - nextRepair >= 0) {
      nextRepair = now + REPAIR_NANOS;
      review();
    }
    if (spaceReclaimer.isDue(now)) {
      backgroundQueues.execute(this::reclaimSpace);
    }
  }

  private void reclaimSpace() {
    var onDisk = new TreeMap<Long, Engine>();
    var aboveQuota = new HashSet<Long>();
    for (RaftReplica replica : open.values()) {
      if (engines.isOnDisk(replica.id())) {
        onDisk.put(replica.id(), replica.machine().engine());
      } else if (spaceReclaimer.isSpaceShort()) {
        replica.checkpointIfShrunk();
      }
      map.shard(replica.shard())
          .filter(shard -> map.isFull(shard.keyspace()))
          .ifPresent(_ -> aboveQuota.add(replica.id()));
    }
    spaceReclaimer.compactNext(onDisk, aboveQuota::contains);
  }

  /**
   * The replicas that still take over keys from another one here, are needed by one, or still hold
   * keys that they gave away.
   */
  public Set<Long> dependentReplicas() {
    return lineage.dependentReplicas();
  }

  /** Thread-safe. */
  public HealthMonitor.Damage damage() {
    return new HealthMonitor.Damage(repair.damaged(), "", repair.rebuiltFor());
  }

  private void stop(Collection<Long> replicas) {
    closing.addAll(replicas);
    for (long id : replicas) {
      RaftReplica replica = open.remove(id);
      if (replica != null) {
        storage.unregister(replica);
        restart.stop(replica);
      }
    }
  }

  /** Closes the engines of stopped replicas. The next review opens them as a start does. */
  private void close(List<RecoveredReplica> logs) {
    logs.forEach(this::recovered); // first: no failure below may lose a log
    closing.stream().filter(replica -> !gone.contains(replica)).forEach(this::closeEngine);
    closing.clear();
    storage.closeFailedStores();
    review();
  }

  private void recovered(RecoveredReplica log) {
    recovered.put(log.replica(), log.base().shard());
    opener.recovered(log);
    lineage.recovered(log);
  }

  private void closeEngine(long replica) {
    engines.close(replica);
    lineage.closed(replica);
  }

  private void reconcile(ClusterState state) {
    if (!restart.isUnderWay()) {
      stop(repair.review(state, open));
    }
    if (restart.isUnderWay()) {
      return; // a replica that is opened now could depend on one that stops
    }
    if (!closing.isEmpty()) {
      close(List.of());
    }
    waits = false;
    List.copyOf(undeleted).forEach(this::deleteFiles);
    if (!opensRecoveredEngines(state)) {
      state
          .shard(ShardDescriptor.META)
          .ifPresent(
              meta -> meta.replicaOn(self).ifPresent(replica -> reconcile(state, meta, replica)));
      return;
    }
    Set<Long> placed = new HashSet<>();
    for (ShardDescriptor shard : state.shards()) {
      for (Placement place : shard.replicas()) {
        if (place.node() == self) {
          placed.add(place.replica());
          reconcile(state, shard, place.replica());
          if (lacksEngine(place.replica())) {
            return; // damage has closed it, and a later review opens it first
          }
        }
      }
    }
    lineage.pendingChildIds().stream()
        .filter(replica -> isForgotten(replica, placed, state))
        .forEach(lineage::forgetPendingChild);
    List.copyOf(open.values()).stream()
        .filter(replica -> hasGone(replica.id(), placed, state))
        .forEach(this::remove);
    unopened().stream().filter(replica -> hasGone(replica, placed, state)).forEach(this::delete);
    // Also opens replicas that the map no longer contains and that another one still depends on.
    // Otherwise, if a parent is moved away while this node is down, its child here is never opened
    // again.
    Map.copyOf(recovered).entrySet().stream()
        .filter(each -> isForgotten(each.getKey(), placed, state))
        .forEach(
            each ->
                state
                    .shard(each.getValue())
                    .or(() -> retiredShard(state, each.getValue(), each.getKey()))
                    .ifPresent(shard -> reconcile(state, shard, each.getKey())));
    if (recovered.isEmpty() && !repair.isAnyWithoutState()) {
      storage.deleteStoresSetAside();
    }
  }

  /**
   * No data replica is opened or removed before all engines are open. Only its engine knows that a
   * replica still copies keys from another one, which would otherwise delete them.
   */
  private boolean opensRecoveredEngines(ClusterState state) {
    return recovered.isEmpty()
        || state.shards().stream()
            .allMatch(
                shard ->
                    shard.replicaOn(self).stream()
                        .filter(this::lacksEngine)
                        .allMatch(
                            replica ->
                                findsRoom(replica, () -> prepareEngine(state, shard, replica))));
  }

  private boolean lacksEngine(long replica) {
    return recovered.containsKey(replica) && !engines.replicas().contains(replica);
  }

  /** Lets the lineage read what the engine depends on. */
  private void prepareEngine(ClusterState state, ShardDescriptor shard, long replica) {
    despiteDamage(
        state,
        shard,
        replica,
        () -> {
          Engine engine = engines.of(state, shard, replica).engine();
          if (!shard.isMeta() && !state.isLeaderless(shard)) {
            lineage.add(state, shard, replica, engine);
          }
        });
  }

  /** A replica in the log whose files are damaged goes on without them. */
  private void despiteDamage(
      ClusterState state, ShardDescriptor shard, long replica, Runnable work) {
    try {
      work.run();
    } catch (EngineException e) {
      e.throwUnlessDamage();
      opener.unopenedLog(replica).ifPresent(this::recovered); // the attempt may have begun it
      closeEngine(replica);
      repair.openingFailed(state, shard, replica, recovered.containsKey(replica), e);
      work.run();
    }
  }

  /** Empty until a replica that depends on this one has been prepared. */
  private Optional<ShardDescriptor> retiredShard(ClusterState state, long shard, long replica) {
    return lineage
        .dependentOf(replica)
        .flatMap(dependent -> state.keyspace(dependent.keyspace()))
        .map(keyspace -> ShardDescriptor.retired(shard, keyspace.name()));
  }

  /** Replicas that have an engine here, or were in the log at the start, and are not opened. */
  private Set<Long> unopened() {
    Set<Long> unopened = new HashSet<>(recovered.keySet());
    unopened.addAll(engines.replicas());
    unopened.removeAll(open.keySet());
    unopened.removeAll(gone);
    return unopened;
  }

  private void reconcile(ClusterState state, ShardDescriptor shard, long replica) {
    if (!open.containsKey(replica) && !gone.contains(replica)) {
      findsRoom(
          replica,
          () ->
              despiteDamage(
                  state,
                  shard,
                  replica,
                  () ->
                      waits |=
                          !mayBegin(replica, engines.of(state, shard, replica).engine())
                              || !open(state, shard, replica)));
    }
  }

  /**
   * Opens a replica, and returns whether it did: it may have to wait for another one here.
   *
   * <p>The map is as formed only at the first start: a node that has stored a later map has stored
   * its founding replicas in the log before. A replica that is placed later is a founding one only
   * while its shard is {@link ShardPhase#FOUNDING}: any other group may already have any state
   * (safety rule A3).
   */
  private boolean open(ClusterState state, ShardDescriptor shard, long replica) {
    if (shard.isMeta()) {
      openMeta(state, shard, replica);
      return true;
    }
    if (state.isLeaderless(shard)) {
      if (!repair.isWithoutState(replica)) { // otherwise meta replaces it (safety rule L11)
        openLeaderless(state, shard, replica);
      }
      return true;
    }
    if (!isFounding(state, shard) && lineage.mayComeFromSplit(state, shard, replica)) {
      engines.of(state, shard, replica); // creates the engine early: nothing waits for it yet
      return false;
    }
    return openData(state, shard, replica);
  }

  /** A new engine gets its first batch when its replica is opened. */
  private boolean mayBegin(long replica, Engine engine) {
    return wal.space().space() == DiskSpace.OK
        || recovered.containsKey(replica)
        || engine.hasRoom();
  }

  private static boolean isFounding(ClusterState state, ShardDescriptor shard) {
    return state.asFormed() || shard.phase() == ShardPhase.FOUNDING;
  }

  private void openMeta(ClusterState state, ShardDescriptor shard, long replica) {
    ReplicaEngine replicaEngine = engines.of(state, shard, replica);
    Origin first = state.asFormed() ? new Origin.Founder() : new Origin.NewMember();
    Origin origin = repair.isWithoutState(replica) ? new Origin.WithoutState() : first;
    var opening =
        new ReplicaOpener.Opening(
            shard, replica, origin, replicaEngine.keeping(), replicaEngine.seed());
    start(
        shard,
        opener.open(
            opening,
            replicaEngine.engine(),
            (engine, _) -> storage.wrap(shard, replica, new MetaMachine(engine, map::update))));
  }

  private void openLeaderless(ClusterState state, ShardDescriptor shard, long replica) {
    ReplicaEngine replicaEngine = engines.of(state, shard, replica);
    var opening =
        new ReplicaOpener.Opening(
            shard, replica, new Origin.Single(), replicaEngine.keeping(), replicaEngine.seed());
    RaftReplica opened =
        opener.open(
            opening,
            replicaEngine.engine(),
            (engine, _) ->
                storage.wrapLeaderless(replica, new RegisterMachine(engine, journalMemory)));
    start(opened, storage::registerLeaderless);
  }

  private boolean openData(ClusterState state, ShardDescriptor shard, long replica) {
    ReplicaEngine replicaEngine = engines.of(state, shard, replica);
    LocalReplica localReplica =
        lineage
            .find(replica)
            .orElseGet(() -> lineage.add(state, shard, replica, replicaEngine.engine()));
    Optional<Origin> beginning = lineage.prepare(localReplica, isFounding(state, shard));
    beginning.ifPresent(known -> openData(shard, localReplica, known, replicaEngine));
    return beginning.isPresent();
  }

  private void openData(
      ShardDescriptor shard,
      LocalReplica localReplica,
      Origin origin,
      ReplicaEngine replicaEngine) {
    long replica = localReplica.replica();
    var machines = new ArrayList<KeyValueMachine>();
    RaftReplica raftReplica =
        opener.open(
            new ReplicaOpener.Opening(
                shard,
                replica,
                origin,
                replicaEngine.keeping(),
                replicaEngine.seed(),
                lineage.urgency(origin)),
            localReplica.engine(),
            (engine, founds) -> {
              var machine =
                  new KeyValueMachine(engine, lineage, ShardState.founding(shard, founds));
              machines.add(machine);
              return storage.wrap(shard, replica, machine);
            });
    start(shard, raftReplica);
    lineage.opened(localReplica, raftReplica, machines.getFirst());
  }

  private void start(ShardDescriptor shard, RaftReplica replica) {
    start(replica, opened -> storage.register(shard, opened));
  }

  private void start(RaftReplica replica, Consumer<RaftReplica> register) {
    recovered.remove(replica.id());
    repair.opened(replica.id());
    open.put(replica.id(), replica);
    register.accept(replica);
    replicaScheduler.add(replica);
  }

  private boolean hasGone(long replica, Set<Long> placed, ClusterState state) {
    if (!isForgotten(replica, placed, state)) {
      return false;
    }
    boolean needed = lineage.isNeeded(replica);
    waits |= needed;
    return !needed;
  }

  private static boolean isForgotten(long replica, Set<Long> placed, ClusterState state) {
    return replica < state.next().replica() && !placed.contains(replica);
  }

  private void remove(RaftReplica replica) {
    open.remove(replica.id());
    gone.add(replica.id());
    storage.unregister(replica);
    replicaScheduler.remove(
        replica,
        () -> {
          replica.retire();
          backgroundQueues.executeLast( // after the work that it had in progress
              () -> {
                delete(replica.id());
                waits = true;
              });
        });
  }

  private void delete(long replica) {
    engines.close(replica);
    lineage.gone(replica);
    repair.forget(replica);
    recovered.remove(replica);
    gone.add(replica);
    wal.tombstone(replica, () -> backgroundQueues.execute(() -> deleteFiles(replica)));
  }

  private void deleteFiles(long replica) {
    if (findsRoom(replica, () -> storage.deleteFiles(replica))) {
      undeleted.remove(replica);
    } else {
      undeleted.add(replica);
    }
  }

  /** If it returns false, a later review repeats the work. */
  private boolean findsRoom(long replica, Runnable work) {
    boolean isDone = attempts.run(replica, work);
    waits |= !isDone;
    return isDone;
  }
}
