package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.PendingRead.Proof;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.ReadResult;
import dev.kvorum.kvnode.sim.world.SimNetwork;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Votes, leases and stale reads: tests for rules 4, 5 and 7 of {@code docs/internals/safety.md}. A
 * test that depends on a certain moment tries many.
 */
class VoteAndLeaseRulesTest {

  /**
   * Otherwise:
   *
   * <ol>
   *   <li>A follower acknowledges its leader, which thereby holds a lease.
   *   <li>The follower restarts, and has forgotten its leader.
   *   <li>It votes for a third node, which has long been cut off from the leader.
   *   <li>The third node becomes leader and accepts a write, and the old leader answers reads
   *       without it.
   * </ol>
   */
  @Test
  void rule4_aFollowerThatRestartsElectsNobodyInsideTheLeaseThatCountsOnIt() {
    for (int moment = 0; moment < 600; moment += 30) {
      try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
        SimNode leader = cluster.leader();
        SimNode follower = cluster.others(leader).getFirst();
        SimNode third = cluster.others(leader).getLast();
        cluster.pass(500);
        cluster.cut(leader, third);
        cluster.pass(700 + moment);
        RaftReplica holder = cluster.replica(leader);
        ReadResult.Lease lease = lease(cluster, leader).orElseThrow();
        cluster.kill(follower);
        cluster.cut(leader, follower);
        cluster.boot(follower);
        untilAnotherLeads(cluster, leader);
        assertTrue(!holder.isLeaseValid(lease), "elected inside a lease, at moment " + moment);
      }
    }
  }

  /** Otherwise a late answer to an old heartbeat begins a lease that no follower respects. */
  @Test
  void rule5_anAnswerThatComesLateBeginsNoNewLease() {
    for (int pause = 150; pause < 600; pause += 25) {
      try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
        SimNode leader = cluster.leader();
        SimNode follower = cluster.others(leader).getFirst();
        SimNode third = cluster.others(leader).getLast();
        cluster.pass(500);
        cluster.cut(leader, third);
        cluster.network().conditions(SimNetwork.Conditions.CALM.withDelay(45 * MILLI));
        cluster.pass(700);
        leader.pause(pause * MILLI); // the follower's answers wait with it
        cluster.pass(100);
        cluster.cut(leader, follower);
        cluster.network().conditions(SimNetwork.Conditions.CALM);
        cluster.until("the leader goes on", () -> !leader.paused());
        RaftReplica holder = cluster.replica(leader);
        Optional<ReadResult.Lease> lease = lease(cluster, leader);
        if (cluster.leading(cluster.shard()).equals(Optional.of(leader))) {
          untilAnotherLeads(cluster, leader);
        }
        assertTrue(
            lease.isEmpty() || !holder.isLeaseValid(lease.get()),
            "elected inside a lease, after a pause of " + pause);
      }
    }
  }

  /** Otherwise a follower that was paused reads an old heartbeat, and reports old data as new. */
  @Test
  void rule7_aPausedFollowerReportsTheAgeOfItsData() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.write(put("k", "old"));
      cluster.untilConverged();
      SimNode leader = cluster.leader();
      SimNode follower = cluster.others(leader).getFirst();
      cluster.replica(follower).probe();
      cluster.pass(1); // the request is on its way
      follower.pause(30_000 * MILLI); // and its answer will wait
      cluster.write(put("k", "new"));
      long changedAt = cluster.now();
      cluster.until("the follower goes on", () -> !follower.paused());
      int oldReads = 0;
      for (int i = 0; i < 2_000 && version(cluster, follower) == 1; i++) {
        long age = follower.clock().nanos() - cluster.replica(follower).freshAsOfNanos();
        boolean never = age > 1_000_000 * MILLI;
        assertTrue(
            never || follower.clock().trueNanosAtMost(age) >= cluster.now() - changedAt,
            "old content is not fresh: it says " + age / MILLI + " ms");
        oldReads++;
        cluster.step();
      }
      assertTrue(oldReads > 0, "it was read while it was old");
    }
  }

  private static long version(DirectedCluster cluster, SimNode node) {
    return ((Outcome.Found) cluster.readLocally(node, "k")).version();
  }

  /** The lease under which a node grants a read now, if it does. */
  private static Optional<ReadResult.Lease> lease(DirectedCluster cluster, SimNode node) {
    List<ReadResult> ends = cluster.offerRead(node, Proof.LEASE);
    for (int i = 0; i < 50 && ends.isEmpty(); i++) {
      cluster.step();
    }
    return ends.stream()
        .filter(ReadResult.Granted.class::isInstance)
        .map(ReadResult.Granted.class::cast)
        .findFirst()
        .flatMap(ReadResult.Granted::lease);
  }

  private static void untilAnotherLeads(DirectedCluster cluster, SimNode before) {
    cluster.until(
        "another leads",
        () -> cluster.leading(cluster.shard()).filter(leader -> leader != before).isPresent());
  }
}
