package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.OperationCause;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Spreads the replicas of each shard over zones, and all replicas over nodes. Each move makes the
 * zones less crowded, or leaves them as they are and makes the nodes more even, so it comes to an
 * end.
 */
final class SpreadPlanner {

  private SpreadPlanner() {}

  /**
   * @param relief by how much it lowers the shard's crowding
   * @param slope how many more replicas the one node has than the other
   */
  private record Candidate(
      ShardDescriptor shard, NodeInfo from, NodeInfo to, int relief, int slope) {}

  static Optional<BalancerStep> next(BalancerContext balancerContext) {
    if (ReliefPlanner.isUnderWay(balancerContext)) {
      return Optional.empty(); // the next move off that node needs the room first
    }
    if (awaitsRepair(balancerContext) || awaitsTopology(balancerContext)) {
      return Optional.empty();
    }
    List<NodeInfo> sources =
        balancerContext.nodes().stream()
            .filter(node -> balancerContext.takesReplica(node.id()))
            .toList();
    List<NodeInfo> targets =
        sources.stream().filter(node -> balancerContext.hasRoomToReceive(node.id())).toList();
    return balancerContext.serving().stream()
        .filter(shard -> balancerContext.state().reshardOf(shard.keyspace()).isEmpty())
        .filter(balancerContext::isAtRest)
        .filter(shard -> balancerContext.silentVoter(shard).isEmpty())
        .flatMap(shard -> improvements(balancerContext.layout(), shard, sources, targets).stream())
        .filter(candidate -> fits(balancerContext, candidate))
        .sorted(order(balancerContext))
        .filter(candidate -> balancerContext.hasCaughtUpMajority(candidate.shard()))
        .findFirst()
        .flatMap(candidate -> begin(balancerContext, candidate));
  }

  /**
   * Repairs go first. A node that is silent may need them soon, and a copy that has begun by then
   * would be in their way.
   */
  private static boolean awaitsRepair(BalancerContext cluster) {
    return cluster.state().moves().anyMatch(move -> move.course().cause() == OperationCause.REPAIR)
        || cluster.nodes().stream()
            .anyMatch(node -> !cluster.isDead(node.id()) && !cluster.seenOf(node.id()).reachable());
  }

  /** A machine that is not listed would count as a zone of its own. */
  private static boolean awaitsTopology(BalancerContext balancerContext) {
    Optional<NodeInfo> unlisted =
        balancerContext.nodes().stream()
            .filter(node -> balancerContext.takesReplica(node.id()))
            .filter(balancerContext.state().topology()::lacksMachineOf)
            .findFirst();
    unlisted.ifPresent(
        node ->
            balancerContext.addBlocked(
                "replicas are spread once the topology lists the machine of " + node.label()));
    return unlisted.isPresent();
  }

  /** This runs for each shard and pair of nodes in each plan, so it rules out early. */
  private static List<Candidate> improvements(
      PlannedLayout layout, ShardDescriptor shard, List<NodeInfo> sources, List<NodeInfo> targets) {
    List<Candidate> found = new ArrayList<>();
    Set<Long> nodes = layout.nodesOf(shard);
    for (NodeInfo from : sources) {
      if (!nodes.contains(from.id())) {
        continue;
      }
      int crowding = layout.domains().crowding(from.id(), nodes, from.id());
      for (NodeInfo to : targets) {
        int slope = layout.load(from.id()) - layout.load(to.id());
        if ((crowding > 0 || slope > 1) && !nodes.contains(to.id())) {
          int relief = crowding - layout.domains().crowding(to.id(), nodes, from.id());
          if (relief > 0 || (relief == 0 && slope > 1)) {
            found.add(new Candidate(shard, from, to, relief, slope));
          }
        }
      }
    }
    return found;
  }

  /** Zones are worth all the room of a node. Even counts are not, and nothing waits for them. */
  private static boolean fits(BalancerContext balancerContext, Candidate candidate) {
    long to = candidate.to().id();
    Optional<String> lack = PlacementTargets.lack(balancerContext, candidate.shard(), to);
    if (candidate.relief() == 0) {
      return lack.isEmpty() && balancerContext.room().hasAmpleRoom(to, candidate.shard());
    }
    lack.ifPresent(
        what ->
            balancerContext.addBlocked(
                "its replicas are to be in more zones, and %s: make room there, or add a node in that zone"
                    .formatted(what),
                candidate.shard()));
    return lack.isEmpty();
  }

  private static Comparator<Candidate> order(BalancerContext balancerContext) {
    return Comparator.comparingInt((Candidate candidate) -> -candidate.relief())
        .thenComparingInt(candidate -> -candidate.slope())
        .thenComparing(candidate -> wasMovedManually(balancerContext, candidate));
  }

  /** Whether an operator has moved the replica to where it is: others go first. */
  private static boolean wasMovedManually(BalancerContext balancerContext, Candidate candidate) {
    return balancerContext.state().finished().stream()
        .anyMatch(
            ended ->
                ended.operation() instanceof Operation.Move move
                    && move.course().cause() == OperationCause.ASKED
                    && move.shard() == candidate.shard().id()
                    && move.to() == candidate.from().id());
  }

  private static Optional<BalancerStep> begin(
      BalancerContext balancerContext, Candidate candidate) {
    String why =
        candidate.relief() > 0
            ? "its replicas are to be in as many zones as there are"
            : "%s has %d replicas more than %s"
                .formatted(candidate.from().label(), candidate.slope(), candidate.to().label());
    return PlacementTargets.move(
        balancerContext,
        candidate.shard(),
        candidate.from().id(),
        candidate.to().id(),
        OperationCause.BALANCE,
        why);
  }
}
