package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeHealth.DamagedReplica;
import dev.kvorum.kvnode.meta.nodes.NodeHealth.Repair;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.shard.hosting.RebuildPlanner.Source;
import dev.kvorum.kvnode.shard.hosting.RepairState.Damaged;
import dev.kvorum.kvnode.shard.hosting.RepairState.Sound;
import dev.kvorum.kvnode.shard.hosting.RepairState.Stage;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.context.DamageReports;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.text.PrintableText;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Carries out the steps of {@link RebuildPlanner} for the damaged replicas of this node, and those
 * that an administrator wants rebuilt. A replica of a Raft shard is opened again without its state,
 * and gets a snapshot. One of a leaderless shard is only reported: meta replaces it. Used in the
 * background, except where a method says otherwise.
 */
final class ReplicaRepair {
  private static final System.Logger LOG = System.getLogger(ReplicaRepair.class.getName());
  private static final int CAUSE_CHARS_MAX = 300;

  private final long self;
  private final ReplicaContext context;
  private final RepairPolicy policy;
  private final StorageRepair storage;
  private final HostedReplicas replicas;
  private final Dependencies dependencies;

  /** The replicas of the repair that the policy has counted last, while any replica is damaged. */
  private final Set<Long> counted = new HashSet<>();

  /** Why a store has failed while a replica was opened; the next review closes it. */
  private Optional<String> storeFailure = Optional.empty();

  private volatile List<Long> rebuiltFor = List.of();
  private volatile List<DamagedReplica> published = List.of();

  ReplicaRepair(
      long self,
      ReplicaContext context,
      RepairPolicy policy,
      StorageRepair storage,
      HostedReplicas replicas,
      Dependencies dependencies) {
    this.dependencies = dependencies;
    this.replicas = replicas;
    this.self = self;
    this.context = context;
    this.policy = policy;
    this.storage = storage;
  }

  /** Thread-safe. */
  List<DamagedReplica> damaged() {
    return published;
  }

  /** The running operations whose replicas are rebuilt. Thread-safe. */
  List<Long> rebuiltFor() {
    return rebuiltFor;
  }

  /** Whether {@link #review} has something to do. Thread-safe. */
  boolean hasWork() {
    return !published.isEmpty() || !context.damage().byReplica().isEmpty();
  }

  /**
   * A replica has met damage while it was opened. If this returns, it is to be opened without
   * state.
   *
   * @throws EngineException if it has to try again later
   */
  void openingFailed(
      ClusterState state, ShardDescriptor shard, long replica, EngineException damage) {

    String cause = String.valueOf(damage.getMessage());
    Optional<StorageRepair.StoreFailure> failure = storage.failure();
    storeFailure = failure.map(_ -> cause);
    if (failure.filter(found -> !found.damaged().contains(replica)).isPresent()) {
      throw new EngineException(
          EngineException.Reason.CLOSED, "the damage of another replica has stopped the store");
    }
    if (!replicas.phase(replica).startsFromLog()) {
      if (failure.isEmpty() && policy.judge() == Repair.AUTOMATIC) {
        storage.deleteDamagedEngine(state, shard, replica);
      }
      throw damage;
    }
    replicas.enter(replica, withoutState(replica, cause));
    publish();
  }

  private Damaged withoutState(long replica, String cause) {
    Damaged found = damaged(replica, cause).waitingSince(context.clock().nanos());
    return found.stage() == Stage.COPYING ? found : found.in(Stage.WAITING);
  }

  void opened(long replica) {
    if (replicas.get(replica).repair() instanceof Damaged found
        && found.stage() == Stage.RETRYING) {
      forget(replica);
    }
  }

  void forget(long replica) {
    replicas.enter(replica, new Sound(replicas.get(replica).repair().retries()));
    context.damage().byReplica().remove(replica);
    publish();
  }

  /** Returns the replicas that have to be closed and opened again. */
  Set<Long> review(ClusterState state) {
    Set<Long> toClose = takeReports();
    takeRequests(state);
    Set<String> busyKeyspaces = new HashSet<>();
    // A child has a higher id than its parent, and is copied first.
    for (HostedReplica replica : replicas.all().reversed()) {
      Optional<ShardDescriptor> shard = replica.damage().flatMap(_ -> shardOf(state, replica));
      if (shard.isEmpty()) {
        continue;
      }
      Damaged found = replica.damage().orElseThrow();
      if (!toClose.contains(replica.id())
          && (replica.running().isPresent() || state.isLeaderless(shard.get()))) {
        found =
            advance(replica, found, source(state, shard.get(), replica, busyKeyspaces), toClose);
      }
      if (found.stage() == Stage.COPYING) {
        busyKeyspaces.add(shard.get().keyspace());
      }
    }
    publish();
    return toClose;
  }

