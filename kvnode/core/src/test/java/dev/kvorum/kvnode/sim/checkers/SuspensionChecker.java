package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.sim.SimFailure;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that a node which another has refused sends nothing to any replica until a majority of
 * meta's voters has admitted it. One for each run of a node.
 */
public final class SuspensionChecker {

  private final long self;
  private final Set<Long> refusedBy = new HashSet<>();
  private final Set<Long> overruled = new HashSet<>();
  private final Set<Long> letInBy = new HashSet<>();

  public SuspensionChecker(long self) {
    this.self = self;
  }

  public void refused(long by) {
    if (refusedBy.isEmpty()) {
      letInBy.clear();
    }
    if (!overruled.contains(by)) {
      refusedBy.add(by);
    }
  }

  public void answered(long voter, boolean letIn, Optional<ClusterState> map) {
    if (letIn) {
      letInBy.add(voter);
    } else {
      letInBy.remove(voter);
      refusedBy.add(voter);
    }
    List<Long> voters =
        map.flatMap(state -> state.shard(ShardDescriptor.META))
            .map(ShardDescriptor::votingNodes)
            .orElse(List.of());
    long others = voters.stream().filter(node -> node != self).count();
    if (letInBy.size() >= Math.min(others, voters.size() / 2 + 1)) {
      overruled.addAll(refusedBy);
      refusedBy.clear();
    }
  }

  /** Checks a message that leaves the node. */
  public void check(Message message) {
    SimFailure.check(
        refusedBy.isEmpty(), "a refused node sends nothing until it is admitted", self, message);
  }
}
