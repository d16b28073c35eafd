package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.log.FeatureLevel.NEWEST;
import static dev.kvorum.kvnode.log.FeatureLevel.OLDEST;
import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.identity.ClusterMapCache;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.RaiseLevel;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes start on the disks of a cluster below the floor of feature levels: safety rule A34. */
class FloorRulesTest {

  /** Longer than nodes look for those that the user has named as missing. */
  private static final int SEARCH_MILLIS = 12_000;

  /** What a node has reached on its way to the floor. */
  enum Step {
    STARTED,
    DISK_MARKED,
    META_HAS_A_LEADER,
    LEVEL_KNOWN,
    MAP_SAVED
  }

  private DirectedCluster cluster = ofSize(3);

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void ruleA34_aClusterRisesToTheFloorAndServesOnlyThen(int nodes) {
    replaceCluster(nodes);
    cluster.nodes().forEach(cluster::boot);
    SimNode node = cluster.node(0);
    cluster.until("the replicas are open", () -> node.replica(cluster.shard()).isPresent());
    assertEquals(OLDEST - 1, cluster.map().level());
    assertEquals(new Outcome.NotAMember(), cluster.write(node, put("k", "too early")));

    assertServeAt(OLDEST, cluster.nodes());
  }

  @Test
  void ruleA34_withoutAMemberNoDiskIsMarkedUntilTheUserNamesThatMember() {
    List<SimNode> two = cluster.others(cluster.node(2));
    restart(two, Set.of());
    assertWait(two, "upgrade-without=2");
    restart(two, Set.of(1));
    assertWait(two, "upgrade-without=2");

    restart(two, Set.of(2));
    assertServeAt(OLDEST, two);
  }

  @Test
  void ruleA34_aMinorityWaitsThoughTheUserHasConfirmed() {
    List<SimNode> one = List.of(cluster.node(0));
    restart(one, Set.of(1, 2));
    assertWait(one, "Start all nodes");
  }

  @ParameterizedTest
  @ValueSource(ints = {OLDEST - 1, OLDEST})
  void ruleA34_aConfirmedMajorityWaitsWhileAnOlderNodeAnswers(int level) {
    SimNode older = cluster.node(2);
    older.install(level);
    cluster.boot(older);
    List<SimNode> two = cluster.others(older);
    restart(two, Set.of(2));
    assertWait(two, "Older nodes are running");

    cluster.kill(older);
    assertServeAt(OLDEST, two);
  }

  @ParameterizedTest
  @CsvSource({OLDEST + "," + OLDEST, OLDEST + "," + NEWEST, NEWEST + "," + NEWEST})
  void ruleA34_theDiskOfAMissingNodeJoinsLater(int clusterLevel, int levelOfOthers) {
    SimNode missing = cluster.node(2);
    List<SimNode> two = riseWithout(missing);
    two.forEach(node -> node.install(levelOfOthers));
    restart(two, Set.of());
    cluster.propose(
        new RaiseLevel(clusterLevel, cluster.nodes().stream().map(SimNode::id).toList()));

    cluster.boot(missing);

    assertServeAt(clusterLevel, cluster.nodes());
    cluster.untilConverged();
    assertInstanceOf(Outcome.Found.class, cluster.readLocally(missing, "meanwhile"));
  }

  @Test
  void ruleA34_aNodeThatWasRemovedMeanwhileLearnsThat() {
    replaceCluster(4);
    SimNode removed = cluster.node(3);
    riseWithout(removed);
    cluster.propose(new NodeCommand.NodeDrained(removed.id()));
    cluster.until("it is empty", () -> cluster.map().isEmpty(removed.id()));
    cluster.propose(new NodeCommand.NodeRemoved(removed.id()));
    cluster.pass(1_000);

    cluster.boot(removed);

    cluster.until("its disk says that it was removed", removed::wasRemoved);
  }

