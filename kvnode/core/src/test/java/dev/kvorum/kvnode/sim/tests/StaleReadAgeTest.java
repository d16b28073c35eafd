package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.world.SimNode;
import org.junit.jupiter.api.Test;

/** The age that a follower reports for its data, when its leader's answers take long. */
class StaleReadAgeTest {

  /** Otherwise the follower claims to have a write that was made while the answer travelled. */
  @Test
  void rule7_theAgeIncludesTheTimeThatTheAnswerTook() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.write(put("k", "old"));
      cluster.untilConverged();
      SimNode node = cluster.others(cluster.leader()).getFirst();
      RaftReplica follower = cluster.replica(node);
      long before = follower.freshAsOfNanos();
      cluster.network().arriveLate(node, 100 * MILLI);
      follower.probe();
      cluster.pass(50); // the leader has answered
      cluster.write(put("k", "new"));
      long acknowledgedAt = node.clock().nanos();

      cluster.until("the answer arrives", () -> follower.freshAsOfNanos() != before);

      var found = assertInstanceOf(Outcome.Found.class, cluster.readLocally(node, "k"));
      assertEquals(1, found.version(), "the follower has the old value");
      assertTrue(follower.freshAsOfNanos() < acknowledgedAt, "it admits that its value may be old");
    }
  }
}
