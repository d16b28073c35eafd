package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.MemberCommand;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.OperationPhase;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.Awaited;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.NodeSeen;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ReplicaSeen;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The desired and the observed state, with the lookups that the concerns need. It also collects the
 * blocked steps.
 */
final class BalancerContext implements NodeRoom.Reports {

  private static final NodeSeen UNSEEN = new NodeSeen(false, 0);

  private final ClusterState state;
  private final ClusterObservation seen;
  private final BalancerLimits balancerLimits;
  private final Map<Long, NodeInfo> nodes = new LinkedHashMap<>();
  private final Map<Long, Integer> receiving = new HashMap<>();
  private final Set<Long> locked = new HashSet<>();
  private final Set<Long> busy = new HashSet<>();
  private final Map<String, TreeSet<Long>> waiting = new LinkedHashMap<>();
  private final Map<Long, LeaderPreference> leaderPreferences = new HashMap<>();
  private final Map<Long, Set<Long>> cutOff = new HashMap<>();
  private final PlannedLayout plannedLayout;
  private @Nullable NodeRoom room;

  BalancerContext(ClusterState state, ClusterObservation seen, BalancerLimits balancerLimits) {
    this.state = state;
    this.seen = seen;
    this.balancerLimits = balancerLimits;
    state.nodes().stream()
        .sorted(
            Comparator.comparingInt(NodeInfo::ordinal)
                .thenComparing(NodeInfo::id, Long::compareUnsigned))
        .forEach(node -> nodes.put(node.id(), node));
    state
        .moves()
        .forEach(
            move -> {
              busy.add(move.shard());
              if (move.phase() == OperationPhase.PLANNED
                  || move.phase() == OperationPhase.COPYING) {
                receiving.merge(move.to(), 1, Integer::sum);
              }
            });
    state
        .merges()
        .forEach(
            merge -> {
              for (long shard : List.of(merge.receiver(), merge.donor())) {
                busy.add(shard);
                if (merge.locks(shard)) {
                  locked.add(shard);
                }
              }
            });
    plannedLayout = new PlannedLayout(state, nodes);
    seen.health()
        .forEach(
            (node, health) -> health.cutOffFrom().forEach(other -> noteBrokenLink(node, other)));
  }

  private void noteBrokenLink(long one, long other) {
    cutOff.computeIfAbsent(one, _ -> new HashSet<>()).add(other);
    cutOff.computeIfAbsent(other, _ -> new HashSet<>()).add(one);
  }

  /** The number of running nodes that a node can't reach, or that can't reach it. */
  int brokenLinks(long node) {
    return cutOff.getOrDefault(node, Set.of()).size();
  }

  ClusterState state() {
    return state;
  }

  BalancerLimits limits() {
    return balancerLimits;
  }

  ClusterObservation seen() {
    return seen;
  }

  PlannedLayout layout() {
    return plannedLayout;
  }

  /** Made on first use, as most steps don't need it. */
  NodeRoom room() {
    if (room == null) {
      room = new NodeRoom(state, this);
    }
    return room;
  }

  @Override
  public NodeCapacity capacity(long node) {
    return seenOf(node).capacity();
  }

  @Override
  public long bytes(ShardDescriptor shard, Placement place) {
    return ownReport(shard, place).map(ClusterObservation.OwnReport::bytes).orElse(0L);
  }

  @Override
  public boolean isAdopting(ShardDescriptor shard, Placement place) {
    return ownReport(shard, place).filter(ClusterObservation.OwnReport::adopting).isPresent();
  }

  long now() {
    return seen.nowMillis();
  }

  /**
   * Milliseconds since a time that was recorded in meta. That clock may have been ahead of this
   * one, or this one was set back since: then the time is unknown, and counts as long ago.
   */
  long since(long notedMillis) {
    long passed = now() - notedMillis;
    return passed < 0 ? Long.MAX_VALUE : passed;
  }

  /** By ordinal, which decides between nodes that are equally good. */
  List<NodeInfo> nodes() {
    return List.copyOf(nodes.values());
  }

  String label(long node) {
    return Optional.ofNullable(nodes.get(node)).map(NodeInfo::label).orElse("a removed node");
  }

  Optional<NodeInfo> node(long id) {
    return Optional.ofNullable(nodes.get(id));
  }

  /** Whether replicas may be on the node. */
  boolean isUsable(long node) {
    return node(node).filter(known -> known.state().isUsable()).isPresent();
  }

  boolean isDead(long node) {
    return node(node).filter(known -> !known.state().isDead()).isEmpty();
  }

  boolean isDraining(long node) {
    return node(node).filter(known -> known.state().isDraining()).isPresent();
  }

  private boolean isInLeaderBackoff(long node) {
    return seen.warmingUp().contains(node) || seen.flapping().contains(node);
  }

