package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.delete;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.named;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.UserCommand;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.checkers.WriterHistory;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Leaders refuse what a node of the shard has no heap for, and take writes again by themselves. */
class HeapRulesTest {
  private static final long SMALL = 2 << 20;
  private static final String VALUE = "v".repeat(10_000);
  private DirectedCluster cluster;
  private int written;

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void aFullMemoryKeyspaceRefusesPutsUntilKeysAreDeleted(KeyspaceMode mode) {
    start(EngineKind.MEMORY, 1);
    cluster.createKeyspace("cache", 2, mode, _ -> true);
    cluster.until("it serves", () -> cluster.isServing("cache"));
    cluster.nodes().forEach(node -> restartWith(node, SMALL));

    assertEquals(new Outcome.MemoryFull(), fill("cache", i -> put("k" + i, VALUE)));
    cluster.nodes().forEach(node -> assertNearlyFull(node, HeapShare.MEMORY_ENGINE));
    assertInstanceOf(Outcome.Created.class, cluster.write(put("other", VALUE)));

    cluster.nodes().forEach(node -> restartWith(node, SMALL));
    for (SimNode node : cluster.nodes()) {
      assertEquals(new Outcome.MemoryFull(), write(node, "cache", put("k" + written, VALUE)));
    }
    for (int i = 0; i < 10; i++) {
      assertInstanceOf(Outcome.Deleted.class, write(cluster.node(0), "cache", delete("k" + i)));
    }
    cluster.pass(1_000);
    assertTrue(isStored(write(cluster.node(0), "cache", put("k" + written, VALUE))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderRefusesForAFollowerWithASmallerHeap(boolean isDown) {
    start(EngineKind.MEMORY, 1);
    SimNode small = cluster.node(2);
    restartWith(small, SMALL);
    cluster.transferLeadership(cluster.node(0));
    if (isDown) {
      cluster.kill(small);
    }
    assertEquals(new Outcome.MemoryFull(), fill("default", i -> put("k" + i, VALUE)));
    assertEquals(cluster.node(0), cluster.leader());
    cluster.boot(small);
    cluster.untilConverged();
    assertNearlyFull(small, HeapShare.MEMORY_ENGINE);
  }

  /** The node that takes the writes has plenty of room, so only the reports can warn it. */
  @Test
  void aLightUserKeepsAReserveOfRecordsOnTheFullestNodeOfTheShard() {
    start(EngineKind.MEMORY, 1);
    for (String user : List.of("heavy", "light")) {
      long revision = cluster.map().access().revision();
      cluster.propose(new UserCommand.PutUser(revision, user, List.of(), AdminLevel.NONE));
    }
    restartWith(cluster.node(0), 4 * SMALL);
    restartWith(cluster.node(2), SMALL);
    cluster.transferLeadership(cluster.node(0));
    cluster.pass(1_000);

    Outcome.OfWrite outcome;
    do {
      outcome = writeLargeRecord("heavy");
    } while (outcome instanceof Outcome.Committed && written < 1_000);
    assertInstanceOf(Outcome.IdempotencyTableFull.class, outcome);
    for (int i = 0; i < 10; i++) {
      assertInstanceOf(Outcome.Committed.class, writeLargeRecord("light"));
    }
  }

  /** The record of a transaction grows with its operations. */
  private Outcome.OfWrite writeLargeRecord(String user) {
    Command.Put put = put(user, "v");
    List<Transaction.Op> operations =
        new ArrayList<>(
            Collections.nCopies(64, new Transaction.Check(put.key(), Condition.ALWAYS)));
    operations.add(put);
    var id = new IdempotencyKey((user + written++).getBytes(StandardCharsets.UTF_8));
    var transaction = new Transaction(operations, Optional.of(id));
    var requester = new Requester(new Tenant(user, "default"), () -> false);
    return cluster.ask(
        cluster.node(0),
        (store, deadline) ->
            Requester.binding(() -> requester)
                .call(() -> store.write("default", transaction, deadline)));
  }

  @Test
  void aLeaderlessWriteThatOnlyAMinorityHasRoomForIsUnknownAtOnce() {
    start(EngineKind.MEMORY, 1);
    cluster.createKeyspace("cache", 1, KeyspaceMode.LEADERLESS, _ -> true);
    cluster.until("it serves", () -> cluster.isServing("cache"));
    cluster.others(cluster.node(0)).forEach(node -> restartWith(node, SMALL));
    fill("cache", i -> put("k" + i, VALUE));
    long before = cluster.now();
    assertEquals(new Outcome.Unknown(), write(cluster.node(0), "cache", put("more", VALUE)));
    assertTrue(cluster.now() - before < Duration.ofSeconds(1).toNanos());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void putsThatOnlyReplaceAValueNeverFindTheMemoryFull(boolean isLeaderSmall) {
    start(EngineKind.MEMORY, 1);
    restartWith(cluster.node(isLeaderSmall ? 0 : 2), SMALL);
    cluster.transferLeadership(cluster.node(0));
    cluster.pass(1_000);

    List<List<Outcome.OfWrite>> answers = new ArrayList<>();
    for (int i = 0; i < 120; i++) {
      answers.add(
          cluster.begin(
              cluster.node(0), (store, until) -> store.write("default", put("k", VALUE), until)));
    }
    cluster.pass(1_000);

    assertEquals(
        List.of(new Outcome.Busy(Limit.BORROWED_MEMORY)),
        answers.stream()
            .map(List::getFirst)
            .filter(Outcome.Refusal.class::isInstance)
            .distinct()
            .toList());
  }

  @Test
  void writesThatAreNotAppliedYetCount() {
    start(EngineKind.MEMORY, 1);
    cluster.nodes().forEach(node -> restartWith(node, SMALL));
    for (int i = 0; i < 70; i++) {
      cluster.write(put("k" + i, VALUE));
    }
    for (int i = 0; i < 40; i++) {
      cluster.offer(cluster.leader(), cluster.shard(), put("burst" + i, VALUE));
    }
    cluster.pass(1_000);
    assertNearlyFull(cluster.leader(), HeapShare.MEMORY_ENGINE);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void idempotencyRecordsOfAllShardsShareOneLimitAndExpireWhileIdle(EngineKind engine) {
    start(engine, 2);
    cluster.nodes().forEach(node -> restartWith(node, SMALL / 2));
    assertEquals(new Outcome.IdempotencyTableFull(), fill("default", HeapRulesTest::keyed));
    cluster.nodes().forEach(node -> assertNearlyFull(node, HeapShare.IDEMPOTENCY));
    assertInstanceOf(Outcome.Created.class, cluster.write(keyed(0)), "a repeat is answered");
    assertInstanceOf(Outcome.Created.class, cluster.write(put("plain", "")));

    cluster.pass(Duration.ofMinutes(12).toMillis());
    cluster
        .nodes()
        .forEach(node -> assertEquals(0, node.heap.account(HeapShare.IDEMPOTENCY).usedBytes()));
    assertTrue(isStored(cluster.write(keyed(written))));
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void writersShareThatLimitAndASplitWaitsForRoomToCopyThem(EngineKind engine) {
    start(engine, 1);
    cluster.nodes().forEach(node -> restartWith(node, SMALL / 2));
    assertEquals(new Outcome.IdempotencyTableFull(), fill("default", i -> ofWriter(i, 1)));
    assertInstanceOf(Outcome.Created.class, cluster.write(ofWriter(0, 1)), "a repeat is answered");
    assertTrue(isStored(cluster.write(ofWriter(0, 2))), "a known writer goes on");

    cluster.reshard(2);
    cluster.pass(10_000);
    cluster.nodes().forEach(node -> assertNearlyFull(node, HeapShare.IDEMPOTENCY));
    assertEquals(
        List.of(),
        cluster.replica(cluster.leader()).machine().shardState().orElseThrow().children());

    cluster.nodes().forEach(node -> restartWith(node, 2 * SMALL));
    cluster.until(
        "the split ends",
        () -> cluster.shards().size() == 2 && cluster.map().operations().isEmpty());
  }

  @Test
  void oneKeyspaceLeavesAPartOfThatLimitToTheOthers() {
    start(EngineKind.ROCKSDB, 4);
    cluster.createKeyspace("other", 1, KeyspaceMode.RAFT, _ -> true);
    cluster.until("it serves", () -> cluster.isServing("other"));
    cluster.nodes().forEach(node -> restartWith(node, SMALL / 2));
    assertEquals(new Outcome.IdempotencyTableFull(), fill("default", i -> ofWriter(i, 1)));
    int first = written;
    assertEquals(new Outcome.IdempotencyTableFull(), fill("other", HeapRulesTest::keyed));
    assertTrue(written - first > first / 5, first + ", and then " + (written - first));
  }

  private void start(EngineKind engine, int shards) {
    cluster =
        DirectedCluster.of(
            new Scenario.Shape(3, shards, 3, engine), DirectedCluster.ROOMY, DirectedCluster.WAL);
    cluster.raiseLevel();
  }

  private void restartWith(SimNode node, long heapBytes) {
    cluster.kill(node);
    node.heap.resize(heapBytes);
    cluster.boot(node);
    cluster.pass(2_000);
  }

  /** Returns the first outcome that is no success. */
  private Outcome fill(String keyspace, IntFunction<Command> commands) {
    for (; written < 2_000; written++) {
      Outcome outcome = write(cluster.node(0), keyspace, commands.apply(written));
      if (!isStored(outcome)) {
        return outcome;
      }
    }
    throw new AssertionError("no write was refused");
  }

  private Outcome write(SimNode at, String keyspace, Command command) {
    return cluster.ask(at, (store, deadline) -> store.write(keyspace, command, deadline));
  }

  private static Command keyed(int i) {
    return named("n" + i, put("k" + i % 16, ""));
  }

  private static Command ofWriter(int writer, long sequence) {
    return ScriptedLog.with(
        ScriptedLog.writer(writer, sequence),
        put(WriterHistory.PREFIX + writer % 16, writer + "." + sequence));
  }

  private static boolean isStored(Outcome outcome) {
    return outcome instanceof Outcome.Created || outcome instanceof Outcome.Replaced;
  }

  private static void assertNearlyFull(SimNode node, HeapShare share) {
    HeapAccount account = node.heap.account(share);
    long percent = 100 * account.usedBytes() / account.limitBytes();
    assertTrue(percent >= 50 && percent < 100, share + " is at " + percent + " %");
  }
}
