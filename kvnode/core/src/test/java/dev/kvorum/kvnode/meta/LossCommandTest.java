package dev.kvorum.kvnode.meta;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.KeyspaceCommand.ShardNodes;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LossCommandTest {
  private static final long AT = ScriptedCluster.AT;
  private static final String NAME = ClusterState.DEFAULT_KEYSPACE;

  /** Shards 1 and 2 are on nodes 1 to 3, and three more nodes are empty. */
  private final ScriptedCluster cluster =
      new ScriptedCluster(FormedCluster.of(2, 3, 1, 2, 3).withLevel(ReplayLevels.SURVIVORS - 1));

  LossCommandTest() {
    LongStream.of(4, 5, 6)
        .forEach(
            node ->
                cluster.does(
                    new NodeCommand.NodeJoined(node, (int) node, 1, "n" + node + ":1", "")));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # nodes 1 to 3,                step,    has a leader, lost,  copies
          sound sound silent,            none,    false,        false, 0
          sound silent silent,           none,    true,         true,  1
          silent silent silent,          none,    false,        true,  0
          sound stateless stateless,     none,    false,        false, 0
          silent stateless stateless,    none,    true,         true,  0
          sound log silent,              none,    false,        true,  2
          sound silent sound,            leave 3, true,         false, 0
          sound silent sound,            leave 3, false,        true,  2
          sound sound silent,            leave 3, false,        false, 0
          """)
  void aShardIsLostWithoutAMajorityOrWithoutAnyState(
      String nodes, String step, boolean hasLeader, boolean isLost, int copies) {
    if (!step.equals("none")) {
      cluster.does(new MemberCommand.Leave(1, 1, cluster.placeOn(1, 3).replica(), AT));
    }
    LongFunction<String> fate = node -> nodes.split(" ")[(int) node - 1];
    var evidence =
        new ShardLoss.Evidence(
            cluster.state,
            node -> !fate.apply(node).equals("silent"),
            node -> health(node, fate.apply(node)),
            _ -> hasLeader);
    assertEquals(
        isLost ? List.of(copies) : List.of(),
        evidence.of(keyspace()).shards().stream()
            .filter(lost -> lost.shard().id() == 1)
            .map(lost -> lost.copies().size())
            .toList());
  }

  /** After each step of a split, a move and a merge. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void aFenceEndsEachOperationAndLeavesAWholeKeyspace(int steps) {
    List.<Runnable>of(
            () ->
                cluster.does(
                    new OperationCommand.WantShards(NAME, 5, "", OperationImpact.NONE, AT)),
            () -> cluster.does(new RangeCommand.BeginSplit(1, 1, 1, 1000)),
            () -> cluster.reaches(1),
            () -> cluster.does(new RangeCommand.BeginMerge(1, 3, 1, 2, 1, "", AT)),
            () -> cluster.does(new RangeCommand.Absorb(2, 9, AT)),
            () -> cluster.reaches(3),
            () -> cluster.does(new RangeCommand.Retire(2, AT)),
            () -> cluster.does(new OperationCommand.Finish(2, OperationImpact.NONE, AT)),
            () ->
                cluster.does(new MemberCommand.BeginMove(1, 2, 1, 4, OperationCause.ASKED, "", AT)),
            () -> cluster.does(new MemberCommand.AddLearner(1, 2, 4, AT)))
        .subList(0, steps)
        .forEach(Runnable::run);
    List<HashRange> ranges = ranges();
    ShardLoss loss = lose();
    cluster.does(loss.fence(AT)).ignores(new NodeCommand.NodeRevived(1));
    assertEquals(List.of(1L, 2L), cluster.state.removedNodes().stream().sorted().toList());
    cluster
        .ignores(new LossCommand.Replace(0, List.of(1L), List.of(), AT))
        .does(new LossCommand.Replace(0, loss.ids(), List.of(), AT));
    for (long lost : loss.ids()) {
      cluster.does(new LossCommand.Found(lost, new ShardNodes(List.of(4L, 5L, 6L))));
      assertFalse(cluster.state.hasNeverServed(NAME), "its other shards go on");
      assertEquals(ranges, ranges());
      cluster.reaches(cluster.state.next().shard() - 1);
    }
    assertEquals(ranges, ranges());
    assertTrue(
        cluster
            .state
            .allShardsOf(NAME)
            .allMatch(
                shard ->
                    shard.phase() == ShardPhase.ACTIVE
                        && shard.settings().versionsAbove() == AT / 1000 << 20));
    assertTrue(cluster.state.operations().stream().allMatch(left -> left.doneIn(cluster.state)));
  }

  @Test
  void aLateFenceChangesNothing() {
    LossCommand.Fence fence = lose().fence(AT);
    cluster.does(new NodeCommand.NodeRevived(1)).ignores(fence);
    cluster
        .does(new NodeCommand.NodeDied(1, 0))
        .does(new MemberCommand.AddLearner(1, 1, 4, AT))
        .ignores(fence);
  }

  @Test
  void eachNodeMustBeReplacedOrGivenUp() {
    ShardLoss loss = lose();
    assertTrue(loss.refusalToFence(cluster.state, loss.ids(), List.of(1L)).isPresent());
    cluster.does(new NodeCommand.NodeJoined(7, NodeCommand.NodeJoined.NEXT_ORDINAL, 1, "b:1", ""));
    assertTrue(loss.refusalToFence(cluster.state, loss.ids(), List.of(1L)).isEmpty());
    assertTrue(loss.refusalToFence(cluster.state, List.of(1L), List.of(1L)).isPresent());
  }

  private ShardLoss lose() {
    cluster.does(new NodeCommand.NodeDied(1, 0)).does(new NodeCommand.NodeDied(2, 0));
    return new ShardLoss.Evidence(cluster.state, _ -> true, _ -> NodeHealth.SOUND, _ -> false)
        .of(keyspace());
  }

  private NodeHealth health(long node, String fate) {
    var damaged =
        new NodeHealth.DamagedReplica(
            cluster.placeOn(1, node).replica(),
            1,
            !fate.equals("stateless"),
            NodeHealth.Repair.AUTOMATIC,
            "a block");
    return new NodeHealth(
        0,
        NodeHealth.Disk.OK,
        0,
        0,
        List.of(),
        List.of(),
        List.of(damaged),
        fate.equals("log") ? "a segment" : "",
        List.of(),
        List.of());
  }

  private Keyspace keyspace() {
    return cluster.state.keyspace(NAME).orElseThrow();
  }

  private List<HashRange> ranges() {
    return cluster.state.shardsOf(NAME).stream().map(ShardDescriptor::range).toList();
  }
}
