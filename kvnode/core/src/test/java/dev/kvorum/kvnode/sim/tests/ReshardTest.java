package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.ReshardScenario.check;
import static dev.kvorum.kvnode.sim.tests.ReshardScenario.of;
import static dev.kvorum.kvnode.sim.tests.ReshardScenario.reshard;
import static dev.kvorum.kvnode.sim.tests.ReshardScenario.settled;
import static dev.kvorum.kvnode.sim.tests.ReshardScenario.write;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.OperationPhase;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shards split and merge as the coordinator tells them. */
@Tag("gate")
class ReshardTest {

  @ParameterizedTest
  @EnumSource
  void upAndDownEveryKeyIsWhereItBelongsWithARisingVersion(EngineKind engine) {
    try (var cluster = of(engine)) {
      write(cluster, "first");
      reshard(cluster, 4);
      check(cluster, "first");
      write(cluster, "second");
      reshard(cluster, 1);
      check(cluster, "second");
      write(cluster, "third");
      reshard(cluster, 3);
      check(cluster, "third");
    }
  }

  @ParameterizedTest
  @EnumSource
  void allPowerLostInEachPhaseLosesNothing(EngineKind engine) {
    try (var cluster = of(engine)) {
      write(cluster, "first");
      cluster.reshard(3);
      outagesUntil(cluster, 3, OperationPhase.SPLITTING);
      check(cluster, "first");
      write(cluster, "second");
      cluster.reshard(1);
      outagesUntil(
          cluster,
          1,
          OperationPhase.MERGING,
          OperationPhase.FREEZING,
          OperationPhase.ABSORBING,
          OperationPhase.ADOPTING,
          OperationPhase.RETIRED);
      check(cluster, "second");
    }
  }

  /**
   * Otherwise the only replica is on a node that can't serve it yet, for as long as a large shard
   * takes to copy.
   */
  @Test
  void aShardOfOneReplicaIsServedWhileItMovesToASlowNode() {
    try (var cluster = of(new Scenario.Shape(3, 1, 1, EngineKind.MEMORY), DirectedCluster.TIGHT)) {
      write(cluster, "first");
      SimNode from = cluster.leader();
      SimNode to = cluster.others(from).getFirst();
      to.disk().faults().slowBackground(20 * SECOND);
      ShardDescriptor shard = cluster.shards().getFirst();
      cluster.beginMove(shard.id(), from, to);
      cluster.until(
          "the snapshot is there",
          () -> to.replica(shard.id()).filter(replica -> !replica.isEngineFree()).isPresent());
      long begun = cluster.now();
      for (int i = 0; i < 10; i++) {
        write(cluster, "second");
        cluster.pass(500);
      }
      assertTrue(cluster.now() - begun < 10 * SECOND, "it took " + (cluster.now() - begun));
      assertFalse(cluster.replica(to).isEngineFree(), "it still installs the snapshot");
      cluster.until("it has moved", () -> cluster.map().operations().isEmpty());
      check(cluster, "second");
    }
  }

  /**
   * Cuts the power of all nodes when an operation reaches each of these phases, and then again
   * after ever longer pauses.
   */
  private static void outagesUntil(DirectedCluster cluster, int shards, OperationPhase... phases) {
    for (OperationPhase phase : phases) {
      cluster.until(
          phase + " is under way",
          () -> cluster.map().operations().stream().anyMatch(each -> each.phase() == phase));
      outage(cluster);
    }
    for (int i = 0; i < 20; i++) {
      cluster.pass(20 + 30L * i);
      outage(cluster);
    }
    settled(cluster, shards);
    cluster.pass(5_000); // until leaders are where meta wants them
  }

  private static void outage(DirectedCluster cluster) {
    cluster.nodes().forEach(cluster::losePower);
    cluster.nodes().forEach(cluster::boot);
  }
}
