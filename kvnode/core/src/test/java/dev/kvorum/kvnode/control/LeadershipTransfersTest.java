package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.balance.BalancerStep;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.peer.PeerResponseHandler;
import dev.kvorum.kvnode.peer.PendingRequest;
import dev.kvorum.kvnode.peer.RequestOnlyPeers;
import dev.kvorum.kvnode.shard.route.LocalShards;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LeadershipTransfersTest {

  private static final long SHARD = 7;
  private static final long SECOND = 1_000_000_000;
  private static final Map<Long, ShardSeen> BEFORE = ledBy(2);
  private static final Map<Long, ShardSeen> AFTER = ledBy(3);

  private final List<Long> asked = new ArrayList<>();
  private final LeadershipTransfers leadershipTransfers =
      new LeadershipTransfers(1, new LocalShards(Clock.SYSTEM, () -> true), new Asked());

  @Test
  void oneThatWasAskedIsUnderWayUntilTheOtherIsSeenToLead() {
    assertEquals(Set.of(), leadershipTransfers.underWay(BEFORE, 0));
    ask();
    assertEquals(List.of(2L), asked, "the leader is asked");
    assertEquals(Set.of(SHARD), leadershipTransfers.underWay(BEFORE, 1));
    assertEquals(
        Set.of(SHARD), leadershipTransfers.underWay(Map.of(), 2), "while no leader is seen");
    assertEquals(Set.of(), leadershipTransfers.underWay(AFTER, 3));
    assertEquals(Set.of(), leadershipTransfers.underWay(BEFORE, 4), "and is over then");
  }

  @Test
  void oneThatComesToNothingIsOverAfterAWhile() {
    ask();
    assertEquals(Set.of(SHARD), leadershipTransfers.underWay(BEFORE, 2 * SECOND));
    assertEquals(Set.of(), leadershipTransfers.underWay(BEFORE, 2 * SECOND + 1));
  }

  private void ask() {
    var replicas =
        List.of(new Placement(20, 2, IntendedRole.VOTER), new Placement(30, 3, IntendedRole.VOTER));
    var shard =
        new ShardDescriptor(
            SHARD,
            "default",
            HashRange.ALL,
            1,
            replicas,
            ShardChange.NONE,
            ShardPhase.ACTIVE,
            ShardSettings.INITIAL,
            DeletionBounds.NONE,
            ShardComparison.NONE);
    leadershipTransfers.ask(new BalancerStep.TransferLeader(SHARD, 3, "for the test"), shard, 2, 0);
  }

  private static Map<Long, ShardSeen> ledBy(long node) {
    return Map.of(SHARD, new ShardSeen(node, 1, Map.of(), OptionalLong.empty()));
  }

  private final class Asked implements RequestOnlyPeers {

    @Override
    public PendingRequest request(long node, byte[] payload, PeerResponseHandler handler) {
      asked.add(node);
      return () -> {};
    }
  }
}
