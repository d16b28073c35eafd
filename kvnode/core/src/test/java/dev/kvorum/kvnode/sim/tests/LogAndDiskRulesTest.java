package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.delete;
import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.RecoveredReplica;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.route.RouteTestAccess;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Faults of disks in whole clusters: tests for rules 8 to 13 of {@code docs/internals/safety.md}.
 */
class LogAndDiskRulesTest {

  private static final String FILLING = "-".repeat(100);

  /**
   * Otherwise the node forces again, that "succeeds", and acknowledged data is lost with the power.
   */
  @Test
  void rule8_aFailedForceEndsTheProcessAndAcknowledgesNothing() {
    try (var cluster = DirectedCluster.ofOne(EngineKind.MEMORY, DirectedCluster.ROOMY)) {
      SimNode node = cluster.leader();
      cluster.write(put("before", "v"));
      cluster.pass(100);
      node.disk().faults().failForceAfter(0);
      List<WriteResult> ends = cluster.offer(node, cluster.shard(), put("k", "v"));
      cluster.until("the process ends", () -> node.state() == SimNode.State.DOWN);
      assertEquals(List.of(), ends, "the write gets no answer");
      cluster.boot(node);
      cluster.untilConverged();
      assertInstanceOf(Outcome.Found.class, cluster.readLocally(node, "before"));
    }
  }

