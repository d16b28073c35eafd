package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.DiskImage;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Which nodes may take part in a cluster: tests for rules 1 and 3 of {@code
 * docs/internals/safety.md}.
 */
class IdentityRulesTest {

  /** Otherwise two empty nodes elect a leader as a majority, and every write is lost. */
  @Test
  void rule1_twoOfThreeThatComeBackEmptyElectNobody() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.write(put("k", "v"));
      cluster.untilConverged();
      SimNode kept = cluster.node(0);
      for (SimNode wiped : cluster.others(kept)) {
        wiped.wipe();
      }
      cluster.others(kept).forEach(cluster::boot);
      cluster.pass(1_000); // a leader that was left alone has stepped down by now
      for (int i = 0; i < 1_000; i++) {
        cluster.pass(10);
        assertEquals(Optional.empty(), cluster.leading(cluster.shard()), "nobody leads");
      }
      for (SimNode wiped : cluster.others(kept)) {
        assertEquals(SimNode.State.OUTSIDE, wiped.state());
      }
      assertInstanceOf(Outcome.Found.class, cluster.readLocally(kept, "k"));
    }
  }

  /**
   * Otherwise:
   *
   * <ol>
   *   <li>A node's volume is copied, and the node goes on, restarts, and acknowledges a write.
   *   <li>The copy is put in its place.
   *   <li>The copy lacks the write, and votes for a node that never had it.
   * </ol>
   */
  @Test
  void rule3_anOldCopyOfADiskElectsNobodyHoweverOftenItIsStarted() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      SimNode node = cluster.others(cluster.leader()).getFirst();
      DiskImage copy = node.image();
      for (int i = 0; i < 3; i++) {
        cluster.kill(node);
        cluster.boot(node);
        cluster.untilConverged();
      }
      SimNode leader = cluster.leader();
      if (leader == node) {
        leader = cluster.others(node).getFirst();
        cluster.transferLeadership(leader);
      }
      SimNode third = third(cluster, leader, node);
      cluster.isolate(third);
      cluster.write(put("k", "v")); // by the leader and the node
      cluster.kill(node);
      node.restore(copy);
      cluster.isolate(leader);
      cluster.mend(third, node);
      for (int start = 0; start < 6; start++) {
        cluster.boot(node);
        cluster.pass(2_000);
        assertTrue(!cluster.replica(third).leads(), "elected by an old copy, at start " + start);
        cluster.kill(node);
      }
      cluster.boot(node);
      assertEquals(SimNode.State.OUTSIDE, node.state());
      assertEquals(1, cluster.totals().counted("old disks refused"));
    }
  }

  /** Otherwise the nodes that have seen the later boots forget them when they restart, too. */
  @Test
  void rule3_metaKeepsBootsThoughTheNodesThatSawThemRestart() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      SimNode node = cluster.others(cluster.leader()).getFirst();
      DiskImage copy = node.image();
      for (int i = 0; i < 3; i++) {
        cluster.kill(node);
        cluster.boot(node);
      }
      cluster.registerStart(node);
      cluster.nodes().forEach(cluster::kill);
      node.restore(copy);
      cluster.nodes().forEach(cluster::boot);
      cluster.until("it is refused", () -> cluster.totals().counted("old disks refused") == 1);
      cluster.kill(node);
      cluster.boot(node);
      assertEquals(SimNode.State.OUTSIDE, node.state());
      cluster.write(put("k", "the others go on"));
    }
  }

  /**
   * Otherwise:
   *
   * <ol>
   *   <li>A write is acknowledged by its leader and a node that then loses its disk.
   *   <li>An old copy takes its place, and the third node has started anew since it saw that one.
   *   <li>The leader refuses the copy, and is cut off.
   *   <li>The other two are a majority, and neither has the write.
   * </ol>
   */
  @Test
  void rule3_anOldCopyThatOneNodeRefusesDoesNotVoteWithAForgetfulOne() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      SimNode leader = cluster.leader();
      SimNode node = cluster.others(leader).getFirst();
      SimNode forgetful = third(cluster, leader, node);
      DiskImage copy = node.image();
      for (int i = 0; i < 3; i++) {
        cluster.kill(node);
        cluster.boot(node);
        cluster.untilConverged();
      }
      cluster.transferLeadership(leader);
      cluster.isolate(forgetful);
      cluster.write(put("k", "v")); // by the leader and the node
      cluster.kill(node);
      cluster.kill(forgetful);
      node.restore(copy);
      cluster.boot(forgetful);
      cluster.mend(forgetful, node);
      cluster.boot(node);
      cluster.until("it is refused", node::isSuspended);
      cluster.isolate(leader);
      for (int i = 0; i < 1_000; i++) {
        cluster.pass(10);
        assertTrue(!cluster.replica(forgetful).leads(), "elected by an old copy");
      }
      cluster.rejoin(leader);
      cluster.mend(forgetful, leader);
      cluster.pass(1_000);
      assertTrue(node.isSuspended(), "one lets it in, and one doesn't");
      assertInstanceOf(Outcome.Found.class, cluster.readLocally(cluster.leader(), "k"));
    }
  }

  @Test
  void rule3_anOldCopyThatAMajorityRefusesIsGivenUp() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      SimNode node = cluster.others(cluster.leader()).getFirst();
      DiskImage copy = node.image();
      for (int i = 0; i < 3; i++) {
        cluster.kill(node);
        cluster.boot(node);
        cluster.untilConverged();
      }
      cluster.kill(node);
      node.restore(copy);
      cluster.boot(node);
      cluster.until("it is given up", () -> cluster.totals().counted("old disks given up") == 1);
      cluster.until("it ends", () -> !node.runs());
      cluster.boot(node);
      cluster.pass(5_000);
      assertEquals(SimNode.State.OUTSIDE, node.state());
      assertTrue(!node.isSuspended(), "it asks nobody any more");
    }
  }

  /** Otherwise an impostor at one address ends all other nodes for good. */
  @ParameterizedTest
  @EnumSource(names = {"OLD_BOOT", "REMOVED"})
  void rule3_aStrangerAtTheAddressOfOneNodeEndsNobody(PeerRefusal.Reason reason) {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.write(put("k", "v"));
      cluster.untilConverged();
      SimNode victim = cluster.node(0);
      cluster.network().impersonate(victim, new PeerRefusal(reason, "you are gone"));
      cluster.until(
          "both others say nothing more",
          () -> cluster.others(victim).stream().allMatch(SimNode::isSuspended));
      cluster.pass(5_000);
      cluster.kill(cluster.node(1));
      cluster.boot(cluster.node(1));
      cluster.pass(1_000);
      assertTrue(cluster.node(1).isSuspended(), "its disk has kept it");
      cluster.network().unmask(victim);
      cluster.until("all go on", () -> cluster.nodes().stream().noneMatch(SimNode::isSuspended));
      cluster.write(put("l", "w"));
      cluster.untilConverged();
      assertInstanceOf(Outcome.Found.class, cluster.readLocally(cluster.leader(), "k"));
    }
  }

  /**
   * Otherwise, as meta has only one voter among two nodes, a single refusal counts as a majority.
   */
  @ParameterizedTest
  @EnumSource(names = {"OLD_BOOT", "REMOVED"})
  void rule3_aStrangerAtTheAddressOfOneOfTwoEndsNobody(PeerRefusal.Reason reason) {
    var shape = new Scenario.Shape(2, 1, 1, EngineKind.MEMORY);
    try (var cluster = DirectedCluster.of(shape, DirectedCluster.ROOMY, DirectedCluster.WAL)) {
      cluster.write(put("k", "v"));
      for (SimNode victim : cluster.nodes()) {
        SimNode other = cluster.others(victim).getFirst();
        cluster.network().impersonate(victim, new PeerRefusal(reason, "you are gone"));
        cluster.until("the other says nothing more", other::isSuspended);
        cluster.pass(5_000);
        assertTrue(other.isSuspended());
        cluster.network().unmask(victim);
        cluster.until("it goes on", () -> !other.isSuspended());
      }
      cluster.write(put("l", "w"));
      cluster.untilConverged();
    }
  }

  /**
   * Otherwise:
   *
   * <ol>
   *   <li>A cluster of three becomes one of one while a node is down, and three again.
   *   <li>The node that was down asks the two voters that it knows, but one of them is gone for
   *       good.
   *   <li>It waits for ever.
   * </ol>
   */
  @Test
  void rule3_aNodeThatWasDownWhenItWasRemovedEndsThoughAVoterThatItKnewHasLeft() {
    try (var cluster = ofThreeWithOneCopy()) {
      SimNode stays = cluster.leader();
      SimNode leaves = cluster.others(stays).getFirst();
      SimNode down = third(cluster, stays, leaves);
      cluster.kill(down);
      remove(cluster, down);
      remove(cluster, leaves);
      cluster.until("it is told, and ends", () -> !leaves.runs());
      leaves.wipe();
      cluster.join(leaves);
      cluster.until("it is in anew", () -> leaves.state() == SimNode.State.UP);
      cluster.boot(down);
      cluster.until(
          "both have ended", () -> cluster.totals().counted("removed nodes that ended") == 2);
    }
  }

  /** Otherwise the node waits for ever for a voter that is gone. */
  @Test
  void rule3_theSuccessorOfAVoterAdmitsASuspendedNode() {
    try (var cluster = ofThreeWithOneCopy()) {
      SimNode stays = cluster.leader();
      SimNode leaves = cluster.others(stays).getFirst();
      SimNode suspended = third(cluster, stays, leaves);
      killSuspended(cluster, suspended);
      SimNode fourth = cluster.add(); // takes its place in meta, so that another can go
      cluster.join(fourth);
      cluster.until("it votes", () -> votes(cluster, fourth) && !votes(cluster, suspended));
      remove(cluster, leaves);
      cluster.until("it is told, and ends", () -> !leaves.runs());
      leaves.wipe();
      cluster.join(leaves);
      cluster.until("it is in anew", () -> leaves.state() == SimNode.State.UP);
      cluster.boot(suspended);
      assertTrue(suspended.isSuspended());
      cluster.until("it goes on", () -> !suspended.isSuspended());
    }
  }

  /** Three nodes that can be drained, as each shard has one replica. */
  private static DirectedCluster ofThreeWithOneCopy() {
    var shape = new Scenario.Shape(3, 1, 1, EngineKind.MEMORY);
    var cluster = DirectedCluster.of(shape, DirectedCluster.ROOMY, DirectedCluster.WAL);
    cluster.registerStart(cluster.node(0));
    return cluster;
  }

  /** Kills a node that another has refused, and that no third could admit again. */
  private static void killSuspended(DirectedCluster cluster, SimNode node) {
    cluster.isolate(node);
    SimNode other = cluster.others(node).getFirst();
    node.peerPort().refusedAt(other, new PeerRefusal(PeerRefusal.Reason.OLD_BOOT, "a copy"));
    cluster.until(
        "its disk knows that it is suspended",
        () -> node.disk().list("").stream().anyMatch(name -> name.startsWith("suspended-")));
    cluster.kill(node);
    cluster.rejoin(node);
  }

  private static boolean votes(DirectedCluster cluster, SimNode node) {
    return cluster
        .map()
        .shard(ShardDescriptor.META)
        .orElseThrow()
        .votingNodes()
        .contains(node.id());
  }

  private static void remove(DirectedCluster cluster, SimNode node) {
    cluster.propose(new NodeCommand.NodeDrained(node.id()));
    cluster.until("it is empty", () -> cluster.map().isEmpty(node.id()));
    cluster.until(
        "it knows that, if it runs",
        () -> node.map().filter(map -> !map.isEmpty(node.id())).isEmpty());
    cluster.propose(new NodeCommand.NodeRemoved(node.id()));
    cluster.until("it has left", () -> cluster.map().removedNodes().contains(node.id()));
  }

  /** Otherwise the node is refused as an old copy from then on. */
  @Test
  void rule3_aStrangerThatShowsAHugeBootLocksNobodyOut() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      SimNode node = cluster.others(cluster.leader()).getFirst();
      cluster.others(node).forEach(other -> other.peerPort().receiveForgedHello(node));
      cluster.kill(node);
      cluster.boot(node);
      cluster.write(put("k", "v"));
      cluster.untilConverged();
      assertEquals(SimNode.State.UP, node.state());
      assertEquals(0, cluster.totals().counted("old disks refused"));
    }
  }

  private static SimNode third(DirectedCluster cluster, SimNode one, SimNode other) {
    return cluster.others(one).stream().filter(node -> node != other).findFirst().orElseThrow();
  }

  /** Record and disks are still there, so the nodes don't form the cluster again. */
  @Test
  void rule1_aRecordThatIsThereAgainBeginsNoClusterAnew() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.write(put("k", "v"));
      cluster.nodes().forEach(cluster::losePower);
      cluster.nodes().forEach(cluster::boot);
      cluster.untilConverged();
      assertInstanceOf(Outcome.Found.class, cluster.readLocally(cluster.leader(), "k"));
    }
  }

  /**
   * Otherwise its disk has a newer map and an empty log: it takes its replicas for new ones, and
   * waits for a snapshot.
   */
  @Test
  void rule1_aFounderWhoseLogStallsAtFirstIsOneAfterALossOfPower() {
    var shape = new Scenario.Shape(3, 3, 1, EngineKind.MEMORY);
    try (var cluster = DirectedCluster.of(shape, DirectedCluster.ROOMY, DirectedCluster.WAL)) {
      SimNode stalled = cluster.node(2);
      cluster.losePower(stalled); // before it has done anything
      stalled.disk().faults().slowLog(60 * SECOND);
      cluster.boot(stalled);
      cluster.registerStart(cluster.node(0));
      cluster.until(
          "it hears what became of the cluster",
          () -> stalled.map().orElseThrow().version() > cluster.formed().version());
      cluster.pass(1_000);
      cluster.losePower(stalled);
      stalled.disk().faults().slowLog(0);
      cluster.boot(stalled);
      cluster.shards().forEach(shard -> cluster.leaderOf(shard.id()));
    }
  }
}
