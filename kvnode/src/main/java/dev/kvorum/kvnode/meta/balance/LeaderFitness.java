package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.Placement;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * How well a node is placed to lead, for people.
 *
 * @param majorityMicros its round trip to a majority, the shortest of all its shards; 0 if unknown
 * @param objection why it should lead none of its shards; empty if it may lead one
 */
public record LeaderFitness(long node, long majorityMicros, String objection) {

  static List<LeaderFitness> ofAll(BalancerContext cluster) {
    Map<Long, LeaderFitness> best = new TreeMap<>();
    for (ShardDescriptor shard : cluster.serving()) {
      if (!cluster.state().isLeaderless(shard)) {
        LeaderPreference preference = cluster.leaderPreference(shard);
        shard.voters().stream()
            .map(Placement::node)
            .filter(cluster::takesReplica)
            .map(
                node ->
                    new LeaderFitness(
                        node,
                        preference.majorityMicros(node),
                        preference.objection(node).orElse("")))
            .forEach(fitness -> best.merge(fitness.node(), fitness, LeaderFitness::better));
      }
    }
    return List.copyOf(best.values());
  }

  private LeaderFitness better(LeaderFitness other) {
    return new LeaderFitness(
        node,
        Math.min(majorityMicros, other.majorityMicros),
        other.objection.isEmpty() ? "" : objection);
  }
}
