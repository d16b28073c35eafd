package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.raft.RaftStatus;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** Judges, on a shard's leader, whether the shard keeps a caught-up majority when a node stops. */
final class StopSafetyCheck {

  private StopSafetyCheck() {}

  /**
   * @param fresh the leader's status after a round of heartbeats that a majority has answered
   * @param committedBefore the commit index before the round, which the others must have reached
   * @param reachable the nodes that the leader's node has a connection to: others may be gone,
   *     whatever they had
   */
  static NodeControl.SafeToStop judge(
      RaftStatus fresh,
      long committedBefore,
      long stopping,
      ClusterMap map,
      Set<Long> reachable,
      long shard) {
    long caughtUp =
        fresh.members().voters().stream()
            .filter(voter -> !map.nodeOf(voter).equals(OptionalLong.of(stopping)))
            .filter(voter -> voter == fresh.leader() || isReachable(map.nodeOf(voter), reachable))
            .filter(voter -> !fresh.withoutState().contains(voter))
            .filter(voter -> fresh.isHeard(voter) && fresh.matchOf(voter) >= committedBefore)
            .count();
    if (caughtUp >= fresh.members().majority()) {
      return new NodeControl.SafeToStop(true, List.of());
    }
    return unsafe(
        shard,
        "only %d of its %d voters would be left, connected and caught up, and %d are needed"
            .formatted(caughtUp, fresh.members().voters().size(), fresh.members().majority()));
  }

  /** Whether a majority of a leaderless shard's replicas is connected without a node. */
  static NodeControl.SafeToStop judgeLeaderless(
      ShardDescriptor shard, long stopping, long self, Set<Long> reachable) {
    int spare =
        shard.spareVoters(node -> node != stopping && (node == self || reachable.contains(node)));
    return spare >= 0
        ? new NodeControl.SafeToStop(true, List.of())
        : unsafe(
            shard.id(),
            "only %d of its %d replicas would be left and connected, and %d are needed"
                .formatted(shard.majority() + spare, shard.voters().size(), shard.majority()));
  }

  private static boolean isReachable(OptionalLong node, Set<Long> reachable) {
    return node.isPresent() && reachable.contains(node.getAsLong());
  }

  static NodeControl.SafeToStop unsafe(long shard, String why) {
    return new NodeControl.SafeToStop(false, List.of("shard " + shard + ": " + why));
  }
}
