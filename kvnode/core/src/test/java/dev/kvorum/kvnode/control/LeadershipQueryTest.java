package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.control.NodeReport.MemberReport;
import dev.kvorum.kvnode.control.NodeReport.ShardReport;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import dev.kvorum.kvnode.shard.route.TransferChoice.Leadership;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeadershipQueryTest {

  private final ShardDescriptor shard =
      ClusterMap.initialState(TestGroup.record(5, 5, 1)).shard(1).orElseThrow();

  @Test
  void theLatestLeaderCountsWithTheVotersThatItHearsAndThatAnswerAndStay() {
    Map<Long, MemberReport> members = new HashMap<>();
    shard
        .voters()
        .forEach(
            voter ->
                members.put(
                    voter.replica(), new MemberReport(voter.node() != 100, 1, voter.node())));
    Map<Long, NodeReport> reports =
        Map.of(
            100L, report(false, List.of(new ShardReport(1, 4, 1, members, 0, List.of()))),
            101L, report(false, List.of(new ShardReport(1, 5, 1, members, 0, List.of()))),
            102L, report(false, List.of(new ShardReport(0, 9, 1, members, 0, List.of()))),
            103L, report(true, List.of()));
    assertEquals(
        Optional.of(new Leadership(101, Map.of(101L, 101L, 102L, 102L))),
        LeadershipQuery.of(shard, reports));
    assertEquals(
        Optional.empty(), LeadershipQuery.of(shard, Map.of(100L, report(false, List.of()))));
  }

  private static NodeReport report(boolean stopping, List<ShardReport> led) {
    return new NodeReport(
        stopping,
        led,
        Map.of(),
        NodeReport.Traffic.NONE,
        List.of(),
        false,
        NodeCapacity.UNKNOWN,
        List.of(),
        List.of());
  }
}
