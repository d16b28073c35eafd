package dev.kvorum.kvnode.sim;

import static dev.kvorum.kvnode.sim.Commands.delete;
import static dev.kvorum.kvnode.sim.Commands.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.Command;
import dev.kvorum.kvnode.shard.machine.Consistency;
import dev.kvorum.kvnode.shard.machine.Outcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whole nodes on small volumes. The disks hold the log and the snapshots of memory engines. */
class DiskBudgetTest {
  private static final String VALUE = "-".repeat(1000);

  @ParameterizedTest
  @EnumSource
  void overwritesOfManyShardsNeverFillTheVolume(EngineKind engine) {
    try (var cluster = cluster(1, 8, engine)) {
      SimNode node = cluster.leader();
      node.disk().faults().limitCapacity(512 << 10);
      for (int i = 0; i < 700; i++) {
        write(cluster, node, put("k" + i % 30, VALUE));
      }
    }
  }

  @Test
  void putsWorkAgainAfterTheDeletions() {
    try (var cluster = cluster(1, 8, EngineKind.MEMORY)) {
      SimNode node = cluster.leader();
      node.disk().faults().limitCapacity(768 << 10);
      int keys = 0;
      while (!(cluster.write(node, put("k" + keys, VALUE)) instanceof Outcome.DiskFull)) {
        keys++;
        cluster.pass(40);
      }
      assertTrue(keys > 384, "half of the volume, not " + keys + " kB");
      for (int i = 0; i < keys; i++) {
        write(cluster, node, delete("k" + i));
      }
      cluster.until("the space is back", node::hasRoom);
      for (int i = 0; i < 300; i++) {
        write(cluster, node, put("new" + i, VALUE));
      }
    }
  }

  @Test
  void aFullFollowerForwardsAndCatchesUpByTheDeletionsThatItHasMissed() {
    try (var cluster = cluster(3, 1, EngineKind.MEMORY)) {
      SimNode leader = cluster.leader();
      SimNode full = cluster.others(leader).getFirst();
      full.disk().faults().limitCapacity(400 << 10);
      for (int i = 0; i < 500; i++) {
        write(cluster, full, put("k" + i, VALUE));
      }
      assertTrue(cluster.replica(full).waitsForRoom());
      assertEquals(List.of(), leader.disk().list("snapshots"), "none is written in vain");
      long begun = cluster.now();
      assertInstanceOf(
          Outcome.Found.class,
          cluster.ask(
              full,
              (store, deadline) ->
                  store.read(
                      ClusterState.DEFAULT_KEYSPACE,
                      SimClient.bytes("k499"),
                      Consistency.LINEARIZABLE,
                      deadline)));
      assertTrue(cluster.now() - begun < Duration.ofMillis(500).toNanos());
      for (int i = 1; i < 500; i++) {
        write(cluster, full, delete("k" + i));
      }
      cluster.untilConverged();
      cluster.until("it has room", full::hasRoom);
    }
  }

  @Test
  void fullDisksCommitDeletions() {
    try (var cluster = cluster(3, 1, EngineKind.MEMORY)) {
      SimNode leader = cluster.leader();
      for (int i = 0; i < 30; i++) {
        write(cluster, leader, put("k" + i, "v"));
      }
      cluster.nodes().forEach(DiskBudgetTest::takeAllSpace);
      cluster.pass(1_000);
      for (int i = 0; i < 30; i++) {
        write(cluster, leader, delete("k" + i));
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aLeaderThatLosesEvenItsReserveHandsOverAndCatchesUpLater(EngineKind engine) {
    try (var cluster = cluster(3, 1, engine)) {
      SimNode full = cluster.leader();
      for (int i = 0; i < 2; i++) {
        takeAllSpace(full);
        cluster.pass(500);
      }
      assertInstanceOf(Outcome.Busy.class, cluster.write(full, delete("k")));
      cluster.pass(500);
      for (int i = 0; i < 100; i++) {
        write(cluster, full, put("k" + i, VALUE));
      }
      full.disk().faults().limitCapacity(Long.MAX_VALUE);
      cluster.untilConverged();
      assertInstanceOf(Outcome.Found.class, cluster.readLocally(full, "k99"));
    }
  }

  private static DirectedCluster cluster(int nodes, int shards, EngineKind engine) {
    var cluster =
        DirectedCluster.of(
            new Scenario.Shape(nodes, shards, nodes, engine),
            DirectedCluster.ROOMY,
            DirectedCluster.WAL);
    cluster.pass(1_000);
    return cluster;
  }

  private static void takeAllSpace(SimNode node) {
    node.disk().faults().limitCapacity(node.disk().usedBytes());
  }

  private static void write(DirectedCluster cluster, SimNode at, Command command) {
    Outcome outcome = cluster.write(at, command);
    assertFalse(
        outcome instanceof Outcome.Refusal || outcome instanceof Outcome.Unknown,
        outcome::toString);
    cluster.pass(40);
  }
}
