package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.add;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.delete;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.touch;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.read.ShardView;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardChanges;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A history with renewals or values: watches of all changes, and the rows of increments. */
class FullHistoryTest {
  private static final long HISTORY = 60_000;

  private final Engine engine = new MemoryStore().open(1);
  private final KeyValueMachine machine = ScriptedLog.machine(engine);
  private final ScriptedLog log = new ScriptedLog(machine);
  private long epoch = 1;

  @Test
  void eachChangeComesWithItsValueAndARenewalDoesNot() {
    long from = keep(HistoryKeeps.VALUES);
    log.applyAll(put("a", "1"), add("a", 2), touch("a", 5), delete("a"), put("a", "", 10));
    log.passMillis(10).expire(10);

    assertEquals(
        List.of("PUT a=1 2", "PUT a=3 3", "DELETE a= 5", "PUT a= 6", "EXPIRE a= 7"),
        changes(from, WatchedChanges.ALL));
    assertEquals(List.of("EXPIRE a= 7"), changes(from, WatchedChanges.LATEST));
  }

  @ParameterizedTest
  @ValueSource(ints = {256, 257})
  void onlyALargeValueHasARowOfItsOwn(int bytes) {
    long from = keep(HistoryKeeps.VALUES);
    log.applyAll(put("a", "v".repeat(bytes)), delete("a"));

    assertEquals(
        List.of("PUT a=" + "v".repeat(bytes) + " 3", "DELETE a= 4"),
        changes(from, WatchedChanges.ALL));
    assertEquals(bytes - 256, valuesInHistory());
  }

  @Test
  void aTouchKeepsTheEtag() {
    keep(HistoryKeeps.RENEWALS);
    var created = (Outcome.Created) log.apply(put("a", "1"));

    assertEquals(new Outcome.Replaced(created.version()), log.apply(touch("a", 5)));
    assertEquals(created.version() + 1, machine.version());
  }

  @Test
  void aShardThatKeepsMoreRefusesOlderPositions() {
    keep(HistoryKeeps.KEYS);
    log.apply(put("a", "1", 5_000));
    long before = machine.version();
    log.apply(touch("a", 0));
    assertEquals(Optional.empty(), increment(before));

    long renewals = keep(HistoryKeeps.RENEWALS);
    assertEquals(Optional.empty(), increment(before));
    assertEquals(Optional.of(List.of()), increment(renewals));
    assertEquals(new ChangesResult.HistoryOff(), ask(renewals, WatchedChanges.ALL));

    long values = keep(HistoryKeeps.VALUES);
    assertEquals(new ChangesResult.Gone(), ask(renewals, WatchedChanges.ALL));
    keep(HistoryKeeps.RENEWALS);
    assertEquals(Optional.of(List.of()), increment(values));
    assertEquals(Optional.empty(), increment(values + 1));
  }

  @Test
  void anIncrementHasTheLastStateOfEachChangedKey() {
    keep(HistoryKeeps.RENEWALS);
    log.applyAll(
        put("same", "1"), put("renewed", "1", 500), put("deleted", "1"), put("overdue", "1"));
    long from = machine.version();
    log.applyAll(
        touch("renewed", 700), touch("renewed", 0), delete("deleted"), put("overdue", "2", 5));
    log.passMillis(5).applyAll(put("new", "1"), put("new", "2"));

    assertEquals(
        Optional.of(List.of("renewed=1", "deleted is gone", "overdue is gone", "new=2")),
        increment(from));
  }

