package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.add;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.delete;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.named;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.putKeepingTtl;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.touch;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.transaction;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.Transaction.Check;
import dev.kvorum.kvnode.shard.machine.command.Transaction.Get;
import dev.kvorum.kvnode.shard.machine.command.Transaction.Op;
import dev.kvorum.kvnode.shard.machine.command.TransactionPart;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep.Decide;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep.Finish;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep.Forget;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep.Prepare;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep.Resolve;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.entry.DeleteKeys;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.StepCodec;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.read.EngineReader;
import dev.kvorum.kvnode.shard.machine.read.RowMerge;
import dev.kvorum.kvnode.shard.machine.read.ShardRows;
import dev.kvorum.kvnode.shard.machine.read.ShardView;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardChanges;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The steps of transactions in one state machine, which is both a part and the home. */
class LockingTest {
  private static final int ROOM = Transaction.VALUE_BYTES_MAX;
  private static final Outcome LOCKED = new Outcome.Locked();

  @AutoClose private OpenEngines engines;
  private KeyValueMachine machine;
  private ScriptedLog log;

  @BeforeEach
  void open(@TempDir Path folder) {
    engines = new OpenEngines(folder);
    use(EngineUnderTest.MEMORY);
  }

  private void use(EngineUnderTest engine) {
    machine = ScriptedLog.machine(engines.open(engine));
    log = new ScriptedLog(machine);
  }

  @ParameterizedTest
  @EnumSource(EngineUnderTest.class)
  void aCommitGivesThePreparedOutcomesAlsoAfterARestart(EngineUnderTest engine) {
    use(engine);
    log.applyAll(put("old", "1"), put("gone", "x"), put("number", "40", 5_000));
    Prepare prepare =
        prepare(
            1, put("new", "n"), put("old", "2"), delete("gone"), add("number", 2), delete("none"));
    var prepared = (Outcome.Prepared) log.apply(prepare);
    assertEquals(
        new Outcome.Prepared(
            4,
            List.of(
                new Outcome.Created(5),
                new Outcome.Replaced(6),
                new Outcome.Deleted(7),
                new Outcome.Added(8, 42, false),
                new Outcome.NothingToDelete())),
        prepared);
    var decided = (Outcome.Decided) log.apply(decide(prepare, prepared, put("home", "h")));
    machine.reload();
    assertEquals(LOCKED, read("new"));
    assertEquals(prepared, log.apply(prepare));
    assertEquals(decided, log.apply(new Resolve(prepare.attempt())));
    log.passMillis(1_000).apply(finish(prepare, decided.tickets()));
    assertEquals("n 5 for ever", text("new"));
    assertEquals("2 6 for ever", text("old"));
    assertEquals("42 8 4000", text("number"));
    assertInstanceOf(Outcome.Missing.class, read("gone"));
    log.apply(new Forget(List.of(prepare.attempt())));
    machine.reload();
    assertTrue(machine.transactions().isEmpty());
    assertEquals(0, machine.footprint().idempotencyBytes());
  }

  @Test
  void theDeletionOfARangeStopsAtALockedKey() { // safety rule A21
    log.applyAll(put("a", "1"), put("b", "1"), put("c", "1", 500));
    Prepare prepare = prepare(1, put("b", "2"));
    log.apply(prepare);
    assertEquals(LOCKED, deleteKeys(KeyRange.ALL));
    log.apply(finish(prepare, Tickets.NONE));
    log.passMillis(1_000);
    assertEquals(new Outcome.KeysDeleted(2, 9, Optional.empty()), deleteKeys(KeyRange.ALL));
    assertEquals(List.of(), scanned());
  }

  private Outcome deleteKeys(KeyRange range) {
    byte[] command = new DeleteKeys(HashRange.ALL, range, 9, 10).encode();
    return ScriptedLog.apply(machine, List.of(log.append(command))).getFirst();
  }

