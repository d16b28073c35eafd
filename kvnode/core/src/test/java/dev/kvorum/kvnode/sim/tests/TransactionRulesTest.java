package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.clients.SimClient.bytes;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.log.DiskSpaceLimits;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.RecordLookup;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.TransactionTables;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.Snapshot;
import dev.kvorum.kvnode.shard.route.StepResult;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions across shards in a whole cluster. Each node has replicas of all shards. */
class TransactionRulesTest {
  private static final String DEFAULT = ClusterState.DEFAULT_KEYSPACE;
  private static final List<String> KEYS = IntStream.range(0, 12).mapToObj(i -> "txn" + i).toList();

  private final DirectedCluster cluster =
      DirectedCluster.of(
          new Scenario.Shape(3, 3, 3, EngineKind.MEMORY),
          DirectedCluster.ROOMY,
          DirectedCluster.WAL);

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 6, 2})
  void ruleT3_aCoordinatorThatDiesAtAnyPointLeavesAllOrNothing(int shards) {
    cluster.raiseLevel();
    cluster.write(putAll("first"));
    cluster.reshard(shards);
    Set<Boolean> committed = new HashSet<>();
    for (int steps = 0; !committed.contains(true) || steps < 60; steps += 1 + steps / 3) {
      String value = "after " + steps;
      SimNode coordinator = cluster.node(steps % 3);
      List<Outcome.OfWrite> answer =
          cluster.begin(
              coordinator, (store, deadline) -> store.write(DEFAULT, putAll(value), deadline));
      IntStream.range(0, steps).forEach(_ -> cluster.step());
      boolean wasAcknowledged = answer.stream().anyMatch(Outcome.Committed.class::isInstance);
      cluster.kill(coordinator);
      long killed = cluster.now();
      // The home has no locks, and may still get the decision after its keys were read.
      KEYS.forEach(key -> get(cluster.others(coordinator).getFirst(), key));
      Set<String> values = new HashSet<>();
      KEYS.forEach(key -> values.add(text(get(cluster.others(coordinator).getFirst(), key))));
      assertEquals(1, values.size(), values::toString);
      assertTrue(!wasAcknowledged || values.contains(value));
      assertTrue(shards != 3 || cluster.now() - killed < 1_500 * MILLI, "usable within 1.5 s");
      committed.add(values.contains(value));
      cluster.boot(coordinator);
      cluster.pass(2_000);
    }
    assertEquals(Set.of(true, false), committed);
    cluster.until("nothing is left", () -> tables().allMatch(TransactionTables::isEmpty));
  }

  /** The number of an attempt becomes a fence, above which its node has to go on for good. */
  @ParameterizedTest
  @ValueSource(longs = {-57, 1, 273})
  void ruleA24_theDateOfAMinorityGetsIntoNoAttempt(long years) {
    cluster.raiseLevel();
    SimNode wrong = cluster.node(2);
    cluster.write(wrong, putAll("first"));
    cluster.pass(1_000);
    wrong.clock().jump(Duration.ofDays(365 * years).toMillis());
    cluster.kill(wrong);
    cluster.isolate(wrong);
    cluster.boot(wrong);
    List<Outcome.OfWrite> answer =
        cluster.begin(wrong, (store, until) -> store.write(DEFAULT, putAll("second"), until));
    cluster.pass(100);
    cluster.rejoin(wrong);

    Set<AttemptId> seen = attemptsUntil(answer);
    if (years < 0) { // the node can't tell its date from a pause of its machine (rule A31)
      assertInstanceOf(Outcome.Busy.class, answer.getFirst());
      cluster.pass(3_000);
      answer = cluster.begin(wrong, (store, until) -> store.write(DEFAULT, putAll("third"), until));
      seen.addAll(attemptsUntil(answer));
    }

    assertInstanceOf(Outcome.Committed.class, answer.getFirst());
    long highest = seen.stream().mapToLong(AttemptId::number).max().orElseThrow();
    assertTrue(highest / 1_000 < cluster.node(0).clock().wallMillis() + 1_000, seen::toString);
  }

  private Set<AttemptId> attemptsUntil(List<Outcome.OfWrite> answer) {
    Set<AttemptId> seen = new HashSet<>();
    cluster.until(
        "it ends",
        () -> {
          seen.addAll(attempts());
          return !answer.isEmpty();
        });
    return seen;
  }

  @Test
  void aLockInAQuietShardIsResolvedAndItsReadersAndWritersWait() {
    cluster.raiseLevel();
    lock(Commands.put("txn0", "never"), 1);
    long locked = cluster.now();
    assertInstanceOf(
        Outcome.Missing.class,
        cluster.ask(
            cluster.node(0),
            (store, deadline) ->
                store.read(
                    DEFAULT, bytes("txn0"), new Consistency.Stale(Optional.empty()), deadline)));
    assertEquals(
        new Outcome.Locked(),
        briefly(
            (store, deadline) ->
                store.read(DEFAULT, bytes("txn0"), Consistency.LINEARIZABLE, deadline)));
    assertEquals(
        new Outcome.Locked(),
        briefly((store, deadline) -> store.write(DEFAULT, Commands.delete("txn0"), deadline)));
    assertEquals(
        new ScanResult.Refused(new Outcome.Locked()),
        briefly((store, deadline) -> store.scan(DEFAULT, scanOf(KeyRange.ALL), deadline)));
    assertInstanceOf(
        ScanResult.Page.class,
        briefly(
            (store, deadline) ->
                store.scan(DEFAULT, scanOf(KeyRange.prefix(bytes("txn1"))), deadline)));
    assertInstanceOf(Outcome.Created.class, cluster.write(Commands.put("txn0", "later")));
    assertTrue(cluster.now() - locked < 2_500 * MILLI);
  }

  @Test
  void ofTheWritesThatAShardRefusesAsBusyAFewOfEachUserWait() {
    cluster.raiseLevel();
    lock(Commands.put("txn0", "never"), 1);
    for (SimNode node : cluster.nodes()) {
      HeapAccount requests = node.heap.account(HeapShare.REQUESTS);
      requests.add(requests.limitBytes());
    }

    var noisy = Stream.generate(() -> beginPutAs("noisy")).limit(100).toList();
    cluster.pass(200);
    var quiet = beginPutAs("quiet");

    assertEquals(91, Collections.frequency(noisy, List.of(new Outcome.Busy(Limit.LOCK_QUEUE))));
    cluster.until("the lock is gone", () -> !quiet.isEmpty());
    assertFalse(quiet.getFirst() instanceof Outcome.Refusal, quiet::toString);
  }

  private List<Outcome.OfWrite> beginPutAs(String user) {
    var requester = new Requester(new Tenant(user, DEFAULT), () -> false);
    return cluster.begin(
        cluster.node(0),
        (store, deadline) ->
            Requester.binding(() -> requester)
                .call(
                    () -> store.write(DEFAULT, Commands.put("txn0", user), deadline + 5 * SECOND)));
  }

  @Test
  void anAttemptThatPreparesManyPartsInOrderKeepsItsLocksLonger() {
    cluster.raiseLevel();
    lock(Commands.put("txn0", "never"), 60);

    cluster.pass(4_500);
    assertEquals(1, attempts().size());
    cluster.pass(1_000);
    assertEquals(Set.of(), attempts());
  }

  /** A deadlock would last until recovery, which begins after 2 s. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  @Tag("gate")
  void ruleT9_transactionsThatShareKeysNeverWaitForEachOtherInACircle(int seed) {
    cluster.raiseLevel();
    cluster.reshard(6);
    cluster.pass(20_000);
    var random = new Random(seed);
    for (int round = 0; round < 20; round++) {
      long began = cluster.now();
      List<Transaction> some = new ArrayList<>();
      for (int i = 0; i < 9; i++) {
        List<Transaction.Op> puts = new ArrayList<>(putAll("x").operations());
        Collections.shuffle(puts, random);
        some.add(new Transaction(puts.subList(0, random.nextInt(1, 9)), Optional.empty()));
      }
      writeAtOnce(some).forEach(outcome -> assertInstanceOf(Outcome.Committed.class, outcome));
      assertTrue(cluster.now() - began < 1_500 * MILLI);
    }
  }

  @Test
  void eachNodeFindsTheRecordOfARetryAlsoWithoutAReplica() {
    cluster.raiseLevel();
    cluster.createKeyspace(
        "alone",
        EngineKind.MEMORY,
        List.of(List.of(cluster.node(0).id()), List.of(cluster.node(1).id())),
        KeyspaceMode.RAFT);
    cluster.pass(10_000);
    for (RequestId id :
        List.of(
            new IdempotencyKey(bytes("id")), ScriptedLog.writer(1, 1), ScriptedLog.writer(2, 2))) {
      var write = new Transaction(putAll("x").operations(), Optional.of(id));
      assertEquals(List.of(false, false, false), findRecord(write));
      assertInstanceOf(
          Outcome.Committed.class,
          briefly((store, deadline) -> store.write("alone", write, deadline)));
      assertEquals(List.of(true, true, true), findRecord(write));
    }
    for (int sequence = 1; sequence <= 3; sequence++) {
      var other =
          new Transaction(putAll("y").operations(), Optional.of(ScriptedLog.writer(2, sequence)));
      assertEquals(
          Collections.nCopies(3, sequence != 2),
          findRecord(other),
          "only the same number adds to a record");
    }
  }

  @Test
  void anAttemptKeepsItsMemoryUntilItsLastStep() {
    cluster.raiseLevel();
    HeapAccount requests = cluster.node(0).heap.account(HeapShare.REQUESTS);
    cluster.write(putAll("x"));
    cluster.others(cluster.node(0)).forEach(cluster::kill);
    assertEquals(new Outcome.NoLeader(), cluster.write(cluster.node(0), putAll("y")));
    assertTrue(requests.usedBytes() > 0, "it still tries to release its locks");
    cluster.pass(3_000);
    assertEquals(0, requests.usedBytes());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 12})
  void aBatchThatOnlyReadsLeavesNoRecordAndWorksOnAFullDiskAsOneThatDeletes(int keys) {
    cluster.raiseLevel();
    cluster.write(putAll("x"));
    cluster.nodes().forEach(TransactionRulesTest::fillDisk);
    cluster.pass(3_000);
    assertEquals(new Outcome.DiskFull(), cluster.write(putAll("y")));
    List<Transaction.Op> lines = new ArrayList<>();
    for (String key : KEYS.subList(0, keys)) {
      lines.add(new Transaction.Get(bytes(key)));
      lines.add(new Transaction.Check(bytes(key), new Condition.Present()));
    }
    for (RequestId id : List.of(new IdempotencyKey(bytes("id")), ScriptedLog.writer(1, 1))) {
      assertInstanceOf(
          Outcome.Committed.class, cluster.write(new Transaction(lines, Optional.of(id))));
    }
    cluster.pass(1_000);
    assertEquals(
        0,
        cluster.node(0).replicas().stream()
            .mapToLong(replica -> replica.machine().footprint().idempotencyBytes())
            .sum());
    lines.add(Commands.delete("txn0"));
    assertInstanceOf(
        Outcome.Committed.class, cluster.write(new Transaction(lines, Optional.empty())));
  }

  @Test
  void aCommitIsFinishedAboveTheQuotaWhichRefusesNewTransactions() {
    killTheCoordinatorAfterItsCommit();
    cluster.propose(new KeyspaceCommand.SetQuota(Keyspace.FIRST, 1));
    cluster.until(
        "the keyspace is full",
        () -> cluster.node(1).map().orElseThrow().keyspace(DEFAULT).orElseThrow().full());
    assertEquals(new Outcome.QuotaExceeded(), cluster.write(cluster.node(1), putAll("third")));
    KEYS.forEach(key -> assertEquals("second", text(get(cluster.node(1), key))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCommitIsFinishedWithAFullHeapOrDiskWhichRefusesNewTransactions(boolean isDisk) {
    killTheCoordinatorAfterItsCommit();
    assertNotEquals(Set.of(), attempts());

    for (SimNode node : cluster.others(cluster.node(0))) {
      if (isDisk) {
        fillDisk(node);
      } else {
        Stream.of(HeapShare.MEMORY_ENGINE, HeapShare.IDEMPOTENCY)
            .map(node.heap::account)
            .forEach(account -> account.add(account.limitBytes()));
      }
    }
    KEYS.forEach(key -> assertEquals("second", text(get(cluster.node(1), key))));
    assertEquals(
        isDisk ? new Outcome.DiskFull() : new Outcome.MemoryFull(),
        cluster.write(cluster.node(1), putAll("third")));
    KEYS.forEach(key -> assertEquals("second", text(get(cluster.node(1), key))));
  }

  @Test
  void aHolderRenewsItsLeaseWhileATransactionThatChecksItWaitsForItsHome() {
    cluster.raiseLevel();
    cluster.write(Commands.put("txn-lease", "mine"));
    var renewal = new Command.Touch(bytes("txn-lease"), 1_000, Condition.ALWAYS, Optional.empty());
    cluster.write(renewal);
    lock(new Transaction.Check(bytes("txn-lease"), Condition.ALWAYS), 60);

    int renewals = 0;
    for (; !attempts().isEmpty(); renewals++) {
      assertInstanceOf(
          Outcome.Replaced.class,
          briefly((store, deadline) -> store.write(DEFAULT, renewal, deadline)));
      cluster.pass(400);
    }
    assertTrue(renewals >= 10, renewals + " renewals");
    assertEquals("mine", text(get(cluster.node(1), "txn-lease")));
  }

  @Test
  void ruleB14_manySnapshotsLeaveTheWritesMostOfTheTime() {
    cluster.raiseLevel();
    cluster.write(putAll("x"));
    List<ScanResult> snapshots = new ArrayList<>();
    int alone = putsInASecond(_ -> {});
    int beside =
        putsInASecond(
            node ->
                node.serve(
                    store -> {
                      try (Snapshot snapshot = store.snapshot(DEFAULT)) {
                        snapshots.add(
                            snapshot.scan(
                                scanOf(KeyRange.ALL), node.clock().nanos() + 100 * MILLI));
                      }
                    }));
    assertTrue(beside > 0.9 * alone, beside + " puts, and " + alone + " without snapshots");
    long pages = snapshots.stream().filter(ScanResult.Page.class::isInstance).count();
    assertTrue(pages >= 2 && pages < beside / 10, pages + " snapshots");
    assertTrue(snapshots.contains(new ScanResult.Refused(new Outcome.Busy(Limit.SNAPSHOT_PAUSES))));
  }

  @Test
  void aLeaderlessKeyspaceHasNeitherTransactionsNorSnapshots() {
    cluster.raiseLevel();
    cluster.createKeyspace("carts", 2, KeyspaceMode.LEADERLESS, _ -> true);
    cluster.until(
        "it serves",
        () ->
            cluster.node(1).map().orElseThrow().keyspace("carts").isPresent()
                && cluster.isServing("carts"));
    cluster.pass(500);
    var refusal = new Outcome.NeedsRaft("carts");
    assertEquals(
        refusal, briefly((store, deadline) -> store.write("carts", putAll("x"), deadline)));
    assertEquals(
        new ScanResult.Refused(refusal),
        briefly((store, deadline) -> store.snapshot("carts").scan(scanOf(KeyRange.ALL), deadline)));
  }

  private void killTheCoordinatorAfterItsCommit() {
    cluster.raiseLevel();
    cluster.write(putAll("first"));
    cluster.until("it is finished", () -> attempts().isEmpty());
    List<Outcome.OfWrite> answer =
        cluster.begin(
            cluster.node(0), (store, deadline) -> store.write(DEFAULT, putAll("second"), deadline));
    cluster.until("it is decided", () -> !answer.isEmpty());
    cluster.kill(cluster.node(0));
  }

  private static void fillDisk(SimNode node) {
    long lowBytes = DiskSpaceLimits.of(DirectedCluster.WAL).lowBytes();
    node.disk().faults().limitCapacity(node.disk().usedBytes() + lowBytes / 2);
  }

  /** Through all nodes, beginning with the first. */
  private List<Outcome.OfWrite> writeAtOnce(List<Transaction> transactions) {
    List<List<Outcome.OfWrite>> answers = new ArrayList<>();
    for (Transaction each : transactions) {
      answers.add(
          cluster.begin(
              cluster.node(answers.size() % 3),
              (store, deadline) -> store.write(DEFAULT, each, deadline)));
    }
    cluster.until("all are answered", () -> answers.stream().noneMatch(List::isEmpty));
    return answers.stream().map(List::getFirst).toList();
  }

  private List<Boolean> findRecord(Command write) {
    var lookup = RecordLookup.of(write);
    List<Boolean> found = new ArrayList<>();
    for (SimNode node : cluster.nodes()) {
      node.serveAdmin(
          core ->
              found.add(
                  core.router()
                      .recordedWrites("alone", lookup, node.clock().nanos() + SECOND)
                      .get(0)));
    }
    cluster.pass(1_000);
    return found;
  }

  private int putsInASecond(Consumer<SimNode> besideEach) {
    int puts = 0;
    for (long end = cluster.now() + SECOND; cluster.now() < end; puts++) {
      besideEach.accept(cluster.node(puts % 3));
      cluster.write(Commands.put("txn0", "y"));
    }
    return puts;
  }

  /** By a coordinator that never goes on. */
  private void lock(Transaction.Op operation, int serialParts) {
    var step =
        new TransactionStep.Prepare(
            new AttemptId(42, 1, 1, -1, serialParts), List.of(operation), 0, true);
    List<StepResult> results = new ArrayList<>();
    SimNode node = cluster.node(0);
    node.serveAdmin(
        core ->
            core.router().send(Keyspace.FIRST, step, node.clock().nanos() + SECOND, results::add));
    cluster.until("the key is locked", () -> !results.isEmpty());
    assertInstanceOf(Outcome.Prepared.class, results.getFirst().outcome());
  }

  private <T> T briefly(BiFunction<KeyValueStore, Long, T> request) {
    return cluster.ask(
        cluster.node(1),
        (store, _) -> request.apply(store, cluster.node(1).clock().nanos() + 300 * MILLI));
  }

  private Outcome.OfRead get(SimNode at, String key) {
    return cluster.ask(
        at,
        (store, deadline) -> store.read(DEFAULT, bytes(key), Consistency.LINEARIZABLE, deadline));
  }

  private static String text(Outcome.OfRead read) {
    return new String(assertInstanceOf(Outcome.Found.class, read).value(), StandardCharsets.UTF_8);
  }

  private Stream<TransactionTables> tables() {
    return cluster.nodes().stream()
        .flatMap(node -> node.replicas().stream())
        .flatMap(
            replica -> replica.machine().keyValues().map(KeyValueMachine::transactions).stream());
  }

  private Set<AttemptId> attempts() {
    return tables()
        .flatMap(tables -> tables.locks().attempts().stream())
        .collect(Collectors.toSet());
  }

  private static ScanRequest scanOf(KeyRange range) {
    return new ScanRequest(range, Direction.FORWARD, Consistency.LINEARIZABLE, 100, 1 << 20);
  }

  private static Transaction putAll(String value) {
    return new Transaction(
        KEYS.stream().<Transaction.Op>map(key -> Commands.put(key, value)).toList(),
        Optional.empty());
  }
}
