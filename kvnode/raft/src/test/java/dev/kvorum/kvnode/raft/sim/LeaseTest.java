package dev.kvorum.kvnode.raft.sim;

import static dev.kvorum.kvnode.raft.sim.RaftCluster.MILLI;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.raft.RaftOptions;
import org.junit.jupiter.api.Test;

/**
 * No other replica leads while one holds a lease, with clocks that drift as far as the margin
 * allows (safety rules 4 and 5). {@link RaftInvariants#checkLeases} checks this after every event.
 */
class LeaseTest {

  private static final int SEEDS = 40;

  @Test
  void oneThatLostItsLeaderIsNotElectedWhileTheOtherStillAcknowledgesIt() {
    for (int seed = 0; seed < SEEDS; seed++) {
      var cluster = quietGroup(seed);
      RaftNode leader = cluster.awaitLeader();
      cluster.network.cut(leader.id, leader.id % 3 + 1);
      cluster.runFor(2_000 * MILLI);
      assertTrue(leader.holdsLease());
    }
  }

  @Test
  void aFollowerThatRestartsForgetsNoPromise() {
    for (int seed = 0; seed < SEEDS; seed++) {
      var cluster = quietGroup(seed);
      RaftNode leader = cluster.awaitLeader();
      RaftNode lost = cluster.node(leader.id % 3 + 1);
      RaftNode follower = cluster.node(lost.id % 3 + 1);
      cluster.network.cut(leader.id, lost.id);
      cluster.runFor(700 * MILLI); // the disconnected one repeats its pre-vote requests
      follower.crash();
      follower.start();
      cluster.network.cut(leader.id, follower.id);
      cluster.runFor(1_500 * MILLI);
      assertTrue(follower.leads() || lost.leads());
    }
  }

  @Test
  void aTransferEndsTheLeaseBeforeItsTargetCanLead() {
    for (int seed = 0; seed < SEEDS; seed++) {
      var cluster = quietGroup(seed);
      RaftNode leader = cluster.awaitLeader();
      RaftNode target = cluster.node(leader.id % 3 + 1);
      leader.call(core -> core.transferLeadership(target.id));
      assertTrue(cluster.runUntil(target::leads, 20 * MILLI));
      cluster.runFor(600 * MILLI);
      assertTrue(target.holdsLease());
    }
  }

  @Test
  void aPausedLeaderWakesWithoutALease() {
    for (int seed = 0; seed < SEEDS; seed++) {
      var cluster = quietGroup(seed);
      RaftNode paused = cluster.awaitLeader();
      paused.pauseFor(1_500 * MILLI);
      boolean replaced =
          cluster.runUntil(
              () -> cluster.nodes.values().stream().anyMatch(n -> n != paused && n.leads()),
              1_400 * MILLI);
      assertTrue(replaced);
      cluster.runFor(1_000 * MILLI);
    }
  }

  /** A group in which all logs are equal, so every replica could win an election. */
  private static RaftCluster quietGroup(int seed) {
    var cluster = RaftCluster.of(3, seed, RaftOptions.DEFAULT);
    cluster.awaitLeader();
    cluster.runFor(300 * MILLI);
    return cluster;
  }
}
