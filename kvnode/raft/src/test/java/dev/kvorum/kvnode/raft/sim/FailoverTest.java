package dev.kvorum.kvnode.raft.sim;

import static dev.kvorum.kvnode.raft.sim.RaftCluster.MILLI;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.raft.RaftOptions;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/**
 * How long a group of three can't commit after its leader is gone and the connections to it are
 * closed.
 */
class FailoverTest {

  private static final int SEEDS = 300;

  @Test
  void anotherLeaderCommitsWithin450MillisecondsOfAVanished() {
    long[] millis = new long[SEEDS];
    for (int seed = 0; seed < SEEDS; seed++) {
      millis[seed] = failover(seed) / MILLI;
    }
    Arrays.sort(millis);
    System.out.printf(
        "failover of three, in ms: median %d, p90 %d, p99 %d, longest %d%n",
        millis[SEEDS / 2], millis[SEEDS * 9 / 10], millis[SEEDS * 99 / 100], millis[SEEDS - 1]);
    assertTrue(millis[SEEDS * 99 / 100] <= 450, () -> "p99 " + millis[SEEDS * 99 / 100]);
  }

  private static long failover(int seed) {
    var cluster = RaftCluster.of(3, seed, RaftOptions.DEFAULT);
    RaftNode leader = cluster.awaitLeader();
    cluster.runFor(1_000 * MILLI + seed % 50 * MILLI);
    if (seed % 2 == 0) {
      leader.call(
          core -> core.propose(new byte[8])); // the two others may have logs of different length
    }
    cluster.runFor(seed % 7 * MILLI / 2);
    long commit = cluster.invariants.highestCommit();
    long vanished = cluster.now();
    leader.crash();
    for (RaftNode node : cluster.nodes.values()) {
      if (node != leader) {
        node.later(
            2 * MILLI,
            () -> node.call(core -> core.disconnected(leader.id))); // after the messages in flight
      }
    }
    boolean committed =
        cluster.runUntil(() -> cluster.invariants.highestCommit() > commit, 5_000 * MILLI);
    cluster.invariants.check(committed, "another leader commits");
    return cluster.now() - vanished;
  }
}
