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

  private static final String KEPT =
      "; it leads for now, as the better nodes are warming up or have just lost a leadership";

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
                        preference
                            .objection(node)
                            .map(why -> isKept(cluster, shard, node) ? why + KEPT : why)
                            .orElse("")))
            .forEach(
                eligibility ->
                    best.merge(eligibility.node(), eligibility, LeaderEligibility::better));
      }
    }
    return List.copyOf(best.values());
  }

  /** Whether a node leads a shard, and no eligible node may take it over yet. */
  private static boolean isKept(BalancerContext cluster, ShardDescriptor shard, long node) {
    return cluster.seenOf(shard).filter(seen -> seen.leader() == node).isPresent()
        && shard.voters().stream()
            .map(Placement::node)
            .filter(cluster.leaderPreference(shard)::isEligible)
            .noneMatch(other -> cluster.mayTakeLeadership(other, node));
  }

  private LeaderEligibility better(LeaderEligibility other) {
    return new LeaderEligibility(
        node,
        Math.min(majorityMicros, other.majorityMicros),
        other.objection.isEmpty() || !objection.isEmpty() && other.objection.endsWith(KEPT)
            ? other.objection
            : objection);
  }
}
