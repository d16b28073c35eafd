package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.delete;
import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.DiskSpaceLimits;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whole nodes on small volumes. The disks hold the log and the snapshots of memory engines. */
class DiskBudgetTest {
  private static final String VALUE = "-".repeat(1000);

  @ParameterizedTest
  @EnumSource
  @Tag("gate")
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
  void lowSpaceReplacesASnapshotAfterDeletionsThatLeaveTheLogShort() {
    try (var cluster = cluster(1, 1, EngineKind.MEMORY)) {
      SimNode node = cluster.leader();
      for (int i = 0; i < 2; i++) {
        write(cluster, node, put("k" + i, VALUE));
      }
      cluster.replica(node).checkpoint();
      cluster.pass(1_000);
      keepSpaceLow(cluster, node);
      assertTrue(snapshotBytes(node) > 2_000, "is " + snapshotBytes(node));
      for (int i = 0; i < 2; i++) {
        write(cluster, node, delete("k" + i));
      }
      keepSpaceLow(cluster, node);
      assertTrue(snapshotBytes(node) < 1_000, snapshotBytes(node) + " bytes are held");
    }
  }

  @ParameterizedTest
  @EnumSource(names = "MEMORY", mode = EnumSource.Mode.EXCLUDE)
  void lowSpaceShrinksTheFilesOfAnEngineAfterTheDeletions(EngineKind kind) {
    try (var cluster = cluster(1, 1, kind)) {
      SimNode node = cluster.leader();
      var random = new SplittableRandom(1);
      byte[] noise = new byte[8_000];
      for (int i = 0; i < 40; i++) {
        random.nextBytes(noise);
        write(cluster, node, put("k" + i, Base64.getEncoder().encodeToString(noise)));
      }
      cluster.replica(node).machine().engine().compact(() -> false);
      long filledBytes = node.engines().fileBytes();
      for (int i = 0; i < 40; i++) {
        write(cluster, node, delete("k" + i));
      }
      keepSpaceLow(cluster, node);
      long bytes = node.engines().fileBytes();
      assertTrue(bytes < filledBytes / 2, bytes + " of " + filledBytes + " bytes are held");
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("gate")
  void aFullFollowerStaysUpAndCatchesUpWhenThereIsRoom(EngineKind engine) {
    try (var cluster = cluster(3, 1, engine)) {
      SimNode full = cluster.others(cluster.leader()).getFirst();
      for (int i = 0; i < 200; i++) {
        takeAllSpace(full);
        write(cluster, cluster.leader(), put("k" + i, VALUE));
      }
      assertTrue(full.runs(), "it is up");
      assertTrue(cluster.replica(full).waitsForRoom(), "it waits for room");
      full.disk().faults().limitCapacity(Long.MAX_VALUE);
      cluster.untilConverged();
      assertInstanceOf(Outcome.Found.class, cluster.readLocally(full, "k199"));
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
      assertNotSame(full, cluster.leader());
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

  /** For ten seconds, takes away what the node frees. */
  private static void keepSpaceLow(DirectedCluster cluster, SimNode node) {
    long lowBytes = DiskSpaceLimits.of(DirectedCluster.WAL).lowBytes();
    for (int i = 0; i < 100; i++) {
      node.disk().faults().limitCapacity(node.disk().usedBytes() + lowBytes - 1);
      cluster.pass(100);
    }
  }

  private static long snapshotBytes(SimNode node) {
    return node.disk().list("snapshots").stream()
        .mapToLong(name -> node.disk().bytes("snapshots/" + name).length)
        .sum();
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
