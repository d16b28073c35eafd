package dev.kvorum.kvnode.sim.tests;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNode;
import org.junit.jupiter.api.Test;

class StartOnFullDiskTest {
  @Test
  void noDataReplicaRunsBeforeAllEnginesAreOpen() {
    try (var cluster =
        DirectedCluster.of(
            new Scenario.Shape(3, 2, 3, EngineKind.LEVELDB),
            DirectedCluster.ROOMY,
            DirectedCluster.WAL)) {
      cluster.raiseLevel();
      SimNode node = cluster.node(0);
      cluster.kill(node);
      node.engines()
          .withoutRoom()
          .add(cluster.shards().getLast().replicaOn(node.id()).orElseThrow());
      cluster.boot(node);
      cluster.pass(2_000);
      assertTrue(node.replica(ShardDescriptor.META).isPresent());
      assertTrue(node.replica(cluster.shard()).isEmpty());

      node.engines().withoutRoom().clear();
      cluster.until(
          "all replicas are open",
          () -> cluster.shards().stream().allMatch(shard -> node.replica(shard.id()).isPresent()));
      cluster.untilConverged();
    }
  }
}
