package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clusters of many nodes in five zones, and what grows with their size. {@code -Dsim.nodes=9,27,60
 * -Dsim.shards=512} gives the figures of the limits, in simulated time.
 */
@Tag("slow")
class ClusterSizeTest {

  /** Pulses and pings go to each other node. Idle shards send nothing. */
  private static final int IDLE_MESSAGES_PER_PEER = 20;

  private static final int SHARDS = Integer.getInteger("sim.shards", 32);

  private DirectedCluster cluster;

  static IntStream sizes() {
    return Stream.of(System.getProperty("sim.nodes", "9").split(",")).mapToInt(Integer::parseInt);
  }

  @ParameterizedTest
  @MethodSource("sizes")
  void growsBalancesAndRecoversFromALostZone(int size) {
    var shape = new Scenario.Shape(size, 1, 3, EngineKind.MEMORY);
    Scenario scenario =
        Scenario.calm(shape, DirectedCluster.ROOMY, DirectedCluster.WAL).with(Feature.ZONES);
    try (var formed = new DirectedCluster(scenario)) {
      cluster = formed;
      cluster.raiseLevel();
      secondsFor("a first keyspace", () -> create("first", SHARDS / 2 - 1), () -> isReady("first"));
      double creation =
          secondsFor("a second one", () -> create("second", SHARDS / 2), () -> isReady("second"));
      secondsFor("balance", () -> {}, this::isAtRest);

      double idle = idleMessagesPerSecond() / size;
      int stateBytes = MetaJson.encode(cluster.map()).length;

      SimNode added = cluster.add();
      int share = 2 * SHARDS / size;
      double balancing =
          secondsFor(
              "a share of the new node",
              () -> cluster.join(added),
              () -> added.replicas().size() >= share && isAtRest());

      List<SimNode> zone =
          cluster.nodes().stream()
              .filter(node -> scenario.machine(node.ordinal()).equals(scenario.machine(0)))
              .toList();
      double election =
          secondsFor("new leaders", () -> zone.forEach(cluster::losePower), this::haveAllLeaders);
      double recovery =
          secondsFor(
              "new replicas",
              () -> {},
              () -> zone.stream().allMatch(node -> cluster.map().isEmpty(node.id())) && isAtRest());

      System.out.printf(
          "%d nodes: %.0f messages a second of an idle node, meta's state %d KB; seconds to create half of the shards %.1f, to balance a new node %.1f, for leaders after the loss of a zone %.1f, for its replicas %.1f%n",
          size, idle, stateBytes / 1000, creation, balancing, election, recovery);
      assertTrue(idle < IDLE_MESSAGES_PER_PEER * size, idle + " messages");
      assertTrue(stateBytes < 500 * (SHARDS + size), stateBytes + " bytes");
      assertTrue(creation < 20 && election < 5 && recovery < 300);
    }
  }

  private void create(String keyspace, int shards) {
    cluster.createKeyspace(keyspace, shards, KeyspaceMode.RAFT, _ -> true);
  }

  private boolean isReady(String keyspace) {
    return cluster.isServing(keyspace) && haveAllLeaders();
  }

  private boolean haveAllLeaders() {
    return cluster.map().shards().stream()
        .allMatch(shard -> cluster.leading(shard.id()).isPresent());
  }

  private boolean isAtRest() {
    return ConvergenceChecker.unfinished(cluster.map()).isEmpty();
  }

  private double idleMessagesPerSecond() {
    cluster.pass(10_000);
    long before = messages();
    cluster.pass(5_000);
    return (messages() - before) / 5.0;
  }

  private long messages() {
    return Stream.of("messages", "pulses", "requests to nodes", "requests to nodes")
        .mapToLong(cluster.totals()::counted)
        .sum();
  }

  /** In simulated time. */
  private double secondsFor(String what, Runnable begin, BooleanSupplier isDone) {
    long began = cluster.now();
    begin.run();
    while (!isDone.getAsBoolean()) {
      assertTrue(cluster.now() - began < 600 * SECOND, "it never comes to " + what);
      cluster.pass(100);
    }
    return (cluster.now() - began) / (double) SECOND;
  }
}