  private static Optional<ShardDescriptor> shardOf(ClusterState state, HostedReplica replica) {
    return state
        .recoveries()
        .survivor(replica.id())
        .map(survivor -> survivor.descriptor(state))
        .or(() -> state.shard(replica.shard()));
  }

  private Damaged advance(HostedReplica replica, Damaged found, Source source, Set<Long> toClose) {
    Optional<RaftReplica> stateless = replica.running().filter(_ -> !found.hasState());
    if (stateless.isPresent() && !stateless.get().isStateMissing()) {
      rebuilt(replica, found);
      return found;
    }
    RebuildPlanner.Step step =
        new RebuildPlanner(policy.retryAfter().toNanos(), context.clock().nanos())
            .next(found, source, judge(replica.id()));
    if (step.next().isCounted() && !found.isCounted()) {
      count(replica.id());
    }
    replicas.enter(replica.id(), step.next());
    stateless.ifPresent(running -> running.allowRebuild(step.next().stage() == Stage.COPYING));
    switch (step.action()) {
      case READ_AGAIN ->
          replica
              .running()
              .ifPresent(
                  running -> context.background().copy(() -> readAgain(running, step.next())));
      case REOPEN -> toClose.add(replica.id());
      case NONE -> {}
    }
    return step.next();
  }

  private Source source(
      ClusterState state, ShardDescriptor shard, HostedReplica hosted, Set<String> busyKeyspaces) {
    if (state.isLeaderless(shard)) {
      return shard.voters().size() > 1 ? Source.REPLACEMENT : Source.NONE;
    }
    RaftReplica replica = hosted.running().orElseThrow();
    if (replica.leads() || !hasReadableLeader(shard, replica)) {
      return Source.NONE;
    }
    if (waitsForSoundLeader(state, shard, replica)) {
      return Source.SUSPECT_LEADER;
    }
    boolean isAnotherCopied = busyKeyspaces.contains(shard.keyspace());
    // A parent doesn't try its files while its child is being rebuilt, as that could stop the
    // child.
    boolean waitsForTheOther = isAnotherCopied && hosted.isWithoutState();
    if (!waitsForTheOther && mustKeepFiles(state, shard, hosted)) {
      return Source.LEADER_AFTER_CHILD;
    }
    return isAnotherCopied ? Source.LEADER_LATER : Source.LEADER;
  }

  /**
   * A child that isn't in the log yet doesn't hold its parent back. The parent's damage may be what
   * keeps the child from opening, and then neither could ever be repaired. The parent's leader
   * sends no snapshot until its own node has recorded the child.
   */
  private boolean mustKeepFiles(ClusterState state, ShardDescriptor shard, HostedReplica parent) {
    boolean isChildUnopened =
        !parent.isWithoutState() && dependencies.hasUnrecordedChild(parent.id());
    return dependencies.isNeededAsParent(parent.id()) && !isChildUnopened
        || !context.map().allows(FeatureLevel.NEWEST) && mayHaveUnreadChild(state, shard, parent);
  }

  /**
   * Version 0.5.0 records no dependency, and a start can't learn of it if the child and its parent
   * are both unreadable. So any younger replica of the keyspace that has no state may be a child. A
   * disk may come from that version until the upgrade is finished.
   */
  private boolean mayHaveUnreadChild(
      ClusterState state, ShardDescriptor shard, HostedReplica parent) {
    return replicas.all().stream()
        .filter(other -> other.id() > parent.id())
        .filter(other -> other.damage().filter(found -> !found.hasState()).isPresent())
        .flatMap(other -> state.shard(other.shard()).stream())
        .anyMatch(other -> other.keyspace().equals(shard.keyspace()));
  }

  /** A store that has stopped all writes costs only the damaged replicas their state. */
  private Set<Long> takeReports() {
    Map<Long, DamageReports.Report> reports = new TreeMap<>(context.damage().byReplica());
    reports.keySet().removeIf(id -> !runs(id));
    Optional<String> cause =
        storeFailure.or(
            () -> reports.values().stream().findFirst().map(DamageReports.Report::cause));
    storeFailure = Optional.empty();
    Optional<StorageRepair.StoreFailure> failure = cause.flatMap(_ -> storage.failure());
    Set<Long> toClose =
        new TreeSet<>(failure.map(StorageRepair.StoreFailure::replicas).orElse(Set.of()));
    failure.stream()
        .flatMap(found -> found.damaged().stream())
        .sorted()
        .filter(this::runs)
        .forEach(id -> stop(id, cause.orElseThrow()));
    reports.keySet().removeAll(toClose);
    reports.forEach(
        (id, report) -> {
          if (report.stopsReplica()) {
            stop(id, report.cause());
            toClose.add(id);
          } else {
            replicas.enter(id, damaged(id, report.cause()));
          }
        });
    return toClose;
  }