  @Test
  void aPreparedPutKeepsTheDeadlineAlsoIfThatPassesBeforeTheCommit() { // safety rule A33
    log.applyAll(put("long", "old", 5_000), put("short", "old", 500));
    Prepare prepare = prepare(1, putKeepingTtl("long", "new"), putKeepingTtl("short", "new"));
    var prepared = (Outcome.Prepared) log.apply(prepare);
    var decided = (Outcome.Decided) log.apply(decide(prepare, prepared, put("home", "h")));
    machine.reload();

    log.passMillis(1_000).apply(finish(prepare, decided.tickets()));
    log.cleanUp(10);

    assertEquals(FeatureLevel.KEPT_TTLS, prepare.featureLevel());
    assertEquals("new 4 4000", text("long"));
    assertEquals(Optional.empty(), machine.engine().get(EngineKeys.data(bytes("short"))));
  }

  @Test
  void sharedLocksAdmitReadsAndASingleTouchAndNoOtherWrite() {
    log.applyAll(put("read", "1"), put("written", "1"));
    log.apply(prepare(1, new Get(bytes("read")), put("written", "2")));
    assertEquals(LOCKED, log.apply(put("read", "2")));
    assertEquals(LOCKED, log.apply(transaction(touch("read", 9))));
    assertEquals(LOCKED, log.apply(prepare(2, delete("read"))));
    assertEquals(LOCKED, log.apply(touch("written", 9)));
    assertEquals(LOCKED, log.apply(transaction(new Get(bytes("written")))));
    assertEquals(new Outcome.Replaced(1), log.apply(touch("read", 9)));
    assertInstanceOf(Outcome.Prepared.class, log.apply(prepare(3, new Get(bytes("read")))));
    assertEquals(
        List.of(Outcome.NotDone.class, Outcome.Created.class),
        ((Outcome.GroupWritten)
                log.apply(new WriteGroup(List.of(put("read", "2"), put("free", "1")))))
            .writes().stream().map(Object::getClass).toList());
  }

  @Test
  void aCheckedDeadlineStaysUntilTheFinishAndFailsAfterATouch() {
    log.apply(put("lease", "mine", 5_000));
    long deadline = ((Outcome.Found) read("lease")).deadlineMillis().orElseThrow();
    var check = new Check(bytes("lease"), new Condition.Untouched(1, deadline));
    Prepare prepare = prepare(1, check, new Get(bytes("lease")));
    var prepared = (Outcome.Prepared) log.apply(prepare);
    machine.reload();

    assertEquals(LOCKED, log.apply(touch("lease", 5_000)));
    log.passMillis(1).apply(finish(prepare, tickets(prepare, prepared)));
    assertInstanceOf(Outcome.Committed.class, log.apply(transaction(check)));
    assertEquals(new Outcome.Replaced(1), log.apply(touch("lease", 5_000)));
    assertInstanceOf(Outcome.NotCommitted.class, log.apply(transaction(check)));
  }

  @Test
  void aRefusalForALockIsNotRememberedForTheRepeat() {
    Prepare prepare = prepare(1, put("a", "1"));
    log.apply(prepare);
    assertEquals(LOCKED, log.apply(named("once", put("a", "2"))));
    log.apply(finish(prepare, Tickets.NONE));
    assertInstanceOf(Outcome.Created.class, log.apply(named("once", put("a", "2"))));
  }

  @Test
  void aLateDecisionDoesNothingAfterAnAbortOrBehindTheFence() {
    Prepare prepare = prepare(7, put("a", "1"));
    Decide decide = decide(prepare, (Outcome.Prepared) log.apply(prepare), put("home", "h"));
    assertEquals(Outcome.Decided.ABORTED, log.apply(new Resolve(prepare.attempt())));
    assertEquals(Outcome.Decided.ABORTED, log.apply(decide));
    log.apply(new Forget(List.of(prepare.attempt())));
    machine.reload();
    assertEquals(new Outcome.Forgotten(7), log.apply(decide));
    assertInstanceOf(Outcome.Missing.class, read("home"));
    assertEquals(
        Outcome.Decided.ABORTED,
        log.apply(new Resolve(new AttemptId(2, 1, 3, 0, 1))),
        "another node");
  }

