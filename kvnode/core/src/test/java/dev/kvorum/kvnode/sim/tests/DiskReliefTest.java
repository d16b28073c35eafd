package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.DiskSpaceLimits;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Whole nodes report their disks, and the balancer acts on that. */
class DiskReliefTest {

  @Test
  void aFullNodeStopsLeadingAndANewOneRelievesIt() {
    try (var cluster = cluster(3)) {
      SimNode full = cluster.leaderOf(ShardDescriptor.META);
      write(cluster);
      full.disk().faults().limitCapacity(full.disk().usedBytes());
      long begun = cluster.now();
      cluster.until(
          "it leads nothing", () -> full.replicas().stream().noneMatch(RaftReplica::leads));
      assertTrue(cluster.now() - begun < Duration.ofSeconds(5).toNanos());
      write(cluster);
      cluster.join(cluster.add());
      cluster.until("it has fewer replicas than its even share", () -> replicas(cluster, full) < 3);
    }
  }

  @Test
  void aNodeIsRelievedBeforeItRefusesWrites() {
    try (var cluster = cluster(4)) {
      SimNode tight = cluster.node(0);
      write(cluster);
      tight
          .disk()
          .faults()
          .limitCapacity(
              tight.disk().usedBytes() + DiskSpaceLimits.of(DirectedCluster.WAL).clearBytes());
      cluster.until(
          "a replica leaves",
          () -> cluster.map().moves().anyMatch(move -> move.from() == tight.id()));
      assertTrue(tight.hasRoom());
    }
  }

  private static DirectedCluster cluster(int nodes) {
    var cluster =
        DirectedCluster.of(
            new Scenario.Shape(nodes, 4, 3, EngineKind.MEMORY),
            DirectedCluster.ROOMY,
            DirectedCluster.WAL);
    cluster.raiseLevel();
    return cluster;
  }

  private static void write(DirectedCluster cluster) {
    for (int i = 0; i < 20; i++) {
      assertFalse(cluster.write(put("k" + i, "v")) instanceof Outcome.Refusal);
    }
  }

  private static long replicas(DirectedCluster cluster, SimNode node) {
    return cluster.map().shardsOf("default").stream()
        .filter(shard -> shard.placeOn(node.id()).isPresent())
        .count();
  }
}