  private boolean runs(long replica) {
    return replicas.phase(replica) instanceof ReplicaPhase.Running;
  }

  /** If it was being rebuilt, the next attempt counts as another repair. */
  private void stop(long replica, String cause) {
    replicas.enter(replica, withoutState(replica, cause).withCounted(false));
  }

  private Damaged damaged(long id, String cause) {
    HostedReplica replica = replicas.get(id);
    if (replica.repair() instanceof Damaged known) {
      return known;
    }
    if (!cause.isEmpty()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the replica of shard " + replica.shard() + " is damaged: " + cause);
      context.events().replicaDamaged(replica.shard());
    }
    String text = PrintableText.of(cause, CAUSE_CHARS_MAX);
    int retries = replica.repair().retries();
    long now = context.clock().nanos();
    return new Damaged(Stage.SERVING, text, OptionalLong.empty(), false, retries, now, now);
  }

  private void takeRequests(ClusterState state) {
    rebuiltFor = rebuiltFor.stream().filter(id -> state.operation(id).isPresent()).toList();
    for (HostedReplica each : replicas.all()) {
      if (each.repair() instanceof Damaged found && found.hasState() && found.cause().isEmpty()) {
        replicas.enter(each.id(), new Sound(found.retries())); // unless it is still wanted
      }
    }
    state
        .moves()
        .filter(move -> move.inPlace() && runs(move.replaces()) && !rebuiltFor.contains(move.id()))
        .forEach(
            move ->
                replicas.enter(
                    move.replaces(), damaged(move.replaces(), "").requestedBy(move.id())));
  }

  /** Runs where copies do, as it may take minutes. */
  private void readAgain(RaftReplica replica, Damaged found) {
    try (View view = replica.machine().engine().view();
        Cursor pairs = view.scan(KeyRange.ALL, Direction.FORWARD)) {
      while (!replica.hasEnded() && pairs.hasNext()) {
        context.background().throwIfStopping();
        var _ = pairs.next();
      }
      context.background().execute(() -> forgetIfSame(replica, found));
    } catch (EngineException e) {
      if (!replica.hasEnded()) {
        e.throwUnlessDamage();
      }
    }
  }

  /** A scan says nothing about damage that was found after it began. */
  private void forgetIfSame(RaftReplica replica, Damaged scanned) {
    Optional<Damaged> now =
        replicas.find(replica.id()).flatMap(HostedReplica::damage).filter(Damaged::hasState);
    if (!replica.hasEnded()
        && now.filter(found -> found.foundAt() == scanned.foundAt()).isPresent()) {
      forget(replica.id());
    }
  }

  private boolean hasReadableLeader(ShardDescriptor shard, RaftReplica replica) {
    long leader = replica.leader();
    return leader != HardState.NOBODY
        && shard
            .place(leader)
            .filter(place -> storage.isDamagedOnItsNode(place.node(), leader))
            .isEmpty();
  }

  private boolean waitsForSoundLeader(
      ClusterState state, ShardDescriptor shard, RaftReplica replica) {
    return replica.isSuspect(replica.leader())
        && shard.votingNodes().stream()
            .anyMatch(node -> node != self && !shard.isSuspect(node) && !state.isDead(node));
  }

  private void rebuilt(HostedReplica replica, Damaged found) {
    rebuiltFor = Stream.concat(rebuiltFor.stream(), found.operation().stream().boxed()).toList();
    context.events().replicaRebuilt(replica.shard());
    replicas.enter(replica.id(), new Sound(0));
  }

  /** Replicas that are damaged at the same time count as one repair. */
  private void count(long id) {
    if (!joinsRepair(id)) {
      policy.count();
      counted.clear();
    }
    counted.add(id);
  }

  private boolean joinsRepair(long id) {
    return !counted.isEmpty() && !counted.contains(id);
  }

  private Repair judge(long id) {
    return joinsRepair(id) ? Repair.AUTOMATIC : policy.judge();
  }

  private void publish() {
    published =
        replicas.all().stream()
            .flatMap(each -> each.damage().map(found -> describe(each, found)).stream())
            .toList();
    if (published.isEmpty()) {
      counted.clear();
    }
  }

  private DamagedReplica describe(HostedReplica replica, Damaged found) {
    Repair unasked = found.isCounted() ? Repair.AUTOMATIC : judge(replica.id());
    Repair repair = found.operation().isPresent() ? Repair.REQUESTED : unasked;
    return new DamagedReplica(
        replica.id(), replica.shard(), found.hasState(), repair, found.cause());
  }
}