  @Test
  void aLatePrepareIsNotCommittedAgain() {
    Prepare prepare = prepare(1, add("a", 1));
    Finish finish = finish(prepare, tickets(prepare, (Outcome.Prepared) log.apply(prepare)));
    ScriptedLog.apply(
        machine, List.of(log.append(finish), log.append(prepare), log.append(finish)));
    assertEquals("1 2 for ever", text("a"));
  }

  @Test
  void onlyTheFirstFailureOfAllPartsIsNamed() {
    Prepare prepare = prepare(1, put("a", "1"), put("b", "1", new Condition.Present()));
    var decided =
        (Outcome.Decided)
            log.apply(decide(prepare, (Outcome.Prepared) log.apply(prepare), touch("home", 1)));
    var failed = new Outcome.PreconditionFailed(OptionalLong.empty());
    assertEquals(
        new Outcome.Decided(
            Optional.of(
                new Outcome.NotCommitted(List.of(Outcome.NOT_DONE, failed, Outcome.NOT_DONE))),
            Tickets.NONE),
        decided);
  }

  @Test
  void aWatchOfAllChangesHasTheEtagsOfThePreparedOutcomes() {
    log.apply(put("gone", "x"));
    log.apply(
        new ShardCommand.Configure(
            2, new ShardSettings(0, false, 0, 60_000, HistoryKeeps.VALUES, false)));
    Prepare prepare = prepare(1, delete("gone"), put("new", "n"));
    var prepared = (Outcome.Prepared) log.apply(prepare);
    var decided =
        (Outcome.Decided)
            log.apply(decide(prepare, prepared, new Check(bytes("home"), new Condition.Absent())));
    log.apply(finish(prepare, decided.tickets()));

    var request =
        new ChangesRequest(
            List.of(new WatchPosition(HashRange.ALL, 2, 2)),
            KeyRange.ALL,
            WatchedChanges.ALL,
            9,
            999);
    var page =
        (ChangesResult.Page)
            ((ShardChanges.Answered) machine.changes(request).orElseThrow()).result();
    assertEquals(
        new Outcome.Prepared(3, List.of(new Outcome.Deleted(4), new Outcome.Created(5))), prepared);
    assertEquals(List.of(4L, 5L), page.changes().stream().map(KeyChange::etag).sorted().toList());
  }

  @Test
  void aWatchThatHasPassedThePrepareGetsTheCommittedChange() {
    log.apply(
        new ShardCommand.Configure(
            2, new ShardSettings(0, false, 0, 60_000, HistoryKeeps.KEYS, false)));
    Prepare prepare = prepare(1, put("a", "v"));
    var prepared = (Outcome.Prepared) log.apply(prepare);
    long passed = machine.version();
    log.apply(finish(prepare, tickets(prepare, prepared)));
    assertEquals(List.of(KeyChange.Type.PUT), changesAfter(passed));
  }

  @Test
  void aLockedKeyLivesForAllReadersAndExpiresAfterwards() {
    log.apply(
        new ShardCommand.Configure(
            2, new ShardSettings(0, false, 0, 60_000, HistoryKeeps.KEYS, false)));
    log.apply(put("lease", "mine", 100));
    Prepare prepare = prepare(1, new Check(bytes("lease"), new Condition.Present()));
    log.apply(prepare);
    log.passMillis(200).expire(10);
    assertInstanceOf(Outcome.Found.class, read("lease"));
    assertEquals(List.of("lease"), scanned());
    assertEquals(List.of(KeyChange.Type.PUT), changes());
    try (ShardView view = ShardView.of(machine).orElseThrow()) {
      assertEquals(
          1, view.read(new ShardView.Selection(HashRange.ALL, 0), new byte[0], 1000).rows().size());
    }
    assertEquals(LOCKED, log.apply(prepare(2, new Get(bytes("lease")))));
    log.apply(finish(prepare, Tickets.NONE));
    assertEquals(List.of(), scanned());
    log.passMillis(1_000).expire(10);
    assertEquals(List.of(KeyChange.Type.EXPIRE), changes());
    assertEquals(StoredValue.NEVER, machine.removals().nextExpiryMillis());
  }