  /**
   * Whether a node may get another's leadership now. One that warms up is no worse than a leader in
   * backoff. One that flaps would hand the leadership back.
   */
  boolean mayTakeLeadership(long node, long from) {
    return !seen.flapping().contains(node)
        && (!seen.warmingUp().contains(node) || isInLeaderBackoff(from));
  }

  NodeSeen seenOf(long node) {
    return seen.nodes().getOrDefault(node, UNSEEN);
  }

  NodeHealth health(long node) {
    return seen.health().getOrDefault(node, NodeHealth.SOUND);
  }

  boolean isDamaged(Placement place) {
    return health(place.node()).damageOf(place.replica()).isPresent();
  }

  boolean isDiskFull(long node) {
    return capacity(node).diskFull();
  }

  /** Whether the node can get a replica now. */
  boolean takesReplica(long node) {
    return isUsable(node) && seenOf(node).reachable();
  }

  /** Whether a replica can be replaced on the node now. */
  boolean takesRepair(long node) {
    return state.allowsRepairOn(node) && seenOf(node).reachable();
  }

  /** Whether one more move into the node may begin. */
  boolean hasRoomToReceive(long node) {
    return receiving.getOrDefault(node, 0) < balancerLimits.receivingMax();
  }

  /** The data shards that serve, by id. */
  List<ShardDescriptor> serving() {
    return state.shards().stream()
        .filter(shard -> shard.phase() == ShardPhase.ACTIVE && !shard.isMeta())
        .toList();
  }

  /** Whether the shard may get its next step. */
  boolean isFree(ShardDescriptor shard) {
    return shard.phase() == ShardPhase.ACTIVE && shard.isSettled() && !locked.contains(shard.id());
  }

  /** Whether nothing is under way or planned for the shard, so that an operation may begin. */
  boolean isAtRest(ShardDescriptor shard) {
    return isFree(shard) && shard.hasOnlyVoters() && !busy.contains(shard.id());
  }

  boolean isMoving(ShardDescriptor shard) {
    return state.moveOf(shard.id()).isPresent();
  }

  int replicationFactor(ShardDescriptor shard) {
    return state.keyspace(shard.keyspace()).map(Keyspace::replicationFactor).orElseThrow();
  }

  Optional<ShardSeen> seenOf(ShardDescriptor shard) {
    return Optional.ofNullable(seen.shards().get(shard.id()));
  }

  Optional<ReplicaSeen> seenOf(ShardDescriptor shard, Placement place) {
    return seenOf(shard).map(known -> known.replicas().get(place.replica()));
  }

  boolean isLeader(ShardDescriptor shard, Placement place) {
    return seenOf(shard).filter(known -> known.leader() == place.node()).isPresent();
  }

  boolean isCaughtUp(ShardDescriptor shard, Placement place) {
    return seenOf(shard, place)
        .filter(replica -> replica.heard() && replica.awaited() == Awaited.NOTHING)
        .filter(_ -> !health(place.node()).rulesOut(place.replica()))
        .filter(replica -> replica.lag() <= balancerLimits.caughtUpEntries())
        .isPresent();
  }

  /** A voter that its leader doesn't hear, or whose node is dead. */
  Optional<Placement> silentVoter(ShardDescriptor shard) {
    return shard.voters().stream()
        .filter(
            voter ->
                isDead(voter.node()) || seenOf(shard, voter).filter(ReplicaSeen::heard).isEmpty())
        .min(Comparator.comparing(voter -> !isDead(voter.node())));
  }

  /** Whether a replica of the shard still takes over data of another shard, as far as is known. */
  boolean adopts(ShardDescriptor shard) {
    return ownReports(shard).anyMatch(ClusterObservation.OwnReport::adopting);
  }

  /**
   * Whether every replica of the shard reports that it takes over no data, and that no other
   * replica needs its own.
   */
  boolean isIndependent(ShardDescriptor shard) {
    return shard.replicas().stream()
        .allMatch(
            place ->
                ownReport(shard, place).filter(ownReport -> !ownReport.adopting()).isPresent());
  }

  /**
   * Whether a majority of these replicas is heard and caught up, so that they may be the voters.
   */
  boolean wouldHaveCaughtUpMajority(ShardDescriptor shard, List<Placement> voters) {
    long good = voters.stream().filter(voter -> isCaughtUp(shard, voter)).count();
    return good > voters.size() / 2;
  }

  /**
   * Whether the shard has a majority that is heard and caught up; if not, it is noted as blocked.
   */
  boolean hasCaughtUpMajority(ShardDescriptor shard) {
    boolean bears = wouldHaveCaughtUpMajority(shard, shard.voters());
    if (!bears) {
      addBlocked("a majority of its replicas has to be heard and caught up first", shard);
    }
    return bears;
  }

