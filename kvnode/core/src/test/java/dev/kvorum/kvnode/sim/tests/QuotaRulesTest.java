package dev.kvorum.kvnode.sim.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A full keyspace while one of three nodes stops and returns. */
class QuotaRulesTest {
  private static final String NAME = "orders";
  private static final int KEYS = 40;
  private static final int VALUE_BYTES = 8 << 10;

  /** The keys on three replicas are above it, and those on two replicas are not. */
  private static final long QUOTA_BYTES = KEYS * VALUE_BYTES * 5L / 2;

  private final SplittableRandom random = new SplittableRandom(1);
  private DirectedCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  static Stream<Arguments> enginesAndModes() {
    return Stream.of(EngineKind.values())
        .flatMap(
            engine -> Stream.of(KeyspaceMode.values()).map(mode -> Arguments.of(engine, mode)));
  }

  @ParameterizedTest
  @MethodSource("enginesAndModes")
  void deletionsMakeRoomWhileANodeIsDownAndItsReturnTakesNone(
      EngineKind engine, KeyspaceMode mode) {
    fill(engine, mode);
    SimNode absent = cluster.node(2);
    cluster.kill(absent);
    assertStays(true, 5);
    assertEquals(new Outcome.QuotaExceeded(), put(KEYS));

    for (int key = 0; key < KEYS; key++) {
      var delete = new Command.Delete(key(key), Condition.ALWAYS, Optional.empty());
      assertInstanceOf(Outcome.Deleted.class, write(delete));
    }
    cluster.until("it has room", () -> !isFull());
    assertFalse(put(KEYS) instanceof Outcome.Refusal);

    // Now the old size of the absent replica is above the quota all by itself.
    cluster.propose(new KeyspaceCommand.SetQuota(id(), KEYS * VALUE_BYTES * 3L / 4));
    cluster.until("it has room", () -> !isFull());
    cluster.boot(absent);
    assertStays(false, 5);
    cluster.kill(cluster.node(1));
    assertStays(false, 5);
    assertFalse(put(KEYS) instanceof Outcome.Refusal);
  }

  private void fill(EngineKind engine, KeyspaceMode mode) {
    var shape = new Scenario.Shape(3, 1, 3, engine);
    cluster = DirectedCluster.of(shape, DirectedCluster.ROOMY, DirectedCluster.WAL);
    cluster.raiseLevel();
    List<Long> nodes = cluster.nodes().stream().map(SimNode::id).toList();
    cluster.createKeyspace(NAME, engine, List.of(nodes), mode);
    cluster.until("it serves", () -> cluster.isServing(NAME));
    cluster.pass(500);
    for (int key = 0; key < KEYS; key++) {
      assertFalse(put(key) instanceof Outcome.Refusal);
    }
    cluster.propose(new KeyspaceCommand.SetQuota(id(), QUOTA_BYTES));
    cluster.until("it is full", this::isFull);
  }

  private void assertStays(boolean full, int seconds) {
    for (int tenth = 0; tenth < 10 * seconds; tenth++) {
      cluster.pass(100);
      assertEquals(full, isFull(), "whether the keyspace is full");
    }
  }

  private Outcome.OfWrite put(int key) {
    var value = new byte[VALUE_BYTES];
    random.nextBytes(value); // engines compress
    return write(
        new Command.Put(key(key), value, OptionalLong.empty(), Condition.ALWAYS, Optional.empty()));
  }

  private Outcome.OfWrite write(Command command) {
    return cluster.ask(cluster.node(0), (store, deadline) -> store.write(NAME, command, deadline));
  }

  private static byte[] key(int number) {
    return SimClient.bytes("k" + number);
  }

  private long id() {
    return cluster.map().keyspace(NAME).orElseThrow().id();
  }

  private boolean isFull() {
    return cluster.node(0).map().orElseThrow().keyspace(NAME).orElseThrow().full();
  }
}
