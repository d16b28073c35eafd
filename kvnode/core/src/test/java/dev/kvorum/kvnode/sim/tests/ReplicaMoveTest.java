package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replicas are added to a running node, and removed for good (safety rules 2 and 15). */
class ReplicaMoveTest {

  @ParameterizedTest
  @EnumSource
  void aReplicaMovesAndNothingIsLeftOfItWhereItWas(EngineKind engine) {
    try (var cluster = ofFour(engine)) {
      write(cluster, 40);
      move(
          cluster,
          cluster.others(cluster.leader()).stream()
              .filter(node -> hasReplica(cluster, node))
              .findFirst()
              .orElseThrow());
      write(cluster, 10);
      cluster.untilConverged();
    }
  }

  @Test
  void theLeaderMovesAndEveryWriteMeanwhileIsAnswered() {
    try (var cluster = ofFour(EngineKind.MEMORY)) {
      write(cluster, 40);
      SimNode from = cluster.leader();
      var replicaMove = new ReplicaMove(cluster, from, newHome(cluster));
      replicaMove.addLearner();
      replicaMove.promote();
      List<List<WriteResult>> ends = new ArrayList<>();
      RaftReplica left = cluster.replica(from);
      for (int i = 0; i < 20; i++) {
        ends.add(cluster.offer(from, cluster.shard(), put("k" + i, "during")));
      }
      replicaMove.remove();
      replicaMove.settle();
      cluster.until("it is gone", () -> from.hasDeleted(replicaMove.oldReplica()));
      assertFalse(left.leads());
      write(cluster, 10);
      cluster.untilConverged();
      assertEquals(0, left.queued());
      assertTrue(ends.stream().allMatch(each -> each.size() == 1), ends.toString());
    }
  }

  @Test
  void aRequestToARemovedReplicaIsSentElsewhere() {
    try (var cluster = ofFour(EngineKind.MEMORY)) {
      write(cluster, 4);
      SimNode from = cluster.leader();
      RaftReplica left = cluster.replica(from);
      var replicaMove = new ReplicaMove(cluster, from, newHome(cluster));
      replicaMove.run();
      replicaMove.settle();
      cluster.until("it is gone", () -> from.hasDeleted(replicaMove.oldReplica()));
      assertTrue(from.replica(cluster.shard()).isEmpty());
      List<WriteResult> ends = new ArrayList<>();
      long deadline = from.clock().nanos() + 1_000_000_000;
      assertTrue(left.offer(PendingWrite.of(put("k", "late"), deadline, ends::add)));
      assertTrue(ends.getFirst() instanceof WriteResult.NotLeader, ends.toString());
      assertEquals(0, left.doWork());
      assertFalse(left.wantsTicks());
    }
  }

  /**
   * Otherwise the node opens the removed replica again after a crash, or never deletes its files.
   */
  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "ROCKSDB"})
  @Tag("gate")
  void theEndOfAReplicaSurvivesAPowerCutAtAnyPoint(EngineKind engine) {
    for (int operation = 0; operation < 16; operation++) {
      try (var cluster = ofFour(engine)) {
        write(cluster, 40);
        SimNode from = cluster.leader();
        var replicaMove = new ReplicaMove(cluster, from, newHome(cluster));
        replicaMove.run();
        from.disk().faults().cutPowerAfter(operation);
        replicaMove.settle();
        cluster.pass(500);
        from.die(from.disk()::crash);
        cluster.boot(from);
        replicaMove.publishToAll();
        cluster.until("it is gone", () -> from.hasDeleted(replicaMove.oldReplica()));
        assertTrue(from.replica(cluster.shard()).isEmpty());
        cluster.kill(from);
        cluster.boot(from);
        cluster.pass(500);
        assertTrue(from.hasDeleted(replicaMove.oldReplica()), "it is not opened again");
        write(cluster, 3);
        cluster.untilConverged();
      }
    }
  }

  @Test
  void theBeginningOfAReplicaSurvivesAPowerCutAtAnyPoint() {
    for (int operation = 0; operation < 16; operation++) {
      try (var cluster = ofFour(EngineKind.MEMORY)) {
        write(cluster, 40);
        SimNode to = newHome(cluster);
        SimNode from = cluster.leader();
        to.disk().faults().cutPowerAfter(operation);
        var replicaMove = new ReplicaMove(cluster, from, to);
        replicaMove.publishLearner();
        cluster.pass(300);
        to.die(to.disk()::crash);
        cluster.boot(to);
        replicaMove.run();
        replicaMove.settle();
        cluster.until("it is gone", () -> from.hasDeleted(replicaMove.oldReplica()));
        write(cluster, 3);
        cluster.untilConverged();
      }
    }
  }

  private static void move(DirectedCluster cluster, SimNode from) {
    var replicaMove = new ReplicaMove(cluster, from, newHome(cluster));
    replicaMove.run();
    replicaMove.settle();
    cluster.until("it is gone", () -> from.hasDeleted(replicaMove.oldReplica()));
    assertTrue(from.replica(cluster.shard()).isEmpty());
    assertEquals(1, cluster.totals().counted("replicas gone"));
  }

  private static DirectedCluster ofFour(EngineKind engine) {
    return DirectedCluster.of(
        new Scenario.Shape(4, 1, 3, engine), DirectedCluster.TIGHT, DirectedCluster.WAL);
  }

  private static SimNode newHome(DirectedCluster cluster) {
    return cluster.nodes().stream()
        .filter(node -> !hasReplica(cluster, node))
        .findFirst()
        .orElseThrow();
  }

  private static boolean hasReplica(DirectedCluster cluster, SimNode node) {
    return node.replica(cluster.shard()).isPresent();
  }

  private static void write(DirectedCluster cluster, int many) {
    for (int i = 0; i < many; i++) {
      Outcome.OfWrite outcome = cluster.write(put("k" + i % 20, "-".repeat(100)));
      assertTrue(
          outcome instanceof Outcome.Created || outcome instanceof Outcome.Replaced,
          outcome.toString());
    }
  }
}
