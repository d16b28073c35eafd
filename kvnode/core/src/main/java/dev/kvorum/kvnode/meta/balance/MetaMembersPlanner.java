package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MemberCommand.AddLearner;
import dev.kvorum.kvnode.meta.MemberCommand.Promote;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the members of meta: an odd number of voters, up to five, over as many zones as there
 * are; every other node is a learner. A drained node stays a member until its data is gone, a dead
 * voter until another takes its place.
 */
final class MetaMembersPlanner {

  private final BalancerContext balancerContext;
  private final ShardDescriptor meta;
  private final List<Placement> voters;

  private MetaMembersPlanner(BalancerContext balancerContext, ShardDescriptor meta) {
    this.balancerContext = balancerContext;
    this.meta = meta;
    voters = meta.voters();
  }

  static Optional<BalancerStep> next(BalancerContext balancerContext) {
    return balancerContext
        .state()
        .shard(ShardDescriptor.META)
        .filter(balancerContext::isFree)
        .flatMap(meta -> new MetaMembersPlanner(balancerContext, meta).next());
  }

  private Optional<BalancerStep> next() {
    Optional<BalancerStep> step = learn().or(this::vote).or(this::retire);
    return step.isPresent() && balancerContext.hasCaughtUpMajority(meta) ? step : Optional.empty();
  }

  /** A node without a replica gets one. */
  private Optional<BalancerStep> learn() {
    return balancerContext.nodes().stream()
        .filter(
            node -> balancerContext.takesReplica(node.id()) && meta.placeOn(node.id()).isEmpty())
        .findFirst()
        .flatMap(
            node ->
                balancerContext.commit(
                    new AddLearner(meta.id(), meta.epoch(), node.id(), balancerContext.now()),
                    node.label() + " has no replica of meta"));
  }

  /** Replaces voters by the chosen ones: it adds one before it removes one, unless that is dead. */
  private Optional<BalancerStep> vote() {
    int wanted = votersWanted();
    List<Placement> chosen = choose(wanted);
    Optional<Placement> next =
        chosen.stream().filter(place -> place.standing() == IntendedRole.LEARNER).findFirst();
    Optional<Placement> unchosen =
        voters.stream().filter(voter -> !chosen.contains(voter)).min(leastUsefulFirst());
    boolean deadFirst = unchosen.filter(this::isDead).isPresent() && voters.size() >= wanted;
    if (next.isPresent() && !deadFirst && voters.size() <= wanted) {
      return promote(next.get());
    }
    if (unchosen.isPresent() && (next.isPresent() || isTooMany(wanted))) {
      return balancerContext.removeReplica(
          meta,
          unchosen.get(),
          "meta is to have %d voters, and %s is none of them"
              .formatted(wanted, label(unchosen.get())));
    }
    if (unchosen.filter(this::isDead).isPresent()) {
      balancerContext.addBlocked(
          "a voter of meta is on a dead node, and no other node can take its place", meta);
    }
    return Optional.empty();
  }

  /** Three voters in three zones outlive a zone, and five with three in one zone don't. */
  private int votersWanted() {
    List<Long> nodes = nodesThatStay();
    FailureDomains domains = balancerContext.layout().domains();
    int most = odd(Math.min(ClusterState.META_VOTERS_MAX, nodes.size()));
    return !domains.canOutliveZone(nodes, most) && domains.canOutliveZone(nodes, 3) ? 3 : most;
  }

  /**
   * An even number tolerates no more failures than one less; but one voter alone tolerates none.
   */
  private boolean isTooMany(int wanted) {
    return voters.size() > wanted || voters.size() % 2 == 0 && voters.size() > 2;
  }

  private Optional<BalancerStep> promote(Placement learner) {
    List<Placement> more = new ArrayList<>(voters);
    more.add(learner);
    return balancerContext.wouldHaveCaughtUpMajority(meta, more)
        ? balancerContext.commit(
            new Promote(meta.id(), meta.epoch(), learner.replica(), balancerContext.now()),
            "meta is to have a voter on " + label(learner))
        : Optional.empty();
  }

  /** Removes a learner on a node that is dead, or drained and empty. */
  private Optional<BalancerStep> retire() {
    return meta.replicas().stream()
        .filter(place -> place.standing() == IntendedRole.LEARNER)
        .filter(place -> isDead(place) || !stays(place.node()))
        .findFirst()
        .flatMap(
            place ->
                balancerContext.removeReplica(
                    meta, place, label(place) + " needs no replica of meta any more"));
  }

  /**
   * The best voters that can be had now, an odd number of them. Current voters are preferred, so
   * the choice stays when nothing else changes.
   */
  private List<Placement> choose(int wanted) {
    List<Placement> eligible =
        new ArrayList<>(
            balancerContext.nodes().stream()
                .map(node -> meta.placeOn(node.id()))
                .flatMap(Optional::stream)
                .filter(this::isEligible)
                .toList());
    List<Placement> chosen = new ArrayList<>();
    int count = Math.min(wanted, odd(eligible.size()));
    while (chosen.size() < count) {
      Placement best =
          eligible.stream()
              .min(
                  Comparator.comparing((Placement place) -> crowdingWith(chosen, place))
                      .thenComparing(Placement::standing)
                      .thenComparing(place -> !balancerContext.isLeader(meta, place)))
              .orElseThrow();
      chosen.add(best);
      eligible.remove(best);
    }
    return chosen;
  }

  private boolean isEligible(Placement place) {
    boolean can =
        place.standing() == IntendedRole.VOTER
            || balancerContext.takesReplica(place.node())
                && balancerContext.isCaughtUp(meta, place);
    return can && !isDead(place) && stays(place.node());
  }

  private int crowdingWith(List<Placement> chosen, Placement another) {
    List<Long> nodes = new ArrayList<>(chosen.stream().map(Placement::node).toList());
    nodes.add(another.node());
    return balancerContext.layout().crowding(nodes);
  }

  private Comparator<Placement> leastUsefulFirst() {
    return Comparator.comparing((Placement place) -> !isDead(place))
        .thenComparing(place -> stays(place.node()))
        .thenComparing(place -> balancerContext.isLeader(meta, place))
        .thenComparing(Placement::replica);
  }

  /** A dead node counts while its vote does: it may come back, unless another has its place. */
  private List<Long> nodesThatStay() {
    return balancerContext.nodes().stream()
        .filter(node -> stays(node.id()))
        .filter(
            node ->
                !node.state().isDead()
                    || meta.votingNodes().contains(node.id())
                        && !balancerContext.state().isReplaced(node))
        .map(NodeInfo::id)
        .toList();
  }

  /** Whether the node is to have a replica of meta: a drained one while it holds data. */
  private boolean stays(long node) {
    return !balancerContext.isDraining(node)
        || balancerContext.state().shards().stream()
            .anyMatch(shard -> !shard.isMeta() && shard.placeOn(node).isPresent());
  }

  private boolean isDead(Placement place) {
    return balancerContext.isDead(place.node());
  }

  private String label(Placement place) {
    return balancerContext.label(place.node());
  }

  /**
   * The largest odd number up to this one: an even one tolerates no more failures than one less.
   */
  private static int odd(int count) {
    return count % 2 == 0 ? count - 1 : count;
  }
}
