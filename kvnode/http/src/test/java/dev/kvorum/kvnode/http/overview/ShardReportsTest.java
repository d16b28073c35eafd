package dev.kvorum.kvnode.http.overview;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.http.overview.OverviewNode.State;
import dev.kvorum.kvnode.http.overview.OverviewShard.Health;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ShardReportsTest {

  private final ReportedCluster cluster = new ReportedCluster();

  @Test
  void aDeposedLeaderThatDoesNotKnowItIsAFollower() {
    cluster.node(3).knows(2, 3, Map.of(2L, 0L, 3L, 0L));
    assertEquals(Optional.of(3L), leader());
    assertTrue(shard().replicas().stream().anyMatch(each -> each.node() == 1 && each.isLagging()));
    assertEquals(Health.AT_RISK, shard().health());
  }

  @Test
  void aSilentLeaderCountsOnlyWhileAFollowerHearsIt() {
    cluster.node(1).state = State.SILENT;
    cluster.node(2).silentMillis = Map.of(1L, 500L);
    assertEquals(Optional.of(1L), leader());
    cluster.node(3).silentMillis = Map.of(1L, 500L);
    assertEquals(Health.UNAVAILABLE, shard().health());
  }

  @Test
  void aLeaderThatHasSteppedDownIsBelievedAndNotItsFollowers() {
    cluster.node(1).knows(1, 0, Map.of());
    assertEquals(Optional.empty(), leader());
  }

  @Test
  void aDeadReplicaOfAQuiescentShardIsNoSpare() {
    cluster.node(3).state = State.SILENT;
    assertEquals(0, shard().spareVoters());
  }

  @Test
  void aLeaderThatHasJustWokenMakesNoFollowerLag() {
    cluster.node(1).knows(1, 1, Map.of(1L, 0L));
    assertEquals(1, shard().spareVoters());
    cluster.node(3).knows(1, 0, Map.of());
    assertEquals(0, shard().spareVoters());
  }

  @Test
  void aReplicaThatHasItsEntriesButDoesNotApplyThemLags() {
    cluster
        .node(3)
        .replicas
        .put(1L, new NodeOverview.Replica(1, 1, 20_000, 0, 100, Map.of(), 0, 0));
    assertEquals(
        List.of(3L),
        shard().replicas().stream()
            .filter(OverviewShard.Replica::isLagging)
            .map(OverviewShard.Replica::node)
            .toList());
  }

  @Test
  void aLeaderlessShardNeedsAMajorityAndNoLeader() {
    Map<Long, OverviewNode> nodes = new HashMap<>();
    List<Health> healths = new ArrayList<>();
    for (OverviewNode node : cluster.overview().nodes()) {
      nodes.put(node.id(), node);
      healths.add(new ShardReports(shard().descriptor(), true, nodes).merge().health());
    }
    assertEquals(List.of(Health.UNAVAILABLE, Health.AT_RISK, Health.OK), healths);
  }

  private Optional<Long> leader() {
    return shard().leader().map(OverviewShard.Leader::node);
  }

  private OverviewShard shard() {
    return cluster.overview().shards().getLast();
  }
}
