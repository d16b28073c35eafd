package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MemberCommand;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.nodes.NodeState;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.EventQueue;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The cluster carries out what the coordinator plans: repair, drain, and spread of leaders. */
class CoordinatorTest {

  @ParameterizedTest
  @EnumSource
  void aDeadNodesReplicasAreMadeAnewElsewhereAndNothingIsLost(EngineKind engine) {
    try (var cluster = ofFive(engine)) {
      write(cluster, 40);
      SimNode dead = cluster.leader();
      cluster.kill(dead);
      cluster.until("nothing is left there", () -> !hasData(cluster.map(), dead));
      cluster.until("all is settled", () -> isSettled(cluster.map()));
      for (ShardDescriptor shard : cluster.map().shardsOf(ClusterState.DEFAULT_KEYSPACE)) {
        assertTrue(shard.voters().size() == 3 && shard.hasOnlyVoters(), shard.toString());
      }
      write(cluster, 10);
      cluster.untilConverged();
      assertTrue(cluster.readLocally(cluster.leader(), "k39") instanceof Outcome.Found);
    }
  }

  @Test
  void rule15_aDeadVoterStaysWhileItsSuccessorAwaitsTheSnapshotOfAShortLog() {
    var shape = new Scenario.Shape(4, 1, 3, EngineKind.MEMORY);
    try (var cluster = DirectedCluster.of(shape, DirectedCluster.ROOMY, DirectedCluster.WAL)) {
      cluster.registerStart(cluster.node(0));
      write(cluster, 10);
      SimNode dead = cluster.leader();
      cluster.kill(dead);
      SimNode leader = cluster.leader();
      SimNode spare = cluster.spareFor(cluster.shard());
      cluster.until("a successor", () -> spare.replica(cluster.shard()).isPresent());
      spare.disk().faults().slowBackground(20 * EventQueue.SECOND);
      cluster.pass(3_000);
      RaftStatus status = cluster.replica(leader).status();
      long successor = cluster.shards().getFirst().replicas().getLast().replica();
      assertTrue(status.isHeard(successor) && status.matchOf(successor) == 0, status::toString);
      assertEquals(3, status.members().voters().size());

      spare.disk().faults().slowBackground(0);
      cluster.until("nothing is left there", () -> !hasData(cluster.map(), dead));
    }
  }

  @Test
  void aDeadNodeThatIsHeardAgainTakesReplicasAgain() {
    try (var cluster = ofFive(EngineKind.MEMORY)) {
      SimNode dead = cluster.leader();
      cluster.kill(dead);
      cluster.until("it counts as dead", () -> state(cluster, dead) == NodeState.DEAD);
      cluster.boot(dead);
      cluster.until("it is a member", () -> state(cluster, dead) == NodeState.MEMBER);
      cluster.until("it has replicas", () -> hasData(cluster.map(), dead));
    }
  }

  @Test
  void aDrainedNodeIsEmptiedThoughMetaLosesItsLeaderMeanwhile() {
    try (var cluster = ofFive(EngineKind.MEMORY)) {
      write(cluster, 40);
      SimNode drained = cluster.others(cluster.leaderOf(ShardDescriptor.META)).getFirst();
      cluster.propose(new NodeCommand.NodeDrained(drained.id()));
      cluster.until("a move is under way", () -> !cluster.map().operations().isEmpty());
      SimNode coordinator = cluster.leaderOf(ShardDescriptor.META);
      cluster.losePower(coordinator);
      cluster.pass(200);
      cluster.boot(coordinator);
      cluster.until("it is empty", () -> cluster.map().isEmpty(drained.id()));
      cluster.until(
          "nothing is open there",
          () ->
              drained.replicas().stream()
                  .allMatch(replica -> replica.shard() == ShardDescriptor.META));
      cluster.untilConverged();
    }
  }

  @Test
  void aRemovalThatIsTakenBackTooLateDoesNotHoldItsShardUp() {
    try (var cluster = ofFive(EngineKind.MEMORY)) {
      write(cluster, 10);
      cluster.pass(3_000);
      RaftReplica leader = cluster.replica(cluster.leader());
      ShardDescriptor shard = cluster.shards().getFirst();
      long voter =
          shard.voters().stream()
              .map(Placement::replica)
              .filter(replica -> replica != leader.id())
              .findFirst()
              .orElseThrow();
      cluster.propose(new MemberCommand.Leave(shard.id(), shard.epoch(), voter, 0));
      cluster.until("it has left", () -> !leader.status().members().contains(voter));

      cluster.propose(new MemberCommand.Retract(shard.id(), shard.epoch() + 1, 0));

      assertEquals(new ShardChange.Promote(voter), cluster.shards().getFirst().change());
      cluster.until(
          "it has three voters again",
          () -> isSettled(cluster.map()) && cluster.shards().getFirst().voters().size() == 3);
    }
  }

