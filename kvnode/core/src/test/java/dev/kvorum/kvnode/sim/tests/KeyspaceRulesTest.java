package dev.kvorum.kvnode.sim.tests;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.KeyspaceStep;
import dev.kvorum.kvnode.meta.RestoreCommand;
import dev.kvorum.kvnode.meta.RestoreLeaseCommand;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Keyspaces that come and go, one rule of {@code docs/internals/safety.md} after another. */
class KeyspaceRulesTest {
  private static final String NAME = "orders";

  private DirectedCluster cluster;

  @BeforeEach
  void begin() {
    cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY);
    cluster.raiseLevel();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void create(int shards) {
    create(shards, _ -> true);
  }

  private void create(int shards, LongPredicate isReachable) {
    cluster.createKeyspace(NAME, shards, KeyspaceMode.RAFT, isReachable);
  }

  private void created() {
    create(2);
    cluster.until("it serves", () -> cluster.isServing(NAME));
  }

  private long id() {
    return cluster.map().keyspace(NAME).orElseThrow().id();
  }

  private void drop(long hours) {
    cluster.propose(new KeyspaceCommand.Drop(id(), hours, 0));
    cluster.until("its name is free", () -> cluster.map().keyspace(NAME).isEmpty());
  }

  private Outcome.OfWrite put(SimNode at, String value) {
    return put(at, value, OptionalLong.empty());
  }

  private Outcome.OfWrite put(SimNode at, String value, OptionalLong ttlMillis) {
    var put =
        new Command.Put(
            SimClient.bytes("k"),
            SimClient.bytes(value),
            ttlMillis,
            Condition.ALWAYS,
            Optional.empty());
    return cluster.ask(at, (store, deadline) -> store.write(NAME, put, deadline));
  }

  private Outcome.OfRead get(SimNode at) {
    return cluster.ask(
        at,
        (store, deadline) ->
            store.read(NAME, SimClient.bytes("k"), Consistency.LINEARIZABLE, deadline));
  }

  private static long version(Outcome.OfWrite outcome) {
    return assertInstanceOf(Outcome.Created.class, outcome).version();
  }

  @Test
  void ruleA2_aNodeWithAnOldMapWritesToNoDroppedKeyspace() {
    SimNode another = cluster.add();
    cluster.join(another);
    cluster.until("it has joined", () -> cluster.map().node(another.id()).isPresent());
    created();
    SimNode old = cluster.node(2);
    version(put(old, "before"));
    cluster.isolate(old);
    cluster.until("others lead", () -> cluster.leaderOf(ShardDescriptor.META) != old);
    drop(9);
    create(2, node -> node != old.id());
    cluster.until("it serves", () -> cluster.isServing(NAME));
    cluster.rejoin(old);
    version(put(old, "after"));
    var found = assertInstanceOf(Outcome.Found.class, get(cluster.node(0)));
    assertEquals("after", new String(found.value(), StandardCharsets.UTF_8));
  }

  @Test
  void ruleA3_aNodeThatDiesBeforeItHasBegunIsReplacedByAnother() {
    SimNode another = cluster.add();
    cluster.join(another);
    cluster.until("it has joined", () -> cluster.map().node(another.id()).isPresent());
    cluster.kill(another);
    create(3);
    cluster.until("it serves", () -> cluster.isServing(NAME));
    assertTrue(
        cluster.map().shardsOf(NAME).stream()
            .noneMatch(shard -> shard.placeOn(another.id()).isPresent()));
    version(put(cluster.node(0), "v"));
  }

  @Test
  void ruleA3_aRestartedNodeDoesNotBeginItsReplicaAnew() {
    created();
    version(put(cluster.node(0), "v"));
    for (SimNode node : cluster.nodes()) {
      cluster.losePower(node);
      cluster.boot(node);
      cluster.pass(500);
    }
    assertInstanceOf(Outcome.Found.class, get(cluster.node(1)));
  }

  @Test
  void ruleA4_dataIsDeletedByACommittedPurgeOnly() {
    created();
    version(put(cluster.node(0), "v"));
    List<Long> replicas =
        cluster.map().shardsOf(NAME).stream()
            .flatMap(shard -> shard.replicaOn(cluster.node(0).id()).stream().boxed())
            .toList();
    drop(2);
    cluster.pass(1_500);
    assertTrue(replicas.stream().noneMatch(cluster.node(0)::hasDeleted));
    cluster.until("it is deleted", () -> replicas.stream().allMatch(cluster.node(0)::hasDeleted));
    assertEquals(1, cluster.map().keyspaces().size());
  }

  @Test
  void keysDoNotAgeWhileTheirKeyspaceIsDropped() {
    created();
    version(put(cluster.node(0), "v", OptionalLong.of(3_000)));
    long id = id();
    drop(100);
    cluster.pass(10_000);
    cluster.propose(new KeyspaceCommand.Undrop(id, 0));
    cluster.until("it serves", () -> cluster.isServing(NAME));
    for (SimNode node : cluster.nodes()) {
      var found = assertInstanceOf(Outcome.Found.class, get(node));
      assertTrue(found.ttlMillis().orElseThrow() > 1_000, found::toString);
    }
    cluster.pass(3_000);
    assertInstanceOf(Outcome.Missing.class, get(cluster.node(0)));
  }

