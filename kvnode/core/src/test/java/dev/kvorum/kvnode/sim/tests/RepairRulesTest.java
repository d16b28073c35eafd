package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.EngineDamage;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Damaged data in whole clusters: tests for rules D1 to D3 of {@code docs/internals/safety.md}. */
class RepairRulesTest {
  private static final int KEYS = 60;
  private static final String VALUE = "-".repeat(100);
  private DirectedCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Otherwise the only node that could lead waits for a majority for good. */
  @ParameterizedTest
  @EnumSource
  void ruleD1_aReplicaWithoutStateVotesAndIsRebuiltWhileAThirdNodeIsLost(EngineKind engine) {
    start(3, engine);
    SimNode leader = cluster.leader();
    SimNode damaged = cluster.others(leader).getFirst();
    long replica = cluster.replica(damaged).id();
    cluster.kill(damaged);
    damaged.engines().damage().add(replica, EngineDamage.Kind.INDEX);
    cluster.kill(cluster.others(leader).getLast());
    cluster.pass(2_000);
    cluster.boot(damaged);
    assertTrue(cluster.replica(damaged).isStateMissing());
    cluster.until("it is rebuilt", () -> isSound(damaged));
    assertEquals(replica, cluster.replica(damaged).id());
    assertInstanceOf(Outcome.Created.class, cluster.write(put("new", VALUE)));
    assertHasAllKeys(damaged);
  }

  @ParameterizedTest
  @EnumSource
  void aReadThatMeetsDamageIsAnsweredByAnotherReplica(EngineKind engine) {
    start(3, engine);
    SimNode damaged = cluster.leader();
    damaged.engines().damage().add(cluster.replica(damaged).id(), EngineDamage.Kind.BLOCK);
    for (int i = 0; i < KEYS; i++) {
      assertInstanceOf(Outcome.Found.class, read(damaged, "k" + i));
    }
    cluster.until("it is rebuilt", () -> isSound(damaged));
    assertHasAllKeys(damaged);
  }