  @Test
  void leadersAreSpreadOverTheNodes() {
    var shape = new Scenario.Shape(3, 5, 3, EngineKind.MEMORY);
    try (var cluster = DirectedCluster.of(shape, DirectedCluster.ROOMY, DirectedCluster.WAL)) {
      cluster.registerStart(cluster.node(0));
      SimNode one = cluster.node(1);
      cluster.until("one leads all", () -> leadsAll(cluster, one));
      cluster.until("none leads all", () -> isSpread(led(cluster)));
      cluster.pass(10_000);
      assertTrue(isSpread(led(cluster)), "and so it stays");
    }
  }

  @ParameterizedTest
  @EnumSource
  void rule17_withoutMetaUnchangedShardsGoOnAlsoAfterARestart(EngineKind engine) {
    try (var cluster = ofFive(engine)) {
      cluster.until("meta has its five replicas", () -> hasFiveOfMeta(cluster.map()));
      cluster.until("all is settled", () -> isSettled(cluster.map()));
      long owner = cluster.owner(SimClient.bytes("k"));
      ShardDescriptor shard = cluster.map().shard(owner).orElseThrow();
      List<SimNode> kept =
          cluster.nodes().stream().filter(node -> isOn(shard, node)).limit(2).toList();
      cluster.nodes().stream().filter(node -> !kept.contains(node)).forEach(cluster::kill);
      cluster.until("meta is led by nobody", () -> cluster.leading(ShardDescriptor.META).isEmpty());
      cluster.write(cluster.leaderOf(shard.id()), put("k", "before"));
      kept.forEach(cluster::kill);
      kept.forEach(cluster::boot);
      SimNode leader = cluster.leaderOf(shard.id());
      cluster.write(leader, put("k", "after"));
      assertTrue(cluster.leading(ShardDescriptor.META).isEmpty(), "nor is it now");
    }
  }

  private static boolean hasFiveOfMeta(ClusterState map) {
    return map.shard(ShardDescriptor.META).orElseThrow().voters().size() == 5;
  }

  private static boolean isOn(ShardDescriptor shard, SimNode node) {
    return shard.placeOn(node.id()).isPresent();
  }

  private static boolean isSpread(List<Long> led) {
    return led.stream().sorted().toList().equals(List.of(1L, 2L, 2L));
  }

  private static boolean leadsAll(DirectedCluster cluster, SimNode node) {
    for (RaftReplica mine : node.replicas()) {
      cluster
          .leading(mine.shard())
          .filter(leader -> leader != node)
          .flatMap(leader -> leader.replica(mine.shard()))
          .ifPresent(replica -> replica.transferLeadership(java.util.OptionalLong.of(mine.id())));
    }
    cluster.pass(20);
    return led(cluster).get(cluster.nodes().indexOf(node)) == cluster.shards().size();
  }

  /** How many shards of data each node leads; meta's leader has work of its own. */
  private static List<Long> led(DirectedCluster cluster) {
    return cluster.nodes().stream()
        .map(
            node ->
                node.replicas().stream()
                    .filter(replica -> replica.shard() != ShardDescriptor.META && replica.leads())
                    .count())
        .toList();
  }

  private static NodeState state(DirectedCluster cluster, SimNode node) {
    return cluster.map().node(node.id()).orElseThrow().state();
  }

  private static boolean hasData(ClusterState map, SimNode node) {
    return map.shardsOf(ClusterState.DEFAULT_KEYSPACE).stream()
        .anyMatch(shard -> isOn(shard, node));
  }

  private static boolean isSettled(ClusterState map) {
    return map.operations().isEmpty() && map.shards().stream().allMatch(ShardDescriptor::isSettled);
  }

  private static DirectedCluster ofFive(EngineKind engine) {
    var shape = new Scenario.Shape(5, 3, 3, engine);
    var cluster = DirectedCluster.of(shape, DirectedCluster.TIGHT, DirectedCluster.WAL);
    cluster.registerStart(cluster.node(0));
    return cluster;
  }

  private static void write(DirectedCluster cluster, int count) {
    for (int i = 0; i < count; i++) {
      Command put = put("k" + i, "v" + i);
      long shard = cluster.owner(put.key());
      cluster.write(cluster.leaderOf(shard), put);
    }
  }
}