  @ParameterizedTest
  @EnumSource
  void ruleA34_theRiseSurvivesAKillOrAPowerCutAtEachStep(Step step) {
    for (Consumer<SimNode> end :
        List.<Consumer<SimNode>>of(node -> cluster.kill(node), node -> cluster.losePower(node))) {
      for (int victims : List.of(1, 3)) {
        replaceCluster(3);
        cluster.nodes().forEach(cluster::boot);
        cluster.until("the first node is at " + step, () -> hasReached(cluster.node(0), step));
        cluster.nodes().subList(0, victims).forEach(end);
        cluster.nodes().forEach(cluster::boot);
        assertServeAt(OLDEST, cluster.nodes());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  @Tag("slow")
  void ruleA34_theRiseSurvivesAPowerCutAtEachOperationOfADisk(int victims) {
    for (int operations = 0; ; operations++) {
      replaceCluster(3);
      cluster.nodes().forEach(cluster::boot);
      SimNode first = cluster.node(0);
      first.disk().faults().cutPowerAfter(operations);
      cluster.until(
          "the cut or the floor", () -> !first.runs() || hasReached(first, Step.MAP_SAVED));
      if (first.runs()) {
        assertTrue(operations > 0, "the rise writes to the disk");
        return;
      }
      cluster.nodes().subList(0, victims).forEach(cluster::losePower);
      cluster.nodes().forEach(cluster::boot);
      assertServeAt(OLDEST, cluster.nodes());
    }
  }

  private static DirectedCluster ofSize(int nodes) {
    return DirectedCluster.belowFloor(
        new Scenario.Shape(nodes, 1, Math.min(nodes, 3), EngineKind.MEMORY));
  }

  private void replaceCluster(int nodes) {
    cluster.close();
    cluster = ofSize(nodes);
  }

  /** Returns the other nodes, which have written the key {@code meanwhile}. */
  private List<SimNode> riseWithout(SimNode missing) {
    List<SimNode> others = cluster.others(missing);
    restart(others, Set.of(missing.ordinal()));
    assertServeAt(OLDEST, others);
    assertInstanceOf(Outcome.Created.class, cluster.write(put("meanwhile", "v")));
    return others;
  }

  private void restart(List<SimNode> nodes, Set<Integer> upgradeWithout) {
    nodes.forEach(cluster::kill);
    nodes.forEach(node -> node.upgradeWithout = upgradeWithout);
    nodes.forEach(cluster::boot);
  }

  private boolean hasReached(SimNode node, Step step) {
    return switch (step) {
      case STARTED -> node.runs();
      case DISK_MARKED -> !node.mayGoBackTo(OLDEST - 1);
      case META_HAS_A_LEADER -> cluster.leading(ShardDescriptor.META).isPresent();
      case LEVEL_KNOWN -> node.map().orElseThrow().level() == OLDEST;
      case MAP_SAVED -> hasReached(node, Step.LEVEL_KNOWN) && savedMap(node).level() == OLDEST;
    };
  }

  private static ClusterState savedMap(SimNode node) {
    try {
      return new ClusterMapCache(node.disk().copy(1)).read().orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The nodes take no part, give this advice, and leave their disks to the old release. */
  private void assertWait(List<SimNode> nodes, String advice) {
    cluster.pass(SEARCH_MILLIS);
    for (SimNode node : nodes) {
      assertTrue(node.mayGoBackTo(OLDEST - 1), "the disk isn't marked");
      assertEquals(List.of(), node.replicas());
      assertEquals(new Outcome.NotAMember(), cluster.write(node, put("k", "too early")));
      List<Optional<String>> reasons = new ArrayList<>();
      node.serveAdmin(core -> reasons.add(core.floor().reasonToWait()));
      cluster.until("the node tells why it waits", () -> !reasons.isEmpty());
      assertTrue(reasons.getFirst().orElseThrow().contains(advice), reasons::toString);
    }
  }

  private void assertServeAt(int level, List<SimNode> nodes) {
    cluster.until(
        "all nodes have saved level " + level,
        () ->
            nodes.stream().allMatch(node -> node.map().orElseThrow().level() == level)
                && nodes.stream().allMatch(node -> savedMap(node).level() == level));
    cluster.leader();
    for (SimNode node : nodes) {
      assertInstanceOf(Outcome.Created.class, cluster.write(node, put("at " + cluster.now(), "v")));
    }
  }
}