  /** An I/O error may pass, on all nodes at once if they share their storage. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "MEMORY")
  void ruleD2_filesStayWhileNoOtherReplicaHasTheState(EngineKind engine) {
    start(3, engine);
    Map<SimNode, Long> replicas = new LinkedHashMap<>();
    cluster.nodes().forEach(node -> replicas.put(node, cluster.replica(node).id()));
    cluster.nodes().forEach(cluster::kill);
    replicas.forEach(
        (node, replica) -> node.engines().damage().add(replica, EngineDamage.Kind.INDEX));
    cluster.nodes().forEach(cluster::boot);
    cluster.pass(20_000);
    replicas.forEach(
        (node, replica) -> assertEquals(Set.of(replica), node.engines().damage().replicas()));
    cluster.node(2).engines().damage().mend(replicas.get(cluster.node(2)));
    cluster.until(
        "all are rebuilt", () -> cluster.nodes().stream().allMatch(RepairRulesTest::isSound));
    cluster.untilConverged();
    cluster.nodes().forEach(this::assertHasAllKeys);
  }

  @Test
  void theOnlyReplicaIsSoundAgainWhenItsErrorHasPassed() {
    start(1, EngineKind.ROCKSDB);
    SimNode node = cluster.leader();
    long replica = cluster.replica(node).id();
    node.engines().damage().add(replica, EngineDamage.Kind.BLOCK);
    assertThrows(EngineException.class, () -> assertHasAllKeys(node));
    cluster.pass(10_000);
    assertEquals(1, health(node).damaged().size());
    node.engines().damage().mend(replica);
    cluster.pass(15_000);
    assertEquals(List.of(), health(node).damaged());
    assertHasAllKeys(node);
  }

  /**
   * Otherwise the parent can't be opened while the store is stopped, and its child begins empty: no
   * other replica can send it the keys.
   */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "MEMORY")
  void aChildWaitsForItsParentWhileOtherDamageStopsTheirStore(EngineKind engine) {
    cluster = DirectedCluster.ofOne(engine, DirectedCluster.ROOMY);
    cluster.raiseLevel();
    SimNode node = cluster.leader();
    long damaged = cluster.replica(node).id();
    cluster.createKeyspace("orders", engine, List.of(List.of(node.id())), KeyspaceMode.RAFT);
    cluster.until("it serves", () -> cluster.isServing("orders"));
    long parent = cluster.map().shardsOf("orders").getFirst().replicaOn(node.id()).orElseThrow();
    for (int i = 0; i < KEYS; i++) {
      Command put = put("k" + i, VALUE);
      cluster.ask(node, (store, deadline) -> store.write("orders", put, deadline));
    }
    node.disk().faults().slowBackground(3_600 * SECOND);
    cluster.reshard("orders", 2);
    cluster.until("it has split", () -> cluster.map().shardsOf("orders").size() == 2);
    cluster.losePower(node);
    node.disk().faults().slowBackground(0);
    node.engines().damage().add(parent, EngineDamage.Kind.INDEX);
    cluster.boot(node);
    cluster.pass(1_000); // it stores a map with the child, and can't make the child
    cluster.losePower(node);
    node.engines().damage().mend(parent);
    node.engines().damage().add(damaged, EngineDamage.Kind.COMPACTED_BLOCK);

    cluster.boot(node);

    cluster.map().shardsOf("orders").forEach(shard -> cluster.leaderOf(shard.id()));
    for (int i = 0; i < KEYS; i++) {
      assertInstanceOf(Outcome.Found.class, read(node, "orders", "k" + i));
    }
  }

  @Test
  void aDiskThatDamagesReplicasAgainAndAgainIsRepairedThreeTimesAlsoAcrossRestarts() {
    start(3, EngineKind.ROCKSDB);
    SimNode node = cluster.node(1);
    long replica = cluster.replica(node).id();
    for (int round = 0; round < 4; round++) {
      assertTrue(isSound(node), "after " + round + " repairs");
      cluster.kill(node);
      node.engines().damage().add(replica, EngineDamage.Kind.INDEX);
      cluster.boot(node);
      cluster.pass(10_000);
    }
    assertEquals(NodeHealth.Repair.TOO_OFTEN, health(node).damaged().getFirst().repair());
    assertInstanceOf(Outcome.Found.class, read(node, "k0"));
  }

  /** Otherwise the last copy of a write that only two nodes had is set aside. */
  @Test
  void ruleD3_aNodeWithADamagedLogWaitsUntilTheOthersAreAMajority() {
    start(3, EngineKind.MEMORY);
    SimNode damaged = cluster.node(0);
    cluster.kill(damaged);
    cluster.kill(cluster.node(1));
    assertTrue(damaged.logDamage.add(damaged.disk(), new SplittableRandom(1), true));
    cluster.boot(damaged);
    cluster.pass(20_000);
    assertTrue(health(damaged).isLogDamaged());
    assertEquals(Optional.empty(), cluster.leading(cluster.shard()));
    cluster.boot(cluster.node(1));
    cluster.registerStart(damaged);
    cluster.until("it gives up its identity", () -> !damaged.runs());
    assertTrue(cluster.map().node(damaged.id()).orElseThrow().givenUp());
    assertHasAllKeys(cluster.leader());
  }

  /** With a compacted log, so that the engine has the only copy on each node. */
  private void start(int nodes, EngineKind engine) {
    cluster =
        DirectedCluster.of(
            new Scenario.Shape(nodes, 1, nodes, engine),
            DirectedCluster.TIGHT,
            DirectedCluster.WAL);
    cluster.raiseLevel();
    for (int i = 0; i < KEYS; i++) {
      cluster.write(put("k" + i, VALUE));
    }
    cluster.until(
        "the logs are compacted",
        () ->
            cluster.nodes().stream()
                .allMatch(
                    node -> cluster.replica(node).status().base() > LogPosition.FOUNDING.index()));
    cluster.untilConverged();
  }

  private static NodeHealth health(SimNode node) {
    return node.local().orElseThrow().health().own();
  }

  private static boolean isSound(SimNode node) {
    return node.engines().damage().replicas().isEmpty()
        && node.replicas().size() == 2
        && node.replicas().stream().noneMatch(RaftReplica::isStateMissing);
  }

  private Outcome.OfRead read(SimNode at, String key) {
    return read(at, ClusterState.DEFAULT_KEYSPACE, key);
  }

  private Outcome.OfRead read(SimNode at, String keyspace, String key) {
    return cluster.ask(
        at,
        (store, deadline) ->
            store.read(keyspace, SimClient.bytes(key), new Consistency.Linearizable(), deadline));
  }

  private void assertHasAllKeys(SimNode node) {
    for (int i = 0; i < KEYS; i++) {
      assertInstanceOf(Outcome.Found.class, cluster.readLocally(node, "k" + i));
    }
  }
}
