package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.http.overview.OverviewShard.Leader;
import dev.kvorum.kvnode.http.overview.OverviewShard.Replica;
import dev.kvorum.kvnode.http.overview.OverviewShard.Role;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.route.TransferChoice;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Merges what the nodes say of one shard. It begins with the map, as a dead replica says nothing.
 * Pure.
 *
 * @param nodes by id
 */
record ShardReports(ShardDescriptor shard, boolean isLeaderless, Map<Long, OverviewNode> nodes) {

  OverviewShard merge() {
    Optional<Leader> leader = isLeaderless ? Optional.empty() : leader().filter(this::hasState);
    List<Replica> replicas =
        shard.replicas().stream().map(place -> replica(place, leader)).toList();
    long ready =
        replicas.stream()
            .filter(
                each -> each.isVoter() && !each.isSilent() && !each.isLagging() && !each.isSick())
            .count();
    int spare = (int) ready - shard.majority();
    // A leader has a majority, also where this node doesn't reach it.
    return new OverviewShard(
        shard, isLeaderless, leader, replicas, leader.isPresent() ? Math.max(0, spare) : spare);
  }

  /** The highest term counts: a deposed leader may not know yet that it is. */
  private Optional<Leader> leader() {
    return shard.nodes().stream()
        .flatMap(node -> leaderKnownTo(node).stream())
        .max(Comparator.comparingLong(Leader::term));
  }

  /** A node that answers speaks for itself. A follower speaks for one that only it hears. */
  private Optional<Leader> leaderKnownTo(long node) {
    return report(node)
        .filter(told -> told.leader() != ShardSeen.NO_LEADER)
        .filter(
            told ->
                told.leader() == node
                    || status(told.leader()).isEmpty() && hears(node, told.leader()))
        .map(told -> new Leader(told.leader(), told.term()));
  }

  private Replica replica(Placement place, Optional<Leader> leader) {
    long node = place.node();
    boolean isSilent = node(node).map(OverviewNode::isSilent).orElse(true);
    Optional<NodeOverview.Replica> own = report(node);
    Optional<NodeOverview.Replica> led = leader.flatMap(known -> report(known.node()));
    Optional<Long> lag = led.filter(_ -> !isSilent).flatMap(ofLeader -> lag(node, ofLeader));
    Role role = role(place, leader);
    boolean isSick = health(node).rulesOut(place.replica());
    boolean isMissing = status(node).isPresent() && own.isEmpty();
    boolean isUnheard = led.isPresent() && lag.isEmpty();
    boolean isBehind = lag.filter(entries -> entries > TransferChoice.LAG_ENTRIES_MAX).isPresent();
    return new Replica(
        node,
        role,
        isSilent,
        shard.isSuspect(node),
        role == Role.FOLLOWER
            && shard.phase().owns()
            && !isSilent
            && !isSick
            && (isMissing || isUnheard || isBehind),
        isSick,
        lag,
        own.map(NodeOverview.Replica::bytes),
        status(node).map(told -> told.sweepAgeMillis().get(shard.id())));
  }

  /**
   * Empty if neither the leader hears the replica, nor the replica its leader. A leader that has
   * just woken from quiescence has heard nobody yet, so the follower's word counts, too.
   */
  private Optional<Long> lag(long node, NodeOverview.Replica led) {
    Optional<NodeOverview.Replica> own = report(node);
    Long lacking = led.lagByNode().get(node);
    if (lacking != null) {
      return Optional.of(
          lacking + own.map(told -> Math.max(0, told.commit() - told.applied())).orElse(0L));
    }
    return own.filter(told -> told.term() == led.term() && told.leader() == led.leader())
        .map(told -> Math.max(0, led.commit() - told.applied()));
  }

  private Role role(Placement place, Optional<Leader> leader) {
    if (leader.filter(known -> known.node() == place.node()).isPresent()) {
      return Role.LEADER;
    }
    return switch (place.standing()) {
      case VOTER -> isLeaderless ? Role.REPLICA : Role.FOLLOWER;
      case LEARNER -> Role.LEARNER;
      case LEAVING -> Role.LEAVING;
    };
  }

  private boolean hasState(Leader leader) {
    return health(leader.node())
        .damageOf(shard.replicaOn(leader.node()).orElse(0))
        .filter(damage -> !damage.hasState())
        .isEmpty();
  }

  private NodeHealth health(long node) {
    return node(node).map(OverviewNode::healthOrSound).orElse(NodeHealth.SOUND);
  }

  private boolean hears(long node, long other) {
    return node(node).filter(found -> found.hears(other)).isPresent();
  }

  private Optional<NodeOverview.Replica> report(long node) {
    return node(node).flatMap(found -> found.replica(shard.id()));
  }

  private Optional<NodeOverview.Status> status(long node) {
    return node(node).flatMap(OverviewNode::status);
  }

  private Optional<OverviewNode> node(long id) {
    return Optional.ofNullable(nodes.get(id));
  }
}
