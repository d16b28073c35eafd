package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.NodeHealth.DamagedReplica;
import dev.kvorum.kvnode.meta.NodeHealth.Repair;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.shard.replica.DamageReports;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.ReplicaContext;
import dev.kvorum.kvnode.text.PrintableText;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides what becomes of the damaged replicas of this node, and of those that an administrator
 * wants rebuilt. A replica of a Raft shard is opened again without its state, and gets a snapshot.
 * One of a leaderless shard is only reported: meta replaces it. Used in the background, except
 * where a method says otherwise.
 */
final class ReplicaRepair {
  private static final System.Logger LOG = System.getLogger(ReplicaRepair.class.getName());
  private static final int CAUSE_CHARS_MAX = 300;
  private static final int DOUBLINGS_MAX = 4;

  /** A replica that is damaged, or is to be rebuilt. */
  private static final class Case {
    final long shard;
    final String cause;
    boolean hasState = true;

    /** Whether the policy has counted its repair. */
    boolean isPermitted;

    /** Whether it asks its leader for a snapshot. */
    boolean isCopied;

    /** The operation that asks for it. */
    OptionalLong operation = OptionalLong.empty();

    /** When it last followed a leader, or tried its own files. */
    long hopefulAt;

    Case(long shard, String cause, long now) {
      this.shard = shard;
      this.cause = PrintableText.of(cause, CAUSE_CHARS_MAX);
      hopefulAt = now;
    }
  }

  private final long self;
  private final ReplicaContext context;
  private final RepairPolicy policy;
  private final StorageRepair storage;
  private final NavigableMap<Long, Case> cases = new TreeMap<>();

  /** The replicas of the repair that the policy has counted last, while any case is open. */
  private final Set<Long> counted = new HashSet<>();

  /** Replicas without state that are opened from their own files again. */
  private final Set<Long> retried = new HashSet<>();

  /** Why a store has failed while a replica was opened; the next review closes it. */
  private Optional<String> storeFailure = Optional.empty();

  /** How often each replica has tried its own files again since it was last rebuilt. */
  private final Map<Long, Integer> retries = new HashMap<>();

  private volatile List<Long> rebuiltFor = List.of();
  private volatile List<DamagedReplica> published = List.of();