  /** After a merge, the hashes of the donor and of the receiver have different positions. */
  @Test
  void anIncrementGoesOnFromThePositionOfEachHash() {
    HashRange lower = HashRange.even(2).getFirst();
    HashRange upper = HashRange.even(2).getLast();
    String low = SplitAndMergeTest.keyIn(lower, 0);
    long early = keep(HistoryKeeps.RENEWALS);
    log.applyAll(put(low, "1"), put(SplitAndMergeTest.keyIn(upper, 0), "1"));
    long late = machine.version();
    assertEquals(
        Optional.of(List.of(low + "=1")),
        increment(
            List.of(new WatchPosition(lower, early, early), new WatchPosition(upper, late, late))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void abortedTransactionsUseNoHistoryUnlessTheirPreparesAreFromAnOldLog(boolean spares) {
    long from = keep(HistoryKeeps.VALUES);
    log.apply(put("a", "1"));
    abort(2_000, spares);
    machine.reload();
    log.apply(put("a", "2"));
    assertEquals(spares, machine.removals().nextRemovalMillis() > log.nowMillis());
    log.expire(100);
    assertEquals(spares, ask(from, WatchedChanges.ALL) instanceof ChangesResult.Page);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  @Tag("slow")
  void valuesOfAMebibyteFillNoMoreThanTheStatedSize(int abortsBetween) {
    long from = keep(HistoryKeeps.VALUES);
    String value = "v".repeat(1 << 20);
    for (int i = 0; i < 300; i++) {
      log.apply(put("a", value));
      abort(abortsBetween, true);
      if (machine.removals().nextRemovalMillis() <= log.nowMillis()) {
        log.expire(100);
      }
    }

    assertEquals(245, valuesInHistory(), 3);
    assertEquals(new ChangesResult.Gone(), ask(from, WatchedChanges.ALL));

    assertEquals(log.nowMillis(), machine.removals().oldestChangeMillis());
    log.passMillis(2 * HISTORY).expire(100);
    assertEquals(0, valuesInHistory());
    assertEquals(StoredValue.NEVER, machine.removals().oldestChangeMillis());
  }

  @Test
  void aCommitHasOneOrderOfChangesWhetherOrNotItsLocksWereReloaded() {
    List<Transaction.Op> puts =
        IntStream.range(0, 20).<Transaction.Op>mapToObj(i -> put("k" + i, "")).toList();
    var prepare = new TransactionStep.Prepare(new AttemptId(1, 1, 1, -1, 1), puts, 0, true);
    List<List<String>> orders = new ArrayList<>();
    keep(HistoryKeeps.VALUES);
    for (Runnable between : List.<Runnable>of(() -> {}, machine::reload)) {
      long ticket = ((Outcome.Prepared) log.apply(prepare)).ticket();
      SortedMap<Integer, Long> tickets = new TreeMap<>();
      puts.forEach(each -> tickets.put(PartitionKey.hash(each.key()), ticket));
      between.run();
      log.apply(
          new TransactionStep.Finish(prepare.attempt(), prepare.hash(), new Tickets(tickets)));
      orders.add(
          changes(ticket, WatchedChanges.ALL).stream()
              .map(each -> each.substring(0, each.indexOf('=')))
              .toList());
    }
    assertEquals(20, orders.getFirst().size());
    assertEquals(orders.getFirst(), orders.getLast());
  }

  @Test
  void settingsThatKeepOnlyKeysHaveTheBytesOfEarlierReleases() {
    assertEquals("0000000000000000010000000000000000" + "60ea000000000000", hex(HistoryKeeps.KEYS));
    assertEquals(
        "0000000000000000210000000000000000" + "60ea000000000000", hex(HistoryKeeps.VALUES));
  }

  private static String hex(HistoryKeeps keeps) {
    var settings = new ShardSettings(0, true, 0, HISTORY, keeps, false);
    byte[] bytes = new WireBuffer().settings(settings).done();
    assertEquals(settings, WireBuffer.settings(WireBuffer.in(bytes)));
    return HexFormat.of().formatHex(bytes);
  }

  /** Each reserves 512 versions. */
  private void abort(int count, boolean spares) {
    List<Transaction.Op> puts =
        IntStream.range(1, 512)
            .<Transaction.Op>mapToObj(i -> put("{k}" + i, "", new Condition.Present()))
            .toList();
    var prepare = new TransactionStep.Prepare(new AttemptId(1, 1, 1, -1, 1), puts, 0, spares);
    for (int i = 0; i < count; i++) {
      log.apply(prepare);
      log.apply(new TransactionStep.Finish(prepare.attempt(), prepare.hash(), Tickets.NONE));
    }
  }

  private int valuesInHistory() {
    var count = new AtomicInteger();
    EngineKeys.forEach(engine, KeyRange.prefix(new byte[] {9}), _ -> count.incrementAndGet());
    return count.get();
  }

  /** Returns the shard's version. */
  private long keep(HistoryKeeps keeps) {
    log.apply(
        new ShardCommand.Configure(++epoch, new ShardSettings(0, false, 0, HISTORY, keeps, false)));
    return machine.version();
  }

  private static List<WatchPosition> at(long version) {
    return List.of(new WatchPosition(HashRange.ALL, version, version));
  }

  private ChangesResult ask(long from, WatchedChanges changes) {
    var request = new ChangesRequest(at(from), KeyRange.ALL, changes, 100, 1 << 20);
    return ((ShardChanges.Answered) machine.changes(request).orElseThrow()).result();
  }

  private List<String> changes(long from, WatchedChanges changes) {
    return ((ChangesResult.Page) ask(from, changes))
        .changes().stream()
            .map(
                each ->
                    "%s %s=%s %d"
                        .formatted(
                            each.type(),
                            new String(each.key(), UTF_8),
                            new String(each.value(), UTF_8),
                            each.etag()))
            .toList();
  }

  private Optional<List<String>> increment(long from) {
    return increment(at(from));
  }

  private Optional<List<String>> increment(List<WatchPosition> from) {
    try (ShardView view = ShardView.of(machine).orElseThrow()) {
      return view.readChanges(new ShardView.Selection(HashRange.ALL, 0), from, new byte[0], 1 << 20)
          .map(found -> found.rows().stream().map(FullHistoryTest::text).toList());
    }
  }

  private static String text(BackupRow row) {
    return new String(row.key(), UTF_8)
        + (row.isDeletion() ? " is gone" : "=" + new String(row.value(), UTF_8));
  }
}
