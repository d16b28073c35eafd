package dev.kvorum.kvnode.raft.sim;

import static dev.kvorum.kvnode.raft.sim.RaftCluster.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.raft.RaftOptions;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Quiescent groups, and the faults that may hit them (safety rule 6). */
class QuietGroupTest {

  private static final int SEEDS = 100;

  @Test
  void aGroupAtRestSaysNothingAndHoldsNoLease() {
    var cluster = quietGroup(1);
    var said = new AtomicLong();
    cluster.network.lost = _ -> said.incrementAndGet() < 0;
    cluster.runFor(60_000 * MILLI);
    assertEquals(0, said.get());
    assertFalse(cluster.awaitLeader().holdsLease());
  }

  @Test
  void aWriteAndAReadAtAnyMemberWakeIt() {
    var cluster = quietGroup(2);
    for (RaftNode node : cluster.nodes.values()) {
      long reads = cluster.invariants.readsAnswered();
      node.read();
      assertTrue(cluster.runUntil(() -> cluster.invariants.readsAnswered() > reads, 50 * MILLI));
      awaitQuiet(cluster);
    }
    long commit = cluster.invariants.highestCommit();
    cluster.awaitLeader().call(core -> core.propose(new byte[8]));
    assertTrue(cluster.runUntil(() -> cluster.invariants.highestCommit() > commit, 50 * MILLI));
    awaitQuiet(cluster);
    assertEquals(1, cluster.awaitLeader().status().term());
  }

  @Test
  void nobodyRestsWhileAMemberLags() {
    var cluster = quietGroup(3);
    RaftNode leader = cluster.awaitLeader();
    RaftNode away = cluster.node(leader.id % 3 + 1);
    away.crash();
    disconnect(leader, away);
    cluster.runFor(5_000 * MILLI);
    assertTrue(cluster.nodes.values().stream().noneMatch(RaftNode::isQuiescent));
    away.start();
    awaitQuiet(cluster);
    assertEquals(leader.status().last(), away.status().commit());
    assertEquals(1, leader.status().term(), "the returned replica caused no election");
  }

  @Test
  void aKilledLeaderIsReplacedAsSoonAsAnother() {
    long worst =
        failover(
            "killed while quiet",
            (cluster, leader) -> {
              leader.crash();
              others(cluster, leader)
                  .forEach(node -> node.later(2 * MILLI, () -> disconnect(node, leader)));
            });
    assertTrue(worst <= 600, () -> "worst " + worst);
  }

  @Test
  void aLeaderWhoseNodeFallsSilentIsReplaced() {
    long worst = failover("silent while quiet", (_, leader) -> leader.crash());
    assertTrue(worst <= 1_500, () -> "worst " + worst);
  }

  @Test
  void aLeaderWhoseNodeRestartsFastIsReplaced() {
    long worst =
        failover(
            "restarted while quiet",
            (_, leader) -> {
              leader.crash();
              leader.start(); // no other node has noticed a closed connection
            });
    assertTrue(worst <= 1_500, () -> "worst " + worst);
  }

  @Test
  void aLeaderThatIsCutOffIsReplacedAndAnswersNothing() {
    for (int seed = 0; seed < SEEDS; seed++) {
      var cluster = quietGroup(seed);
      RaftNode cutOff = cluster.awaitLeader();
      cluster.network.isolate(List.of(cutOff.id));
      boolean replaced =
          cluster.runUntil(
              () -> others(cluster, cutOff).stream().anyMatch(RaftNode::leads), 1_500 * MILLI);
      assertTrue(replaced, "seed " + seed);
      long reads = cluster.invariants.readsAnswered();
      cutOff.read();
      cluster.runFor(1_000 * MILLI);
      assertEquals(reads, cluster.invariants.readsAnswered());
      assertFalse(cutOff.holdsLease());
      cluster.network.heal();
      awaitQuiet(cluster);
    }
  }

  @Test
  void aPausedLeaderIsReplacedAndWakesWithoutALease() {
    for (int seed = 0; seed < SEEDS; seed++) {
      var cluster = quietGroup(seed);
      RaftNode paused = cluster.awaitLeader();
      paused.pauseFor(3_000 * MILLI);
      assertTrue(
          cluster.runUntil(
              () -> others(cluster, paused).stream().anyMatch(RaftNode::leads), 1_500 * MILLI));
      cluster.runFor(3_000 * MILLI);
      awaitQuiet(cluster);
    }
  }

  @Test
  void aFollowerCutOffFromAQuiescentLeaderDoesNotDeposeIt() {
    for (int seed = 0; seed < SEEDS; seed++) {
      var cluster = quietGroup(seed);
      RaftNode leader = cluster.awaitLeader();
      RaftNode lost = cluster.node((leader.id + seed % 2) % 3 + 1);
      cluster.network.cut(leader.id, lost.id);
      if (seed % 3 == 0) {
        disconnect(lost, leader);
      }
      cluster.runFor(3_000 * MILLI);
      assertTrue(leader.leads(), "seed " + seed);
      assertEquals(1, leader.status().term(), "seed " + seed);
      cluster.network.heal();
      awaitQuiet(cluster);
      assertEquals(1, leader.status().term(), "seed " + seed);
    }
  }

  /** Applies one fault to many groups and returns the longest time without a commit. */
  private static long failover(String name, BiConsumer<RaftCluster, RaftNode> trouble) {
    long[] millis = new long[SEEDS];
    for (int seed = 0; seed < SEEDS; seed++) {
      var cluster = quietGroup(seed);
      RaftNode leader = cluster.awaitLeader();
      cluster.runFor(seed * 37 % 1_000 * MILLI);
      long commit = cluster.invariants.highestCommit();
      long begun = cluster.now();
      trouble.accept(cluster, leader);
      boolean committed =
          cluster.runUntil(() -> cluster.invariants.highestCommit() > commit, 5_000 * MILLI);
      assertTrue(committed, "seed " + seed);
      millis[seed] = (cluster.now() - begun) / MILLI;
    }
    Arrays.sort(millis);
    System.out.printf(
        "%s, in ms: median %d, p90 %d, longest %d%n",
        name, millis[SEEDS / 2], millis[SEEDS * 9 / 10], millis[SEEDS - 1]);
    return millis[SEEDS - 1];
  }

  private static RaftCluster quietGroup(int seed) {
    var cluster = RaftCluster.of(3, seed, RaftOptions.DEFAULT);
    cluster.awaitLeader();
    awaitQuiet(cluster);
    return cluster;
  }

  private static void awaitQuiet(RaftCluster cluster) {
    boolean quiet =
        cluster.runUntil(
            () -> cluster.nodes.values().stream().allMatch(RaftNode::isQuiescent), 10_000 * MILLI);
    cluster.invariants.check(quiet, "the group goes to rest");
  }

  private static List<RaftNode> others(RaftCluster cluster, RaftNode but) {
    return cluster.nodes.values().stream().filter(node -> node != but).toList();
  }

  private static void disconnect(RaftNode node, RaftNode other) {
    node.call(core -> RaftFaults.disconnected(node, core, other.id));
  }
}
