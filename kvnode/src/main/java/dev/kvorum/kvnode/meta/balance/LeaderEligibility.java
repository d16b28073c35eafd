package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.Placement;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Whether a node should lead, as {@code kv leaders} shows it.
 *
 * @param majorityMicros its round trip to a majority, the shortest of all its shards; 0 if unknown
 * @param objection why it should lead none of its shards; empty if it may lead one
 */
public record LeaderEligibility(long node, long majorityMicros, String objection) {

  static List<LeaderEligibility> ofAll(BalancerContext cluster) {
    Map<Long, LeaderEligibility> best = new TreeMap<>();
    for (ShardDescriptor shard : cluster.serving()) {
      if (!cluster.state().isLeaderless(shard)) {
        LeaderPreference preference = cluster.leaderPreference(shard);
        shard.voters().stream()
            .map(Placement::node)
            .filter(cluster::takesReplica)
            .map(
                node ->
                    new LeaderEligibility(
                        node,
                        preference.majorityMicros(node),
                        preference.objection(node).orElse("")))
            .forEach(
                eligibility ->
                    best.merge(eligibility.node(), eligibility, LeaderEligibility::better));
      }
    }
    return List.copyOf(best.values());
  }

  private LeaderEligibility better(LeaderEligibility other) {
    return new LeaderEligibility(
        node,
        Math.min(majorityMicros, other.majorityMicros),
        other.objection.isEmpty() ? "" : objection);
  }
}
