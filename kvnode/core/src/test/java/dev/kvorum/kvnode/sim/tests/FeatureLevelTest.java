package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.clients.SimClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.RaiseLevel;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.nodes.NodeState;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters are upgraded node by node, and back until the upgrade is finished. */
class FeatureLevelTest {

  private static final int WAIT_MILLIS = 11 * 60_000;

  @Test
  void aNewClusterUsesTheNewestLevelAtOnce() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.nodes().forEach(node -> node.disk().faults().promptBackground());
      cluster.registerFirstStarts();
      cluster.pass(200);
      assertEquals(FeatureLevel.NEWEST, lowest(cluster));
    }
  }

  /** Each bit of the number stands for a founder that starts a second time. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
  void aNewClusterUsesTheNewestLevelAlthoughFoundersHaveStartedTwice(int restarted) {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.nodes().stream()
          .filter(node -> (restarted >> node.ordinal() & 1) == 1)
          .forEach(node -> install(cluster, node, FeatureLevel.NEWEST));
      cluster.registerFirstStarts();
      cluster.pass(3_000);
      assertEquals(FeatureLevel.NEWEST, lowest(cluster));
    }
  }

  /** The nodes of an old version have run once, and are upgraded at the same time. */
  @Test
  void restartedNodesDoNotTakeTheirClusterForNewWhileTheMapHasTheirFirstBoots() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.restartWith(FeatureLevel.OLDEST);
      cluster.restartWith(FeatureLevel.NEWEST);
      cluster.registerFirstStarts();
      cluster.pass(5_000);
      assertTrue(cluster.map().nodes().stream().allMatch(node -> node.boot() == 1));
      assertEquals(FeatureLevel.OLDEST, cluster.map().level());
    }
  }

  /** The others are in their first start, and the map has boot 1 for the old node, too. */
  @Test
  void aClusterThatHadAnOldNodeIsNotNew() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.propose(new MetaCommand.Form(cluster.formed()));
      SimNode old = cluster.node(2);
      cluster.kill(old);
      old.install(FeatureLevel.OLDEST);
      cluster.boot(old);
      cluster.pass(2_000);
      cluster.registerFirstStarts();
      cluster.kill(old);
      old.install(FeatureLevel.NEWEST);
      cluster.boot(old);
      cluster.pass(5_000);
      assertEquals(FeatureLevel.OLDEST, cluster.map().level());

      cluster.nodes().forEach(node -> install(cluster, node, FeatureLevel.NEWEST));
      cluster.pass(5_000);
      assertTrue(cluster.leaderOf(ShardDescriptor.META) != old, "a founder of this version leads");
      assertEquals(
          FeatureLevel.OLDEST, cluster.map().level(), "the founders remember the old node");
    }
  }

  @Test
  @Tag("slow")
  void anUpgradeCanBeUndoneUntilItIsFinished() {
    int old = FeatureLevel.OLDEST;
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.nodes().forEach(node -> install(cluster, node, old));
      cluster.pass(WAIT_MILLIS);
      cluster.nodes().forEach(node -> install(cluster, node, FeatureLevel.NEWEST));
      cluster.pass(5_000);
      assertEquals(old, lowest(cluster));

      SimNode back = cluster.node(1);
      install(cluster, back, old);
      assertEquals(SimNode.State.UP, back.state());
      cluster.pass(WAIT_MILLIS);
      assertEquals(old, lowest(cluster), "one node runs the old version");

      install(cluster, back, FeatureLevel.NEWEST);
      cluster.pass(WAIT_MILLIS);
      assertEquals(FeatureLevel.NEWEST, lowest(cluster));
      install(cluster, back, old);
      assertEquals(SimNode.State.REFUSED, back.state());
    }
  }

  @Test
  void aCommandAboveTheLevelIsRefusedUntilTheUpgradeIsFinished() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.restartWith(FeatureLevel.OLDEST);
      cluster.registerFirstStarts();
      cluster.restartWith(FeatureLevel.NEWEST);
      Command put =
          Command.Put.keepingTtl(bytes("k"), bytes("v"), new Condition.Always(), Optional.empty());
      assertEquals(new Outcome.FeatureNotEnabled(), cluster.write(put));

      cluster.propose(
          new RaiseLevel(FeatureLevel.NEWEST, cluster.nodes().stream().map(SimNode::id).toList()));
      cluster.pass(1_000);
      assertInstanceOf(Outcome.Created.class, cluster.write(put));
    }
  }

  /** It died with the old version, so the upgrade doesn't wait for it. */
  @Test
  @Tag("slow")
  void anOldNodeThatWasDeadComesBackWithTheNewVersionOnly() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      SimNode away = cluster.node(2);
      install(cluster, away, FeatureLevel.OLDEST);
      cluster.kill(away);
      cluster.until("it counts as dead", () -> stateOf(cluster, away).isDead());
      cluster.pass(WAIT_MILLIS);
      assertEquals(FeatureLevel.NEWEST, cluster.map().level());

      cluster.boot(away);
      cluster.pass(5_000);
      assertTrue(stateOf(cluster, away).isDead(), "the others refuse the old version");
      assertEquals(FeatureLevel.OLDEST, away.map().orElseThrow().level());
      install(cluster, away, FeatureLevel.NEWEST);
      cluster.until("it is back", () -> !stateOf(cluster, away).isDead());
      cluster.until("it knows the level", () -> lowest(cluster) == FeatureLevel.NEWEST);
      install(cluster, away, FeatureLevel.OLDEST);
      assertEquals(SimNode.State.REFUSED, away.state());
    }
  }

  @Test
  void aNodeWithoutRoomForTheLevelRefusesToFinishTheUpgradeUntilItHasSome() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.nodes().forEach(node -> install(cluster, node, FeatureLevel.OLDEST));
      cluster.nodes().forEach(node -> install(cluster, node, FeatureLevel.NEWEST));
      SimNode full = cluster.node(0);
      for (int i = 0; i < 2; i++) { // the second time takes the reserve
        full.disk().faults().limitCapacity(full.disk().usedBytes());
        cluster.pass(1_500);
      }
      assertTrue(prepare(cluster, full).isPresent());

      full.disk().faults().limitCapacity(Long.MAX_VALUE);
      cluster.pass(1_500);
      assertEquals(Optional.empty(), prepare(cluster, full));
    }
  }

  private static Optional<RequestRefusal> prepare(DirectedCluster cluster, SimNode at) {
    var refusal = new CompletableFuture<Optional<RequestRefusal>>();
    at.serveAdmin(core -> refusal.complete(core.levels().prepare(at.map().orElseThrow())));
    cluster.pass(6_000);
    assertTrue(refusal.isDone(), "the request still waits");
    return refusal.join();
  }

  private static void install(DirectedCluster cluster, SimNode node, int level) {
    cluster.kill(node);
    node.install(level);
    cluster.boot(node);
    if (node.state() == SimNode.State.UP) {
      cluster.registerStart(node);
    }
  }

  private static NodeState stateOf(DirectedCluster cluster, SimNode node) {
    return cluster.map().node(node.id()).orElseThrow().state();
  }

  private static int lowest(DirectedCluster cluster) {
    return cluster.nodes().stream()
        .mapToInt(node -> node.map().orElseThrow().level())
        .min()
        .orElseThrow();
  }
}