  ReplicaRepair(long self, ReplicaContext context, RepairPolicy policy, StorageRepair storage) {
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

  /** Whether a replica is to be opened without its engine's files. */
  boolean isWithoutState(long replica) {
    Case found = cases.get(replica);
    return found != null && !found.hasState && !retried.contains(replica);
  }

  boolean isAnyWithoutState() {
    return cases.values().stream().anyMatch(each -> !each.hasState);
  }

  /**
   * A replica has met damage while it was opened. If this returns, it is to be opened without
   * state.
   *
   * @throws EngineException if it has to try again later
   */
  void openingFailed(
      ClusterState state,
      ShardDescriptor shard,
      long replica,
      boolean isInLog,
      EngineException damage) {
    String cause = String.valueOf(damage.getMessage());
    Optional<StorageRepair.StoreFailure> failure = storage.failure();
    storeFailure = failure.map(_ -> cause);
    if (failure.filter(found -> !found.damaged().contains(replica)).isPresent()) {
      throw new EngineException(
          EngineException.Reason.CLOSED, "the damage of another replica has stopped the store");
    }
    if (!isInLog) {
      if (failure.isEmpty() && judge() == Repair.AUTOMATIC) {
        storage.deleteDamagedEngine(state, shard, replica);
      }
      throw damage;
    }
    loseState(replica, shard.id(), cause);
  }

  private void loseState(long replica, long shard, String cause) {
    Case found = damaged(replica, shard, cause);
    found.hasState = false;
    found.hopefulAt = context.clock().nanos();
    retried.remove(replica);
    publish();
  }

  void opened(long replica) {
    if (retried.remove(replica)) {
      forget(replica);
    }
  }

  void forget(long replica) {
    cases.remove(replica);
    retried.remove(replica);
    context.damage().byReplica().remove(replica);
    publish();
  }

  /** Returns the replicas that have to be closed and opened again. */
  Set<Long> review(ClusterState state, Map<Long, RaftReplica> open) {
    Set<Long> toClose = takeReports(open);
    takeRequests(state, open);
    Set<String> busyKeyspaces = new HashSet<>();
    for (var each : List.copyOf(cases.reversed().entrySet())) {
      long id = each.getKey();
      Case found = each.getValue();
      Optional<ShardDescriptor> shard = state.shard(found.shard);
      if (shard.isEmpty()) {
        continue;
      }
      Optional<RaftReplica> replica = Optional.ofNullable(open.get(id));
      String keyspace = shard.get().keyspace();
      if (!toClose.contains(id)
          && needsReopening(state, shard.get(), id, replica, !busyKeyspaces.contains(keyspace))) {
        toClose.add(id);
      }
      // A child has a higher id than its parent, whose files may have the last copy of its keys.
      if (!found.hasState
          && (found.isCopied || replica.map(RaftReplica::beginsInParent).orElse(true))) {
        busyKeyspaces.add(keyspace);
      }
    }
    publish();
    return toClose;
  }

  /** A store that has stopped all writes costs only the damaged replicas their state. */
  private Set<Long> takeReports(Map<Long, RaftReplica> open) {
    Map<Long, DamageReports.Report> reports = new TreeMap<>(context.damage().byReplica());
    reports.keySet().retainAll(open.keySet());
    Optional<String> cause =
        storeFailure.or(
            () -> reports.values().stream().findFirst().map(DamageReports.Report::cause));
    storeFailure = Optional.empty();
    Optional<StorageRepair.StoreFailure> failure = cause.flatMap(_ -> storage.failure());
    Set<Long> toClose =
        new TreeSet<>(failure.map(StorageRepair.StoreFailure::replicas).orElse(Set.of()));
    for (long replica :
        new TreeSet<>(failure.map(StorageRepair.StoreFailure::damaged).orElse(Set.of()))) {
      Optional.ofNullable(open.get(replica)).ifPresent(found -> stop(found, cause.orElseThrow()));
    }
    reports.keySet().removeAll(toClose);
    reports.forEach(
        (id, report) -> {
          RaftReplica replica = Objects.requireNonNull(open.get(id));
          if (report.stopsReplica()) {
            stop(replica, report.cause());
            toClose.add(id);
          } else {
            var _ = damaged(id, replica.shard(), report.cause());
          }
        });
    return toClose;
  }

  /** If it was being rebuilt, the next attempt counts as another repair. */
  private void stop(RaftReplica replica, String cause) {
    loseState(replica.id(), replica.shard(), cause);
    Objects.requireNonNull(cases.get(replica.id())).isPermitted = false;
  }

  private Case damaged(long replica, long shard, String cause) {
    return cases.computeIfAbsent(
        replica,
        _ -> {
          LOG.log(
              System.Logger.Level.WARNING,
              "the replica of shard " + shard + " is damaged: " + cause);
          context.events().replicaDamaged(shard);
          return new Case(shard, cause, context.clock().nanos());
        });
  }

  private void takeRequests(ClusterState state, Map<Long, RaftReplica> open) {
    rebuiltFor = rebuiltFor.stream().filter(id -> state.operation(id).isPresent()).toList();
    cases
        .values()
        .removeIf(each -> each.hasState && each.cause.isEmpty()); // unless it is still wanted
    state
        .moves()
        .filter(
            move ->
                move.inPlace()
                    && open.containsKey(move.replaces())
                    && !rebuiltFor.contains(move.id()))
        .forEach(
            move ->
                cases.computeIfAbsent(
                            move.replaces(),
                            _ -> new Case(move.shard(), "", context.clock().nanos()))
                        .operation =
                    OptionalLong.of(move.id()));
  }

  private boolean needsReopening(
      ClusterState state,
      ShardDescriptor shard,
      long id,
      Optional<RaftReplica> open,
      boolean isNext) {
    Case found = Objects.requireNonNull(cases.get(id));
    open.filter(_ -> found.hasState && !found.cause.isEmpty())
        .ifPresent(replica -> rereadIfDue(replica, found));
    if (state.isLeaderless(shard)) {
      var _ = shard.voters().size() > 1 && permit(id, found);
      return !found.hasState && triesOwnFiles(id, found);
    }
    if (open.isEmpty()) {
      return false;
    }
    RaftReplica replica = open.get();
    if (!found.hasState && !replica.isStateMissing()) {
      rebuilt(id, found);
      return false;
    }
    boolean follows = !replica.leads() && hasReadableLeader(shard, replica);
    boolean mayCopy = follows && !waitsForSoundLeader(state, shard, replica) && permit(id, found);
    if (found.hasState) {
      // It serves what it can until it follows a sound leader; meta takes its leadership away.
      found.hasState = !mayCopy;
      return mayCopy;
    }
    found.isCopied = mayCopy && isNext;
    replica.allowRebuild(found.isCopied);
    if (follows) {
      found.hopefulAt = context.clock().nanos();
    }
    return triesOwnFiles(id, found);
  }

  /** The pauses double. */
  private boolean isRetryDue(long id, Case found) {
    long now = context.clock().nanos();
    int doublings = Math.min(retries.getOrDefault(id, 0), DOUBLINGS_MAX);
    boolean isDue = now - found.hopefulAt >= policy.retryAfter().toNanos() << doublings;
    if (isDue) {
      found.hopefulAt = now;
      retries.merge(id, 1, Integer::sum);
    }
    return isDue;
  }

  /** An I/O error may pass, and a shard's only replica can't be rebuilt. */
  private void rereadIfDue(RaftReplica replica, Case found) {
    if (isRetryDue(replica.id(), found)) {
      context
          .background()
          .copy(
              () -> {
                if (isReadable(replica)) {
                  context.background().execute(() -> forgetUnlessStopped(replica, found));
                }
              });
    }
  }

  private boolean isReadable(RaftReplica replica) {
    try (View view = replica.machine().engine().view();
        Cursor pairs = view.scan(KeyRange.ALL, Direction.FORWARD)) {
      while (!replica.hasEnded() && pairs.hasNext()) {
        context.background().throwIfStopping();
        var _ = pairs.next();
      }
      return true;
    } catch (EngineException e) {
      if (!replica.hasEnded()) {
        e.throwUnlessDamage();
      }
      return false;
    }
  }

  private void forgetUnlessStopped(RaftReplica replica, Case found) {
    if (!replica.hasEnded() && found.hasState && cases.get(replica.id()) == found) {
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

  /** A suspect would pass its damage on (safety rule C10). */
  private boolean waitsForSoundLeader(
      ClusterState state, ShardDescriptor shard, RaftReplica replica) {
    return replica.isSuspect(replica.leader())
        && shard.votingNodes().stream()
            .anyMatch(
                node ->
                    node != self
                        && !shard.isSuspect(node)
                        && state.node(node).filter(info -> !info.state().isDead()).isPresent());
  }

  private boolean triesOwnFiles(long id, Case found) {
    return isRetryDue(id, found) && retried.add(id);
  }

  private void rebuilt(long id, Case found) {
    found.operation.ifPresent(
        operation ->
            rebuiltFor = Stream.concat(rebuiltFor.stream(), Stream.of(operation)).toList());
    context.events().replicaRebuilt(found.shard);
    cases.remove(id);
    retries.remove(id);
  }

  /** Replicas that are damaged at the same time count as one repair. */
  private boolean permit(long id, Case found) {
    if (!found.isPermitted && found.operation.isEmpty() && judge(id) == Repair.AUTOMATIC) {
      if (!joinsRepair(id)) {
        policy.count();
        counted.clear();
      }
      counted.add(id);
      found.isPermitted = true;
    }
    return found.isPermitted || found.operation.isPresent();
  }

  private boolean joinsRepair(long id) {
    return !counted.isEmpty() && !counted.contains(id);
  }

  private Repair judge(long id) {
    return joinsRepair(id) ? Repair.AUTOMATIC : judge();
  }

  private Repair judge() {
    return policy.judge(context.map().allows(FeatureLevel.REPAIRS));
  }

  private void publish() {
    if (cases.isEmpty()) {
      counted.clear();
    }
    published =
        cases.entrySet().stream().map(each -> describe(each.getKey(), each.getValue())).toList();
  }

  private DamagedReplica describe(long id, Case found) {
    Repair repair = found.isPermitted ? Repair.AUTOMATIC : judge(id);
    return new DamagedReplica(
        id,
        found.shard,
        found.hasState,
        found.operation.isPresent() ? Repair.REQUESTED : repair,
        found.cause);
  }
}