  @Test
  void ruleA5_versionsRiseAcrossDropRecreateAndUndrop() {
    created();
    long first = version(put(cluster.node(0), "a"));
    long id = id();
    drop(9);
    created();
    long second = version(put(cluster.node(1), "b"));
    assertTrue(second > first);
    drop(9);
    cluster.propose(new KeyspaceCommand.Undrop(id, 0));
    var found = assertInstanceOf(Outcome.Found.class, get(cluster.node(2)));
    assertEquals(first, found.version());
    var third = assertInstanceOf(Outcome.Replaced.class, put(cluster.node(0), "c"));
    assertTrue(third.version() > second);
  }

  @Test
  void aKeyspaceThatIsMadeIsNotThereYet() {
    create(1);
    cluster.isolate(cluster.node(2));
    cluster.until("known", () -> cluster.node(0).map().orElseThrow().keyspace(NAME).isPresent());
    if (!cluster.isServing(NAME)) {
      assertEquals(new Outcome.KeyspaceNotReady(), put(cluster.node(0), "v"));
    }
    cluster.rejoin(cluster.node(2));
    cluster.until("it serves", () -> cluster.isServing(NAME));
  }

  @ParameterizedTest
  @EnumSource
  void aKeyspaceAboveItsQuotaRefusesPutsAndNothingElse(KeyspaceMode mode) {
    SimNode node = cluster.node(0);
    cluster.createKeyspace(NAME, 1, mode, _ -> true);
    cluster.until("it serves", () -> cluster.isServing(NAME));
    assertFalse(put(node, "v") instanceof Outcome.Refusal);
    cluster.propose(new KeyspaceCommand.SetQuota(id(), 1));
    cluster.until("it is full", () -> isFull(node));

    assertEquals(new Outcome.QuotaExceeded(), put(node, "more"));
    assertArrayEquals(
        SimClient.bytes("v"), assertInstanceOf(Outcome.Found.class, get(node)).value());
    var delete = new Command.Delete(SimClient.bytes("k"), Condition.ALWAYS, Optional.empty());
    assertInstanceOf(
        Outcome.Deleted.class,
        cluster.ask(node, (store, until) -> store.write(NAME, delete, until)));

    cluster.propose(new KeyspaceCommand.SetQuota(id(), 0));
    cluster.until("it has room", () -> !isFull(node));
    assertFalse(put(node, "more") instanceof Outcome.Refusal);
  }

  private static boolean isFull(SimNode node) {
    return node.map().orElseThrow().keyspace(NAME).orElseThrow().full();
  }

  @ParameterizedTest
  @EnumSource(KeyspaceMode.class)
  void ruleF7_aNodeWithAnOldMapWritesToNoReadOnlyKeyspace(KeyspaceMode mode) {
    cluster.createKeyspace(NAME, 2, mode, _ -> true);
    cluster.until("it serves", () -> cluster.isServing(NAME));
    SimNode old = cluster.node(2);
    cluster.pass(3_000);
    assertFalse(put(old, "before") instanceof Outcome.Refusal);
    cluster.isolate(old);
    cluster.until("others lead", () -> cluster.leaderOf(ShardDescriptor.META) != old);
    setReadOnly(true);

    cluster.rejoin(old);
    assertEquals(new Outcome.ReadOnly(), put(old, "after"));
    var found = assertInstanceOf(Outcome.Found.class, get(cluster.node(0)));
    assertEquals("before", new String(found.value(), StandardCharsets.UTF_8));

    setReadOnly(false);
    cluster.pass(1_000);
    assertInstanceOf(Outcome.Replaced.class, put(old, "again"));
  }

  @Test
  void aKeyspaceStaysReadOnlyThroughSplitsAndAnUndrop() {
    created();
    long id = id();
    setReadOnly(true);
    cluster.reshard(NAME, 4);
    cluster.until("it is split", () -> cluster.map().reshardOf(NAME).isEmpty());
    assertEquals(new Outcome.ReadOnly(), put(cluster.node(0), "v"));

    drop(9);
    cluster.propose(new KeyspaceCommand.Undrop(id, 0));
    cluster.pass(1_000);
    assertEquals(new Outcome.ReadOnly(), put(cluster.node(0), "v"));
  }

  private void setReadOnly(boolean readOnly) {
    cluster.propose(new KeyspaceCommand.SetReadOnly(id(), readOnly));
    cluster.until(
        "all shards know",
        () ->
            KeyspaceStep.Configure.isDoneIn(
                cluster.map(), cluster.map().keyspace(NAME).orElseThrow()));
  }

  @Test
  void aCopyIsDeletedWhenItsLeaseIsNoLongerRenewed() {
    var shard = new KeyspaceCommand.ShardNodes(cluster.nodes().stream().map(SimNode::id).toList());
    var create =
        new KeyspaceCommand.Create(NAME, EngineKind.MEMORY, List.of(shard), 0, 0, 0, date());
    cluster.propose(
        new RestoreLeaseCommand.Begin(new RestoreCommand.Begin(create, 0, false), date()));
    cluster.pass(50_000);
    cluster.propose(new RestoreLeaseCommand.Renew(id(), date()));

    cluster.pass(50_000);
    assertTrue(cluster.map().keyspace(NAME).isPresent());
    cluster.pass(15_000);
    assertTrue(cluster.map().isFree(NAME));
  }

  private long date() {
    return cluster.node(0).clock().wallMillis();
  }
}