  @Test
  void ruleT11_aCutHasTheWritesOfTheLocksThatItsDecisionsCommit() {
    Prepare committed = prepare(1, put("committed", "1"));
    long ticket = ((Outcome.Prepared) log.apply(committed)).ticket();
    log.apply(prepare(2, put("open", "2")));
    var commit = new Tickets(new int[] {committed.hash()}, new long[] {ticket});
    try (ShardView view = ShardView.of(machine).orElseThrow()) {
      view.setCommits(Map.of(committed.attempt(), commit));
      assertEquals(
          List.of("committed"),
          view.read(new ShardView.Selection(HashRange.ALL, 0), new byte[0], 1000).rows().stream()
              .map(row -> new String(row.key(), StandardCharsets.UTF_8))
              .toList());
    }
  }

  @Test
  void aLockDoesNotBringAnExpiredKeyBack() {
    log.apply(put("lease", "mine", 100));
    log.passMillis(200).apply(prepare(1, new Get(bytes("lease"))));
    assertInstanceOf(Outcome.Missing.class, read("lease"));
  }

  @Test
  void aFullShardRefusesNewTransactionsAndFinishesTheOthers() {
    String value = "x".repeat(1 << 20);
    for (int i = 1; i <= 8; i++) {
      assertInstanceOf(Outcome.Prepared.class, log.apply(prepare(i, put("k" + i, value))));
    }
    assertEquals(new Outcome.Busy(Limit.LOCK_TABLE), log.apply(prepare(9, put("small", "1"))));
    assertEquals(Outcome.Decided.ABORTED, log.apply(new Resolve(attempt(1))));
    log.apply(new Finish(attempt(1), 0, Tickets.NONE));
    assertInstanceOf(Outcome.Prepared.class, log.apply(prepare(9, put("small", "1"))));
  }

  @Test
  void stepsKeepTheirBytes() {
    Prepare prepare = prepare(1, put("a", "1"));
    var prepared = new Outcome.Prepared(4, List.of(new Outcome.Created(5)));
    List<TransactionStep> steps =
        List.of(
            prepare,
            decide(prepare, prepared, delete("b")),
            finish(prepare, tickets(prepare, prepared)),
            new Resolve(attempt(1)),
            new Forget(List.of(attempt(1))));
    var digest = new CRC32C();
    for (TransactionStep step : steps) {
      byte[] encoded = StepCodec.encode(step);
      assertArrayEquals(encoded, StepCodec.encode(StepCodec.decode(encoded)));
      assertEquals(FeatureLevel.OLDEST, machine.featureLevel(encoded));
      assertThrows(
          IllegalArgumentException.class,
          () -> machine.featureLevel(Arrays.copyOf(encoded, encoded.length - 1)));
      digest.update(encoded);
    }
    assertEquals(428277295L, digest.getValue());
  }

  private static AttemptId attempt(long number) {
    return new AttemptId(1, 1, number, PartitionKey.hash(bytes("home")), 1);
  }

  private static Prepare prepare(long number, Op... operations) {
    return new Prepare(attempt(number), List.of(operations), ROOM, false);
  }

  private static Decide decide(Prepare prepare, Outcome.Prepared prepared, Op last) {
    List<Outcome> others = new ArrayList<>(prepared.operations());
    others.replaceAll(each -> each instanceof Outcome.OfRead ? Outcome.NOT_DONE : each);
    others.add(Outcome.NOT_DONE);
    var part = new TransactionPart(List.of(last), List.of(others.size() - 1));
    return new Decide(
        prepare.attempt(),
        part,
        ROOM,
        others,
        tickets(prepare, prepared),
        Optional.empty(),
        new byte[0]);
  }

