package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.health.HealthMonitor;
import dev.kvorum.kvnode.log.RecoveredReplica;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.nodes.NodeHealth.DamagedReplica;
import dev.kvorum.kvnode.meta.nodes.NodeHealth.Repair;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.shard.hosting.HostingPlanner.Step;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Deleted;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Recovered;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Removing;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.ReplicaEngine;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Running;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Stopping;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.register.JournalMemory;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.background.BackgroundQueues;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import dev.kvorum.kvnode.shard.replica.thread.ReplicaScheduler;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Opens and removes the replicas of this node, by the steps of {@link HostingPlanner}.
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

    default HostingScope scope() {
      return HostingScope.MAP;
    }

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

  /** A survivor may be stuck for hours, and only a review notices that it has gone on. */
  private static final long STUCK_REVIEW_NANOS = 1_000_000_000;

  private final long self;
  private final Wal wal;

  private final ClusterMap map;
  private final BackgroundQueues backgroundQueues;
  private final ReplicaScheduler replicaScheduler;
  private final Storage storage;
  private final ReplicaStarter starter;
  private final Dependencies dependencies;
  private final LocalLineage lineage;
  private final KeyTransferWork keyTransfers;
  private final EventLog events;
  private final SpaceReclaimer spaceReclaimer;
  private final EngineAttempts attempts;
  private final ReplicaRepair repair;
  private final ReplicaRestart restart;

  private final HostedReplicas replicas;
  private final TombstoneMerger tombstoneMerger;
  private final LocalSurvivors survivors;

  /** Whether a replica may become ready to be opened or removed without a change of the map. */
  private volatile boolean waits;

  /** One queued review is enough. More would pile up behind a slow task, and delay checkpoints. */
  private final AtomicBoolean isReviewQueued = new AtomicBoolean();

  private long nextReview;
  private long nextRepair;
  private long nextStuckReview;
  private volatile boolean begun;

  /** Replicas whose engines are closed when {@link #restart} has ended. */
  private final Set<Long> closing = new TreeSet<>();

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
    var opener = new ReplicaOpener(context, replicaScheduler, options);
    dependencies = new Dependencies(wal, this::review);
    replicas = new HostedReplicas(wal::hasTombstone);
    lineage = new LocalLineage(self, wal::hasTombstone, map::isSurvivor, dependencies);
    survivors = new LocalSurvivors(self, replicas, lineage, storage::unregister, context.clock());
    tombstoneMerger = new TombstoneMerger(context, state -> planner(state).rangeTombstone());
    wal.recovered().forEach(lineage::recovered);
    keyTransfers = new KeyTransferWork(lineage, dependencies, context);
    events = context.events();
    spaceReclaimer =
        new SpaceReclaimer(backgroundQueues, context.room(), wal.space(), context.clock());
    nextReview = context.clock().nanos();
    nextRepair = nextReview;
    nextStuckReview = nextReview;
    attempts = new EngineAttempts(context.clock());
    repair = new ReplicaRepair(self, context, repairPolicy, storage, replicas, dependencies);
    var reshaping = new LineageExecutor(lineage, dependencies, context, this::review);
    starter =
        new ReplicaStarter(context, storage, replicas, lineage, reshaping, opener, journalMemory);
    restart =
        new ReplicaRestart(
            context,
            replicaScheduler,
            spaceReclaimer,
            stopped -> stop(lineage.stoppingWith(stopped.id())),
            this::close);
    wal.recovered()
        .forEach(log -> replicas.addIfAbsent(log.replica(), log.base().shard(), new Recovered()));
  }

  /**
   * Called at the start of a node, before anything runs: deletes files without an owner and opens
   * the node's replicas. The caller calls {@link #review} afterwards.
   */
  public void begin() {
    storage.deleteAllFilesExcept(
        replicas.all().stream()
            .filter(each -> each.phase().startsFromLog())
            .map(HostedReplica::id)
            .collect(Collectors.toSet()));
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
    events.tick(now);
    keyTransfers.tick(now);
    tombstoneMerger.tick(now);
    if (waits && now - nextReview >= 0) {
      nextReview = now + REVIEW_NANOS;
      review();
    }
    if (repair.hasWork() && now - nextRepair >= 0) {
      nextRepair = now + REPAIR_NANOS;
      review();
    }
    if (now - nextStuckReview >= 0) {
      nextStuckReview = now + STUCK_REVIEW_NANOS;
      if (survivors.hasAny(LocalSurvivors.Stage.STUCK)) {
        review();
      }
    }
    if (spaceReclaimer.isDue(now)) {
      backgroundQueues.execute(this::reclaimSpace);
    }
  }

  private void reclaimSpace() {
    var onDisk = new TreeMap<Long, Engine>();
    var aboveQuota = new HashSet<Long>();
    for (HostedReplica hosted : replicas.all()) {
      if (!(hosted.phase() instanceof Running(ReplicaEngine own, RaftReplica replica))) {
        continue;
      }
      if (own.keeping() == ReplicaOptions.Keeping.IN_ENGINE) {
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

  public LocalSurvivors survivors() {
    return survivors;
  }

  /** Thread-safe. */
  public HealthMonitor.Damage damage() {
    List<DamagedReplica> damaged = new ArrayList<>(repair.damaged());
    lineage.replicas().stream()
        .filter(this::isEmptyBesideDamage)
        .map(each -> new DamagedReplica(each.replica(), each.shard(), false, Repair.AUTOMATIC, ""))
        .forEach(damaged::add);
    return new HealthMonitor.Damage(damaged, "", repair.rebuiltFor());
  }

  /**
   * Whether a replica is new and empty while a voter of its shard is damaged. The node then reports
   * the empty replica as one without state. Otherwise it would pass for a sound copy, and a shard
   * whose only real copies are damaged would never count as lost.
   */
  private boolean isEmptyBesideDamage(LocalReplica local) {
    return local.isBlank()
        && !local.isWithoutState()
        && map.shard(local.shard()).stream()
            .flatMap(shard -> shard.voters().stream())
            .filter(place -> place.node() != self)
            .anyMatch(place -> storage.isDamagedOnItsNode(place.node(), place.replica()));
  }

  private void reconcile(ClusterState state) {
    if (!restart.isUnderWay()) {
      stop(repair.review(state));
    }
    if (restart.isUnderWay()) {
      return; // a replica that is opened now could depend on one that stops
    }
    if (!closing.isEmpty()) {
      close(List.of());
    }
    waits = false;
    HostingPlanner planner = planner(state);
    Set<Step> tried = new HashSet<>();
    for (Optional<Step> step = planner.next(tried); step.isPresent(); step = planner.next(tried)) {
      tried.add(step.get());
      execute(step.get(), state, planner);
    }
    survivors.review(state);
    waits |= survivors.hasAny(LocalSurvivors.Stage.APPLYING);
    if (planner.hasAllStates()) {
      storage.deleteStoresSetAside();
    }
  }

  private HostingPlanner planner(ClusterState state) {
    return new HostingPlanner(self, state, replicas, lineage, storage.scope());
  }

  private void execute(Step step, ClusterState state, HostingPlanner planner) {
    long id = step.replica();
    switch (step.action()) {
      case OPEN_ENGINE ->
          planner
              .shardOf(id)
              .ifPresent(shard -> open(state, shard, id, () -> starter.prepare(state, shard, id)));
      case START -> planner.shardOf(id).ifPresent(shard -> start(state, shard, id));
      case FORGET_CHILD -> lineage.forgetPendingChild(id);
      case KEEP -> waits = true;
      case REMOVE -> remove((Running) replicas.phase(id));
      case DELETE -> delete(id);
      case DELETE_FILES -> deleteFiles(id);
    }
  }

  private void start(ClusterState state, ShardDescriptor shard, long id) {
    open(state, shard, id, () -> waits |= !starter.start(state, shard, id, this::run));
  }

  /** A replica in the log whose files are damaged goes on without them. */
  private void open(ClusterState state, ShardDescriptor shard, long replica, Runnable work) {
    findsRoom(
        replica,
        () -> {
          try {
            work.run();
          } catch (EngineException e) {
            e.throwUnlessDamage();
            // The attempt may have begun its log.
            starter.opener().unopenedLog(replica).ifPresent(starter::recovered);
            starter.reset(replica);
            repair.openingFailed(state, shard, replica, e);
            work.run();
          }
        });
  }

  private void run(RaftReplica replica) {
    repair.opened(replica.id());
    replicaScheduler.add(replica);
  }

  private void stop(Collection<Long> ids) {
    closing.addAll(ids);
    for (long id : ids) {
      if (replicas.phase(id) instanceof Running(ReplicaEngine own, RaftReplica replica)) {
        replicas.enter(id, new Stopping(own));
        storage.unregister(replica);
        restart.stop(replica);
      }
    }
  }

  /** Closes the engines of stopped replicas. The next review opens them as a start does. */
  private void close(List<RecoveredReplica> logs) {
    logs.forEach(starter::recovered); // first: no failure below may lose a log
    closing.forEach(starter::reset);
    closing.clear();
    storage.closeFailedStores();
    review();
  }

  private void remove(Running running) {
    RaftReplica replica = running.replica();
    replicas.enter(replica.id(), new Removing(running.opened()));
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
    starter.closeEngine(replica, new Deleted(false));
    lineage.gone(replica);
    repair.forget(replica);
    wal.tombstone(
        replica,
        () -> {
          dependencies.deleted(replica);
          backgroundQueues.execute(() -> deleteFiles(replica));
        });
  }

  private void deleteFiles(long replica) {
    if (findsRoom(replica, () -> storage.deleteFiles(replica))) {
      replicas.forget(replica);
    } else {
      replicas.enter(replica, new Deleted(true));
    }
  }

  /** If it returns false, a later review repeats the work. */
  private boolean findsRoom(long replica, Runnable work) {
    boolean isDone = attempts.run(replica, work);
    waits |= !isDone;
    return isDone;
  }
}
