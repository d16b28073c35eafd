package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.LockPatience;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.ReadGroup;
import dev.kvorum.kvnode.shard.route.StepResult;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Groups of keys in one shard, of which those with a capital letter are locked for some seconds.
 * Each group goes through the leader, the followers, and a node without a replica.
 */
class LockedNeighboursTest {
  private static final String DEFAULT = ClusterState.DEFAULT_KEYSPACE;

  private final DirectedCluster cluster =
      DirectedCluster.of(
          new Scenario.Shape(4, 1, 3, EngineKind.MEMORY),
          DirectedCluster.ROOMY,
          DirectedCluster.WAL);

  @BeforeEach
  void lock() {
    cluster.raiseLevel();
    List<Transaction.Op> puts =
        Stream.of("A", "B", "C").<Transaction.Op>map(key -> Commands.put(key, "never")).toList();
    var step = new TransactionStep.Prepare(new AttemptId(42, 1, 1, -1, 60), puts, 0, true);
    List<StepResult> results = new ArrayList<>();
    SimNode node = cluster.node(0);
    node.serveAdmin(
        core ->
            core.router().send(Keyspace.FIRST, step, node.clock().nanos() + SECOND, results::add));
    cluster.until("the keys are locked", () -> !results.isEmpty());
    assertInstanceOf(Outcome.Prepared.class, results.getFirst().outcome());
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  static Stream<List<String>> groups() {
    return IntStream.range(1, 8)
        .mapToObj(
            locks ->
                IntStream.range(0, 3)
                    .mapToObj(i -> ((locks >> i & 1) == 1 ? "ABC" : "abc").substring(i, i + 1))
                    .toList());
  }

  @ParameterizedTest
  @MethodSource("groups")
  void onlyTheLockedKeysOfAGroupAreRefusedAndSoon(List<String> keys) {
    List<Boolean> locked = keys.stream().map(key -> Character.isUpperCase(key.charAt(0))).toList();
    var puts =
        new WriteGroup(keys.stream().<Command.Write>map(key -> Commands.put(key, "x")).toList());
    for (SimNode node : cluster.nodes()) {
      assertEquals(locked, refusals(node, (store, deadline) -> readAll(store, keys, deadline)));
      assertEquals(
          locked,
          refusals(
              node,
              (store, deadline) ->
                  LockPatience.SHORT.during(() -> store.writeGroup(DEFAULT, puts, deadline))));
    }
  }

  private List<Boolean> refusals(
      SimNode node, BiFunction<KeyValueStore, Long, List<? extends Outcome>> request) {
    long began = cluster.now();
    List<? extends Outcome> outcomes = cluster.ask(node, request);
    assertTrue(cluster.now() - began < 500 * MILLI, "it has waited for the lock");
    for (Outcome outcome : outcomes) {
      assertEquals(
          outcome instanceof Outcome.Locked,
          outcome instanceof Outcome.Refusal,
          outcomes::toString);
    }
    return outcomes.stream().map(Outcome.Locked.class::isInstance).toList();
  }

  private static List<Outcome.OfRead> readAll(
      KeyValueStore store, List<String> keys, long deadline) {
    List<Outcome.OfRead> outcomes = new ArrayList<>();
    while (outcomes.size() < keys.size()) {
      List<byte[]> left =
          keys.stream().skip(outcomes.size()).map(key -> key.getBytes(UTF_8)).toList();
      outcomes.addAll(store.readGroup(DEFAULT, new ReadGroup(left, 100), deadline));
    }
    return outcomes;
  }
}