  private static Tickets tickets(Prepare prepare, Outcome.Prepared prepared) {
    SortedMap<Integer, Long> byHash = new TreeMap<>();
    prepare
        .operations()
        .forEach(each -> byHash.put(PartitionKey.hash(each.key()), prepared.ticket()));
    return new Tickets(byHash);
  }

  private static Finish finish(Prepare prepare, Tickets tickets) {
    return new Finish(prepare.attempt(), prepare.hash(), tickets);
  }

  private EngineReader reader() {
    return new EngineReader(machine, log::nowMillis);
  }

  private Outcome read(String key) {
    return ScriptedLog.answer(reader(), key);
  }

  private String text(String key) {
    var found = (Outcome.Found) read(key);
    return "%s %d %s"
        .formatted(
            new String(found.value(), StandardCharsets.UTF_8),
            found.version(),
            found.ttlMillis().isPresent() ? found.ttlMillis().getAsLong() : "for ever");
  }

  private List<String> scanned() {
    var request =
        new ScanRequest(KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 9, 999);
    try (ShardRows rows = reader().rows(request).orElseThrow()) {
      return ((ShardScan.Page) RowMerge.page(List.of(rows), request, _ -> true))
          .rows().stream().map(row -> new String(row.key(), StandardCharsets.UTF_8)).toList();
    }
  }

  private List<KeyChange.Type> changes() {
    return changesAfter(0);
  }

  private List<KeyChange.Type> changesAfter(long version) {
    var request =
        new ChangesRequest(
            List.of(new WatchPosition(HashRange.ALL, version, version)),
            KeyRange.ALL,
            WatchedChanges.LATEST,
            9,
            999);
    var answered = (ShardChanges.Answered) machine.changes(request).orElseThrow();
    return ((ChangesResult.Page) answered.result())
        .changes().stream().map(KeyChange::type).toList();
  }

  @Test
  void aReadOnlyShardRefusesEachWriteAndFinishesWhatIsDecided() { // safety rule F7
    log.apply(put("old", "1"));
    Prepare decidedBefore = prepare(1, put("first", "f"));
    var decided =
        (Outcome.Decided)
            log.apply(
                decide(
                    decidedBefore, (Outcome.Prepared) log.apply(decidedBefore), put("home", "h")));
    Prepare undecided = prepare(2, put("second", "s"));
    var prepared = (Outcome.Prepared) log.apply(undecided);

    log.apply(new ShardCommand.Configure(2, ShardSettings.INITIAL.withReadOnly(true)));
    machine.reload();

    var refused = new Outcome.ReadOnly();
    var get = new Transaction.Get(bytes("old"));
    for (Command command :
        List.of(
            put("k", "v"),
            delete("old"),
            add("n", 1),
            ScriptedLog.touch("old", 5),
            ScriptedLog.transaction(get, put("k", "v")),
            new WriteGroup(List.of(put("k", "v")), Optional.empty()))) {
      assertEquals(refused, log.apply(command), command::toString);
    }
    assertEquals(refused, deleteKeys(KeyRange.ALL));
    assertEquals(refused, log.apply(prepare(3, put("third", "t"))));
    assertEquals(refused, log.apply(decide(undecided, prepared, get)), "the home only reads");

    log.apply(finish(decidedBefore, decided.tickets()));
    assertEquals("f 3 for ever", text("first"));
    assertInstanceOf(Outcome.Committed.class, log.apply(ScriptedLog.transaction(get)));
    Prepare reading = prepare(4, get);
    assertInstanceOf(
        Outcome.Decided.class,
        log.apply(
            decide(
                reading,
                (Outcome.Prepared) log.apply(reading),
                new Transaction.Get(bytes("home")))));
  }

  @Test
  void keysExpireInAReadOnlyShard() {
    log.apply(put("session", "s", 500));
    log.apply(new ShardCommand.Configure(2, ShardSettings.INITIAL.withReadOnly(true)));

    log.passMillis(500).cleanUp(10);

    assertEquals(1, machine.removals().expiredKeys());
  }
}
