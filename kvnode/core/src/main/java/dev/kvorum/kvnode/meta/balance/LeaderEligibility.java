package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
    Set<Long> kept = new HashSet<>();
    for (ShardDescriptor shard : cluster.serving()) {
      if (cluster.state().isLeaderless(shard)) {
        continue;
      }
      LeaderPreference preference = cluster.leaderPreference(shard);
      for (Placement voter : shard.voters()) {
        long node = voter.node();
        if (cluster.takesReplica(node)) {
          String objection = preference.objection(node).orElse("");
          var eligibility = new LeaderEligibility(node, preference.majorityMicros(node), objection);
          best.merge(node, eligibility, LeaderEligibility::better);
          if (isKept(cluster, shard, node)) {
            kept.add(node);
          }
        }
      }
    }
    return best.values().stream()
        .map(eligibility -> kept.contains(eligibility.node) ? eligibility.asKept() : eligibility)
        .toList();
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
        other.objection.isEmpty() ? "" : objection);
  }

  private LeaderEligibility asKept() {
    return objection.isEmpty()
        ? this
        : new LeaderEligibility(node, majorityMicros, objection + KEPT);
  }
}
