package dev.kvorum.kvnode.meta.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.MemberCommand;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.OperationCommand;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.nodes.NodeHealth.Disk;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Meta and shard 1 are on the nodes 100, 101 and 102, and 100 leads both. */
class SickNodesTest {
  private static final long SHARD = 1;
  private BalancerFixture cluster = new BalancerFixture(3, 3, 1);

  @ParameterizedTest
  @EnumSource(names = {"SLOW", "HUNG"})
  void aNodeWithASickDiskLeadsNothingUntilItIsSound(Disk disk) {
    cluster.health.put(100L, health(disk, List.of(), ""));
    assertFalse(leadersAtRest().contains(100L));
    cluster.health.put(101L, cluster.health.remove(100L));
    cluster.health.put(102L, cluster.health.get(101L));
    assertEquals(Set.of(100L), leadersAtRest());
  }

  @Test
  void aNodeThatIsBeingEmptiedTakesOverIfNoOtherCan() {
    cluster = cluster.does(new NodeCommand.NodeDrained(101)).does(new NodeCommand.NodeDrained(102));
    cluster.health.put(100L, health(Disk.HUNG, List.of(), ""));

    assertFalse(leadersAtRest().contains(100L));
  }

  @Test
  void nothingMovesIfAllAreEquallySlow() {
    leadersAtRest();
    cluster
        .state
        .nodes()
        .forEach(node -> cluster.health.put(node.id(), health(Disk.SLOW, List.of(), "")));
    cluster.assertNoStep();
  }

  @Test
  void leadersMoveToTheNodeThatAllReachAlsoIfOneSideAloneComplains() {
    cluster.health.put(101L, health(Disk.OK, List.of(100L), ""));
    assertEquals(Set.of(102L), leadersAtRest());
  }

  @Test
  void aDamagedLogIsGivenUpOnlyWhileTheOthersAreACaughtUpMajority() {
    damageLog(102);
    cluster.behind.add(cluster.shard(SHARD).replicaOn(101).orElseThrow());
    assertFalse(givesUp());
    cluster.assertBlocked("may have the last copy");
    cluster.behind.clear();
    assertTrue(givesUp());
  }

  @Test
  void oneNodeAtATimeIsGivenUp() {
    cluster = new BalancerFixture(5, 5, 1);
    damageLog(103);
    damageLog(104);
    cluster.does(new NodeCommand.NodeGivenUp(103, 0));
    assertFalse(givesUp());
    assertEquals(cluster.state, new NodeCommand.NodeGivenUp(104, 0).next(cluster.state));
  }

  @Test
  void theDamageOfAnEarlierStartDoesNotCount() {
    damageLog(102);
    cluster.does(new NodeCommand.NodeBooted(102, 1, "h:1", ""));
    assertFalse(givesUp());
  }

  @Test
  void aReplacedReplicaKeepsItsVote() {
    ShardDescriptor before = cluster.shard(SHARD);
    leadersAtRest();
    cluster.does(
        new MemberCommand.BeginReplace(
            SHARD, before.epoch(), before.replicaOn(102).orElseThrow(), "asked", cluster.now));
    cluster.assertNoStep();
    long move = cluster.state.moveOf(SHARD).orElseThrow().id();
    cluster.health.put(
        102L,
        new NodeHealth(
            0, Disk.OK, 0, 0, List.of(), List.of(), List.of(), "", List.of(move), List.of()));
    cluster.next(OperationCommand.Rebuilt.class);
    assertEquals(before.replicas(), cluster.shard(SHARD).replicas());
    assertEquals(List.of(), cluster.state.operations());
  }

  @Test
  void aReplacementEndsWhenItsReplicaIsRemoved() {
    ShardDescriptor before = cluster.shard(SHARD);
    long replica = before.replicaOn(102).orElseThrow();
    leadersAtRest();
    cluster.does(
        new MemberCommand.BeginReplace(SHARD, before.epoch(), replica, "asked", cluster.now));
    cluster
        .does(new MemberCommand.Leave(SHARD, before.epoch(), replica, cluster.now))
        .reaches(SHARD);

    assertEquals("the replica was removed", cluster.next(OperationCommand.Abort.class).why());
  }

  private static NodeHealth health(Disk disk, List<Long> cutOffFrom, String logDamage) {
    return new NodeHealth(
        0, disk, 0, 0, List.of(), cutOffFrom, List.of(), logDamage, List.of(), List.of());
  }

  private void damageLog(long node) {
    cluster.health.put(node, health(Disk.OK, List.of(), "a bit"));
  }

  private boolean givesUp() {
    return DamagePlanner.next(
            new BalancerContext(cluster.state, cluster.observation(), BalancerFixture.RULES))
        .isPresent();
  }

  private Set<Long> leadersAtRest() {
    for (int steps = 0; cluster.next().isPresent(); steps++) {
      assertTrue(steps < 4, "leaders move back and forth");
      var step = assertInstanceOf(BalancerStep.TransferLeader.class, cluster.next().orElseThrow());
      cluster.leaders.put(step.shard(), step.toNode());
    }
    return Set.copyOf(cluster.leaders.values());
  }
}
