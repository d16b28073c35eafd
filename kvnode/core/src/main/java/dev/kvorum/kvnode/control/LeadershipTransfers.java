package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.balance.BalancerStep;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.shard.route.LocalShards;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Asks leaders to transfer their leadership. A transfer may fail, and is then asked for again. */
final class LeadershipTransfers {

  /** An election and a round of reports are over by then. */
  private static final long TIME_NANOS = Duration.ofSeconds(2).toNanos();

  private final long self;
  private final LocalShards local;
  private final Peers peers;
  private final Map<Long, Asked> asked = new HashMap<>();

  private record Asked(long toNode, long atNanos) {
    boolean isOver(Optional<ShardSeen> shard, long now) {
      return now - atNanos > TIME_NANOS
          || shard.filter(seen -> seen.leader() == toNode).isPresent();
    }
  }

  LeadershipTransfers(long self, LocalShards local, Peers peers) {
    this.self = self;
    this.local = local;
    this.peers = peers;
  }

  void forget() {
    asked.clear();
  }

  /** The shards whose leader was asked lately, and whose transfer has not been seen yet. */
  Set<Long> underWay(Map<Long, ShardSeen> seen, long now) {
    asked
        .entrySet()
        .removeIf(
            each -> each.getValue().isOver(Optional.ofNullable(seen.get(each.getKey())), now));
    return Set.copyOf(asked.keySet());
  }

  void ask(BalancerStep.TransferLeader step, ShardDescriptor shard, long leaderNode, long now) {
    OptionalLong target = shard.replicaOn(step.toNode());
    if (target.isEmpty()) {
      return;
    }
    asked.put(shard.id(), new Asked(step.toNode(), now));
    if (leaderNode == self) {
      local.replicaOfShard(shard.id()).ifPresent(replica -> replica.transferLeadership(target));
    } else {
      var request = new ClusterRequest.TransferLeadership(shard.id(), target.getAsLong());
      peers.request(leaderNode, request.encode(), _ -> {}); // the next reports show the outcome
    }
  }
}
