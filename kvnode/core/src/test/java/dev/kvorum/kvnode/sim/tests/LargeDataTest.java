package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules 14 and 15 of {@code docs/internals/safety.md} with snapshots that take many seconds. */
class LargeDataTest {

  private static final int KEYS = 100;
  private static final String VALUE = "-".repeat(500);

  /** A shard has more data than its log may have. */
  private static final ReplicaContext.Limits LIMITS =
      new ReplicaContext.Limits(1024, 4 << 10, 48 << 10, 1024, 256, 96 << 10, 64 << 10);

  private static final int CHUNKS = KEYS * VALUE.length() / LIMITS.chunkBytes();

  /** Otherwise the empty node gets a replica for balance, in the place of a sound one. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  @Tag("gate")
  void rule15_noSoundReplicaIsGivenUpForANodeThatHasLostItsDisk(int ordinal) {
    try (var cluster = filled(4)) {
      SimNode wiped = cluster.node(ordinal);
      List<Long> sound = cluster.others(wiped).stream().map(SimNode::id).toList();
      long lost = wiped.id();
      wiped.wipe();
      pretendSize(wiped);
      cluster.join(wiped);

      cluster.until(
          "the old node is gone",
          () -> {
            for (ShardDescriptor shard : cluster.shards()) {
              assertTrue(shard.votingNodes().containsAll(sound), shard::toString);
            }
            return cluster.map().removedNodes().contains(lost);
          });
      cluster.untilConverged();
    }
  }

  /** Otherwise a sound voter leaves for one that serves nothing for minutes. */
  @Test
  void rule15_aLearnerVotesOnlyWhenItHasRestoredItsSnapshot() {
    try (var cluster = filled(1)) {
      SimNode to = cluster.add();
      pretendSize(to);
      cluster.join(to);
      cluster.until("it is in", () -> to.state() == SimNode.State.UP);
      cluster.beginMove(cluster.shard(), cluster.others(cluster.leader()).getFirst(), to);
      cluster.until("it has all of a snapshot", () -> isInstalling(cluster, to));

      cluster.until("it votes", () -> cluster.shards().getFirst().votingNodes().contains(to.id()));

      assertFalse(isInstalling(cluster, to));
    }
  }

  /** At 100 percent the snapshot has arrived, and is being installed. */
  @ParameterizedTest
  @ValueSource(ints = {10, 50, 90, 100})
  void rule14_aChangeOfLeaderCostsNoTransfer(int percentSent) {
    try (var cluster = filled(1)) {
      SimNode sender = cluster.leader();
      SimNode behind = cluster.others(sender).getFirst();
      SimNode successor = cluster.others(sender).getLast();
      leaveBehind(cluster, behind);
      long installs = installs(cluster);
      long chunks = chunks(cluster);
      writeUntil(
          cluster,
          400,
          () ->
              percentSent < 100
                  ? chunks(cluster) - chunks > CHUNKS * percentSent / 100
                  : isInstalling(cluster, behind));

      cluster.transferLeadership(successor);
      writeUntil(cluster, 400, () -> hasCaughtUp(cluster, behind));

      assertEquals(installs + 1, installs(cluster));
      long sent = chunks(cluster) - chunks;
      assertTrue(sent < CHUNKS * 3 / 2, sent + " chunks");
    }
  }

  /** Otherwise the new leader never learns of the snapshot, and sends one of its own afterwards. */
  @Test
  void rule14_aNewReplicaNeedsOneSnapshotThoughItsLeaderChangesDuringTheInstallation() {
    try (var cluster = filled(1)) {
      SimNode to = cluster.add();
      pretendSize(to);
      cluster.join(to);
      cluster.until("it is in", () -> to.state() == SimNode.State.UP);
      List<SimNode> followers =
          cluster.others(cluster.leader()).stream().filter(node -> node != to).toList();
      cluster.beginMove(cluster.shard(), followers.getFirst(), to);
      cluster.until("it has all of a snapshot", () -> isInstalling(cluster, to));
      long chunks = chunks(cluster);

      cluster.transferLeadership(followers.getLast());
      cluster.until("it votes", () -> cluster.shards().getFirst().votingNodes().contains(to.id()));

      long sent = chunks(cluster) - chunks;
      assertTrue(sent < CHUNKS / 2, sent + " chunks");
    }
  }

  /** Otherwise the log is compacted past each snapshot before that is installed. */
  @Test
  void rule14_aShardUnderSteadyWritesCatchesUp() {
    try (var cluster = filled(1)) {
      SimNode behind = cluster.others(cluster.leader()).getFirst();
      leaveBehind(cluster, behind);
      long installs = installs(cluster);

      int writes = writeUntil(cluster, 90, () -> hasCaughtUp(cluster, behind));

      assertTrue(
          (long) writes * VALUE.length() > LIMITS.logBytesHard() * 3 / 4, writes + " writes");
      assertEquals(installs + 1, installs(cluster));
    }
  }

  private static DirectedCluster filled(int shards) {
    var shape = new Scenario.Shape(3, shards, 3, EngineKind.MEMORY);
    var cluster = DirectedCluster.of(shape, LIMITS, DirectedCluster.WAL);
    cluster.raiseLevel();
    cluster.nodes().forEach(node -> node.disk().faults().promptBackground());
    fill(cluster);
    cluster.nodes().forEach(LargeDataTest::pretendSize);
    return cluster;
  }

  private static void pretendSize(SimNode node) {
    node.disk().faults().pretendSize(MILLI / 20);
  }

  private static void fill(DirectedCluster cluster) {
    for (int i = 0; i < KEYS; i++) {
      Command put = put("k" + i, VALUE);
      cluster.write(cluster.leaderOf(cluster.owner(put.key())), put);
    }
  }

  private static void leaveBehind(DirectedCluster cluster, SimNode follower) {
    cluster.isolate(follower);
    long last = cluster.replica(follower).status().last();
    writeUntil(
        cluster,
        10,
        () ->
            cluster.others(follower).stream()
                .allMatch(other -> cluster.replica(other).status().base() > last + 1));
    cluster.rejoin(follower);
  }

  /** Returns the number of writes. */
  private static int writeUntil(DirectedCluster cluster, long pauseMillis, BooleanSupplier isOver) {
    int writes = 0;
    for (; !isOver.getAsBoolean(); writes++) {
      assertTrue(writes < 2 * KEYS, "it takes too long");
      cluster.write(put("k" + writes % KEYS, VALUE));
      long next = cluster.now() + pauseMillis * MILLI;
      cluster.until("the next write", () -> cluster.now() >= next || isOver.getAsBoolean());
    }
    return writes;
  }

  private static long installs(DirectedCluster cluster) {
    return cluster.totals().counted("snapshots installed");
  }

  private static long chunks(DirectedCluster cluster) {
    return cluster.totals().counted("snapshot chunks");
  }

  private static boolean isInstalling(DirectedCluster cluster, SimNode node) {
    return node.replica(cluster.shard()).filter(replica -> !replica.isEngineFree()).isPresent();
  }

  private static boolean hasCaughtUp(DirectedCluster cluster, SimNode node) {
    RaftReplica replica = cluster.replica(node);
    return replica.isEngineFree()
        && replica.status().applied() >= cluster.replica(cluster.leader()).status().commit();
  }
}