  /** Otherwise a node truncates its log at the damage, votes, and acknowledged entries are lost. */
  @Test
  void rule9_aTornTailIsCutAndADamagedMiddleIsRefused() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      SimNode follower = cluster.others(cluster.leader()).getFirst();
      for (int i = 0; i < 20; i++) {
        cluster.offer(cluster.leader(), cluster.shard(), put("k" + i, FILLING));
        cluster.pass(i % 3);
      }
      cluster.losePower(follower); // while it writes
      cluster.boot(follower);
      cluster.untilConverged();
      cluster.kill(follower);
      assertTrue(follower.logDamage.add(follower.disk(), new SplittableRandom(1), false));
      cluster.boot(follower);
      assertEquals(SimNode.State.REFUSED, follower.state());
      assertInstanceOf(Outcome.Replaced.class, cluster.write(put("k1", "the others go on")));
    }
  }

  /**
   * Otherwise an idle shard's vote and data are deleted with a segment that a busy shard has
   * filled.
   */
  @Test
  void rule10_anIdleShardOutlivesTheSegmentsThatItWasWrittenTo() {
    var shape = new Scenario.Shape(3, 2, 3, EngineKind.MEMORY);
    try (var cluster = DirectedCluster.of(shape, DirectedCluster.TIGHT, DirectedCluster.WAL)) {
      ShardDescriptor idle = cluster.shards().getFirst();
      ShardDescriptor busy = cluster.shards().getLast();
      String idleKey = keyOf(idle);
      cluster.write(cluster.leaderOf(idle.id()), put(idleKey, "v"));
      SimNode node = cluster.node(0);
      List<String> segments = node.disk().list("wal");
      String busyKey = keyOf(busy);
      for (int i = 0; i < 400; i++) {
        cluster.write(cluster.leaderOf(busy.id()), put(busyKey, FILLING));
      }
      List<String> kept = node.disk().list("wal").stream().filter(segments::contains).toList();
      assertTrue(kept.stream().noneMatch(name -> name.endsWith(".seg")), "dropped: " + kept);
      cluster.nodes().forEach(cluster::losePower);
      cluster.nodes().forEach(cluster::boot);
      cluster.untilConverged();
      assertInstanceOf(
          Outcome.Found.class,
          RouteTestAccess.find(
                  cluster.leaderOf(idle.id()).replica(idle.id()).orElseThrow(),
                  SimClient.bytes(idleKey))
              .orElseThrow());
    }
  }

  /** Otherwise it votes for a node without the write that it had acknowledged and lost. */
  @Test
  void rule12_aNodeThatLostPowerUnderRelaxedSyncNeverVotesAgain() {
    try (var cluster = relaxed()) {
      SimNode leader = cluster.leader();
      SimNode follower = cluster.others(leader).getFirst();
      SimNode third = cluster.others(leader).getLast();
      cluster.untilConverged();
      cluster.isolate(third);
      cluster.write(put("k", "v")); // by the leader and the follower
      cluster.losePower(follower);
      cluster.boot(follower);
      cluster.isolate(leader);
      cluster.mend(third, follower);
      cluster.pass(1_000);
      for (int i = 0; i < 500; i++) {
        cluster.pass(10);
        assertTrue(
            !cluster.replica(third).leads(), "elected by one that has lost what it promised");
      }
      assertEquals(SimNode.State.OUTSIDE, follower.state());
      assertEquals(Optional.empty(), follower.replica(cluster.shard()));
    }
  }

  /** The death of a process loses nothing: the machine still has what it wrote. */
  @Test
  void rule12_aNodeWhoseProcessDiedUnderRelaxedSyncGoesOn() {
    try (var cluster = relaxed()) {
      cluster.write(put("k", "v"));
      cluster.nodes().forEach(cluster::kill);
      cluster.nodes().forEach(cluster::boot);
      cluster.untilConverged();
      assertInstanceOf(Outcome.Found.class, cluster.readLocally(cluster.leader(), "k"));
    }
  }

  /** Otherwise it votes twice in a term, before and after a power failure. */
  @Test
  void rule12_aVoteIsOnTheDiskThoughDataIsNot() throws IOException {
    try (var cluster = relaxed()) {
      SimNode leader = cluster.leader();
      long leading = cluster.replica(leader).id();
      int votes = 0;
      for (SimNode follower : cluster.others(leader)) {
        long replica = cluster.replica(follower).id();
        cluster.losePower(follower);
        votes +=
            (int)
                Wal.open(follower.disk(), DirectedCluster.WAL).recovered().stream()
                    .filter(found -> found.replica() == replica)
                    .map(RecoveredReplica::hardState)
                    .filter(state -> state.votedFor() == leading)
                    .count();
      }
      assertTrue(votes > 0, "its voters have kept their votes");
    }
  }

  /** Otherwise the log is compacted past what the engine has on its disk. */
  @Test
  void rule13_anEngineAndItsLogTogetherHoldAllThatWasAcknowledged() {
    try (var cluster = DirectedCluster.ofOne(EngineKind.ROCKSDB, DirectedCluster.TIGHT)) {
      SimNode node = cluster.leader();
      for (int round = 0; round < 3; round++) {
        for (int i = 0; i < 150; i++) {
          cluster.write(put("k" + i % 30, "round " + round + FILLING));
        }
        cluster.until(
            "the log is compacted",
            () -> cluster.replica(node).status().base() > LogPosition.FOUNDING.index());
        cluster.losePower(node);
        cluster.boot(node);
        cluster.untilConverged();
        for (int i = 0; i < 30; i++) {
          var found = assertInstanceOf(Outcome.Found.class, cluster.readLocally(node, "k" + i));
          assertTrue(new String(found.value()).startsWith("round " + round));
        }
      }
    }
  }

  /**
   * Otherwise the log can't be compacted, and the node refuses all writes for ever, deletions too.
   */
  @Test
  void deletionsMakeRoomForTheSnapshotThatTheDiskWasTooShortFor() {
    // A 4096th of production's limits, as with 1.8 GiB of data on a volume of 3 GiB.
    var limits =
        new ReplicaContext.Limits(8192, 8 << 10, 128 << 10, 4096, 1024, 96 << 10, 64 << 20);
    var shape = new Scenario.Shape(1, 1, 1, EngineKind.MEMORY);
    try (var cluster = DirectedCluster.of(shape, limits, DirectedCluster.WAL)) {
      SimNode node = cluster.leader();
      node.disk().faults().limitCapacity(768 << 10);
      int keys = 0;
      for (int refused = 0; refused < 30; ) {
        if (isDone(cluster, node, put("k" + keys, "-".repeat(1000)))) {
          keys++;
          cluster.pass(8);
        } else {
          refused++;
          cluster.pass(500);
        }
      }
      for (int i = 0; i < keys; i++) {
        isDone(cluster, node, delete("k" + i));
        cluster.pass(50);
      }
      cluster.pass(20_000);
      assertTrue(isDone(cluster, node, put("new", "value")), "there is room again");
    }
  }

  /** Writes as a client would, and restarts a node that has stopped for lack of disk space. */
  private static boolean isDone(DirectedCluster cluster, SimNode node, Command command) {
    if (!node.runs()) {
      cluster.boot(node);
      cluster.pass(1_000);
    }
    if (node.replica(cluster.shard()).isEmpty()
        || command instanceof Command.Put && !node.hasRoom()) {
      return false;
    }
    List<WriteResult> ends = cluster.offer(node, cluster.shard(), command);
    for (int i = 0; i < 2_000 && ends.isEmpty(); i++) {
      cluster.step();
    }
    return !ends.isEmpty()
        && ends.getFirst() instanceof WriteResult.Ended(Outcome.OfWrite outcome)
        && !(outcome instanceof Outcome.Refusal)
        && !(outcome instanceof Outcome.Unknown);
  }

  private static DirectedCluster relaxed() {
    return DirectedCluster.of(
        new Scenario.Shape(3, 1, 3, EngineKind.MEMORY),
        DirectedCluster.ROOMY,
        DirectedCluster.wal(SyncPolicy.NEVER));
  }

  private static String keyOf(ShardDescriptor shard) {
    return IntStream.range(0, 1000)
        .mapToObj(i -> "k" + i)
        .filter(key -> shard.range().contains(PartitionKey.hash(SimClient.bytes(key))))
        .findFirst()
        .orElseThrow();
  }
}