  /** The next step to remove a replica. If it leads, it transfers its leadership first. */
  Optional<BalancerStep> removeReplica(ShardDescriptor shard, Placement place, String because) {
    List<Placement> rest = new ArrayList<>(shard.voters());
    rest.remove(place);
    if (!wouldHaveCaughtUpMajority(shard, rest)) {
      addBlocked("a majority without %s isn't caught up".formatted(label(place.node())), shard);
      return Optional.empty();
    }
    if (mayBeNeeded(shard, place)) {
      addBlocked("its replicas have still to take over data of another shard", shard);
      return Optional.empty();
    }
    return isLeader(shard, place)
        ? transferLeader(shard, node -> node != place.node(), because)
        : commit(
            new MemberCommand.Leave(shard.id(), shard.epoch(), place.replica(), now()), because);
  }

  /**
   * Whether a replica on a live node may still have the data that a child of its shard begins with:
   * it reports so, or has not applied the last step that another replica has. Otherwise: the node
   * restarts, has no replica of the parent any more, and the child is created nowhere.
   */
  private boolean mayBeNeeded(ShardDescriptor shard, Placement place) {
    if (isDead(place.node()) || shard.isMeta()) {
      return false;
    }
    long newest = ownReports(shard).mapToLong(ClusterObservation.OwnReport::epoch).max().orElse(0);
    return ownReport(shard, place)
        .map(
            ownReport ->
                ownReport.adopting()
                    || ownReport.epoch() < newest && !isBehindWithoutChild(shard, place))
        .orElse(place.standing() == IntendedRole.VOTER && !isDamaged(place));
  }

  /**
   * A replica on a full disk can't catch up before it has left. It has missed no split if all
   * replicas of its keyspace on that node are open and take over nothing.
   */
  private boolean isBehindWithoutChild(ShardDescriptor shard, Placement place) {
    return isDiskFull(place.node())
        && state
            .allShardsOf(shard.keyspace())
            .allMatch(
                other ->
                    other.placeOn(place.node()).stream()
                        .allMatch(
                            here ->
                                ownReport(other, here)
                                    .filter(report -> !report.adopting())
                                    .isPresent()));
  }

  Stream<ClusterObservation.OwnReport> ownReports(ShardDescriptor shard) {
    return shard.replicas().stream().flatMap(place -> ownReport(shard, place).stream());
  }

  /** The report of the replica's own node. */
  Optional<ClusterObservation.OwnReport> ownReport(ShardDescriptor shard, Placement place) {
    return seenOf(shard, place).flatMap(ReplicaSeen::ownReport);
  }

  LeaderPreference leaderPreference(ShardDescriptor shard) {
    return leaderPreferences.computeIfAbsent(shard.id(), _ -> new LeaderPreference(this, shard));
  }

  /** Hands the leadership to the best voter that is caught up, among those on some nodes. */
  Optional<BalancerStep> transferLeader(
      ShardDescriptor shard, LongPredicate isCandidate, String because) {
    LeaderPreference preference = leaderPreference(shard);
    Comparator<Placement> order =
        Comparator.comparing((Placement voter) -> shard.isSuspect(voter.node()))
            .thenComparing(voter -> !takesReplica(voter.node()))
            .thenComparing(voter -> isDiskFull(voter.node()))
            .thenComparing(voter -> preference.isRuledOutByHealth(voter.node()))
            .thenComparing(voter -> !preference.isEligible(voter.node()))
            .thenComparing(voter -> isInLeaderBackoff(voter.node()))
            .thenComparing(voter -> ledBy(voter.node()));
    return shard.voters().stream()
        .filter(voter -> isCandidate.test(voter.node()) && isCaughtUp(shard, voter))
        .min(order)
        .filter(_ -> !seen.transferring().contains(shard.id()))
        .map(voter -> new BalancerStep.TransferLeader(shard.id(), voter.node(), because));
  }

  private long ledBy(long node) {
    return seen.shards().values().stream().filter(shard -> shard.leader() == node).count();
  }

  Optional<BalancerStep> commit(MetaCommand.StateChange command, String because) {
    return Optional.of(new BalancerStep.Commit(command, because));
  }

  /** Whether a step of a resharding lacks nothing; else the shard is noted as blocked. */
  boolean hasRoomToReshard(ShardDescriptor shard, Optional<String> lack) {
    lack.ifPresent(
        what ->
            addBlocked(
                "its data has to be copied, and %s: make room there, or abort the resharding so that replicas can move to other nodes"
                    .formatted(what),
                shard));
    return lack.isEmpty();
  }

  void addBlocked(String why) {
    waiting.computeIfAbsent(why, _ -> new TreeSet<>());
  }

  void addBlocked(String why, ShardDescriptor shard) {
    waiting.computeIfAbsent(why, _ -> new TreeSet<>()).add(shard.id());
  }

  BalancerPlan plan(Optional<BalancerStep> next) {
    return new BalancerPlan(
        next,
        waiting.entrySet().stream()
            .map(entry -> new BlockedOperation(entry.getKey(), List.copyOf(entry.getValue())))
            .toList(),
        LeaderEligibility.ofAll(this));
  }
}
