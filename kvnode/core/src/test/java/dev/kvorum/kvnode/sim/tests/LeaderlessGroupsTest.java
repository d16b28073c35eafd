package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.delete;
import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.route.ReadGroup;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lines of a batch share their rounds among the replicas of a leaderless shard. */
class LeaderlessGroupsTest {
  private static final String CARTS = "carts";
  private static final long DELAY_NANOS = 5 * MILLI;

  private final DirectedCluster cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY);
  private final SimNode node = cluster.node(0);

  @BeforeEach
  void begin() {
    cluster.raiseLevel();
    cluster.createKeyspace(CARTS, 1, KeyspaceMode.LEADERLESS, _ -> true);
    cluster.until("it serves", () -> cluster.isServing(CARTS));
    cluster.pass(5_000); // for the first sweeps
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aHundredWritesTakeTwoRoundTripsAndAHundredReadsOne() {
    String[] keys = IntStream.range(0, 100).mapToObj(i -> "k" + i).toArray(String[]::new);
    cluster.others(node).forEach(other -> cluster.network().arriveLate(other, DELAY_NANOS));

    long began = cluster.now();
    write(node, Stream.of(keys).map(key -> put(key, key)).toArray(Command.Write[]::new));
    assertTrue(cluster.now() - began < 4 * DELAY_NANOS, "writes: " + (cluster.now() - began));
    cluster.pass(100);

    began = cluster.now();
    assertEquals(String.join(" ", keys), read(node, 1_000, keys));
    assertTrue(cluster.now() - began < 2 * DELAY_NANOS, "reads: " + (cluster.now() - began));
  }

  @Test
  void aWriteThatNeedsRaftFailsAlone() {
    var ifAbsent =
        new Command.Put(
            SimClient.bytes("b"), new byte[1], new Condition.Absent(), Optional.empty());

    assertEquals("Replaced NeedsRaft Deleted", write(node, put("a", "1"), ifAbsent, delete("c")));
    assertEquals("1 - -", read(node, 100, "a", "b", "c"));
  }

  @Test
  void aPutThatKeepsTheTtlIsAPlainPut() {
    write(node, put("a", "1"));

    assertEquals("Replaced", write(node, keeping("a", "2")));
    assertEquals("Replaced Replaced", write(node, keeping("b", "3"), put("c", "4")));
    assertEquals("2 3 4", read(node, 100, "a", "b", "c"));
  }

  private static Command.Write keeping(String key, String value) {
    return Command.Put.keepingTtl(
        SimClient.bytes(key), SimClient.bytes(value), new Condition.Always(), Optional.empty());
  }

  @Test
  void readsEndBeforeAValueThatDoesNotFit() {
    write(node, put("a", "123"), put("b", "456"), put("c", "789"));

    assertEquals("123 456 123", read(node, 11, "a", "b", "a", "c"));
    assertEquals("", read(node, 1, "a", "b"));
  }

  /** Otherwise the other two replicas give the next client the older value. */
  @Test
  void ruleL3_eachValueOfAGroupIsAtAMajorityBeforeItIsReturned() {
    write(node, put("a", "old"), put("b", "old"), put("c", "old"));
    cluster.pass(100);
    cluster.isolate(node);
    cluster.ask(node, (store, until) -> store.writeToOne(CARTS, put("b", "new"), until));
    cluster.mend(node, cluster.node(1));
    assertEquals("old", readHere(cluster.node(1), "b"));

    assertEquals("old new old new", read(node, 100, "a", "b", "c", "b"));

    assertEquals("new", readHere(cluster.node(1), "b"));
  }

  @Test
  void withoutAMajorityAllWritesAreRefusedAndReadsAreLeftToGoOneByOne() {
    cluster.isolate(node);

    assertEquals("NoQuorum NoQuorum", write(node, put("a", "1"), put("b", "2")));
    assertEquals("", read(node, 100, "a", "b"));
    assertEquals("NoQuorum", read(node, 100, "a"));
    cluster.rejoin(node);
    assertEquals("- -", read(node, 100, "a", "b"));
  }

  /** The last key has a version from the future, and comes in a later round than the first. */
  @Test
  void ruleL1_aGroupAsksForTheVersionsOfAllItsKeysThoughTheirValuesAreLarge() {
    String large = "x".repeat(1 << 20);
    for (String key : List.of("a", "b", "c", "d", "e")) {
      assertEquals("Replaced", write(node, put(key, large)));
    }
    SimNode ahead = cluster.node(2);
    ahead.clock().jump(3_600_000);
    cluster.kill(ahead);
    cluster.boot(ahead);
    cluster.until("it takes part", () -> readHere(ahead, "z").equals("-"));
    assertEquals("Replaced", write(ahead, put("z", "first")));
    cluster.pass(100);
    cluster.isolate(ahead);

    write(node, delete("a"), delete("b"), delete("c"), delete("d"), delete("e"), delete("z"));

    assertEquals("- - - - - -", read(node, 100, "a", "b", "c", "d", "e", "z"));
  }

  @Test
  void eachKindOfReadNamesTheLimitAtWhichTheReplicasHaveRefusedIt() {
    cluster.nodes().forEach(each -> each.refusesReads = true);
    Optional<Limit> limit = Optional.of(Limit.ENGINE_READS);

    assertEquals(
        List.of(new Outcome.Busy(Limit.ENGINE_READS)),
        cluster.ask(
            node,
            (store, until) ->
                store.writeGroup(CARTS, new WriteGroup(List.of(put("a", "1"))), until)));
    for (Consistency consistency :
        List.of(Consistency.LINEARIZABLE, new Consistency.Stale(Optional.empty()))) {
      Outcome read =
          cluster.ask(
              node, (store, until) -> store.read(CARTS, SimClient.bytes("a"), consistency, until));
      assertEquals(limit, ((Outcome.NoQuorum) read).limit());
    }
    ScanResult page =
        cluster.ask(
            node,
            (store, until) ->
                store.scan(
                    CARTS,
                    new ScanRequest(
                        KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 10, 1 << 20),
                    until));
    assertEquals(limit, ((Outcome.NoQuorum) ((ScanResult.Refused) page).why()).limit());
  }

  private String write(SimNode at, Command.Write... writes) {
    var group = new WriteGroup(List.of(writes));
    return text(cluster.ask(at, (store, until) -> store.writeGroup(CARTS, group, until)));
  }

  private String read(SimNode at, int bytesMax, String... keys) {
    var group = new ReadGroup(Stream.of(keys).map(SimClient::bytes).toList(), bytesMax);
    return text(cluster.ask(at, (store, until) -> store.readGroup(CARTS, group, until)));
  }

  private String readHere(SimNode at, String key) {
    var here = new Consistency.Stale(Optional.empty());
    return text(
        cluster.ask(
            at, (store, until) -> List.of(store.read(CARTS, SimClient.bytes(key), here, until))));
  }

  private static String text(List<? extends Outcome> outcomes) {
    return outcomes.stream()
        .map(
            outcome ->
                switch (outcome) {
                  case Outcome.Found found -> new String(found.value(), UTF_8);
                  case Outcome.Missing _ -> "-";
                  default -> outcome.getClass().getSimpleName();
                })
        .collect(Collectors.joining(" "));
  }
}
