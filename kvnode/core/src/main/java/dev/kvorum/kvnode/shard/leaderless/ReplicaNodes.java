package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The nodes with the replicas of a leaderless shard, the nearest first.
 *
 * @param learners get all writes and count for nothing
 */
record ReplicaNodes(List<Long> voters, List<Long> learners) {

  /**
   * @param self comes first; the others begin at a different one for each hash, so that all get as
   *     many requests
   */
  static ReplicaNodes of(ShardDescriptor shard, long self, int hash) {
    List<Long> voters = new ArrayList<>(shard.replicas().size());
    List<Long> learners = new ArrayList<>();
    for (Placement place : shard.replicas()) {
      switch (place.standing()) {
        case VOTER -> voters.add(place.node());
        case LEARNER -> learners.add(place.node());
        case LEAVING -> {}
      }
    }
    boolean isHere = voters.remove(self);
    Collections.rotate(voters, hash);
    if (isHere) {
      voters.addFirst(self);
    }
    return new ReplicaNodes(voters, learners);
  }

  int majority() {
    return voters.size() / 2 + 1;
  }

  boolean isHere(long self) {
    return voters.getFirst() == self;
  }
}
