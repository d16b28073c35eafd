package dev.kvorum.kvnode.meta.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import org.junit.jupiter.api.Test;

class FullDiskLeadersTest {
  private static final NodeCapacity FULL = new NodeCapacity(1000, 10, 0, true, 1000, 100);

  private final BalancerFixture cluster = new BalancerFixture(3, 3, 6);

  @Test
  void aFullNodeIsAskedForAllItsLeadershipsAtOnceAndGetsNoneBack() {
    cluster.capacity = node -> node == 100 ? FULL : NodeCapacity.UNKNOWN;
    cluster.warmingUp.addAll(List.of(101L, 102L));
    for (long shard : List.of(ShardDescriptor.META, 1L, 4L)) {
      var transfer =
          assertInstanceOf(BalancerStep.TransferLeader.class, cluster.next().orElseThrow());
      assertEquals(shard, transfer.shard());
      cluster.transferring.add(shard);
      cluster.leaders.put(shard, transfer.toNode());
    }
    cluster.transferring.clear();
    cluster.warmingUp.clear();
    cluster.assertNoStep();
    assertEquals("its disk is full", cluster.plan().leaderEligibility().getFirst().objection());
  }

  @Test
  void leadersStayIfNoVoterHasRoom() {
    cluster.capacity = _ -> FULL;
    cluster.assertNoStep();
  }
}
