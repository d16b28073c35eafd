package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.add;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.delete;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.named;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.with;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.writer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Safety rule A18. */
class WriterTableTest {
  private static final HashRange UPPER = HashRange.even(2).getLast();
  private static final HashRange LOWER = HashRange.even(2).getFirst();
  private static final String LOW = SplitAndMergeTest.keyIn(LOWER, 0);
  private static final String HIGH = SplitAndMergeTest.keyIn(UPPER, 0);
  private static final Outcome SUPERSEDED = new Outcome.Superseded();

  private final LineageModel lineage = new LineageModel();
  private final KeyValueMachine parent = lineage.begin(ShardState.begin(1, HashRange.ALL, 1));
  private final ScriptedLog log = new ScriptedLog(parent);

  @Test
  void aRepeatGetsTheFirstOutcomeAndALateCopyDoesNothing() {
    Command first = with(writer(1, 1), add("n", 1));
    Command second = with(writer(1, 7), add("n", 1));
    assertEquals(List.of(added(1), added(1)), log.applyAll(first, first));
    assertEquals(added(2), log.apply(second));
    parent.reload();
    assertEquals(List.of(SUPERSEDED, added(2)), log.applyAll(first, second));
    assertEquals(added(3), log.apply(with(writer(2, 1), add("n", 1))), "another writer");
  }

  @Test
  void aWriteIsKnownHoweverItIsGrouped() {
    var a = new Outcome.Created(1);
    var b = new Outcome.Created(2);
    assertEquals(written(a, b), log.apply(group(1, put("a", "1"), put("b", "2"))));
    assertEquals(b, log.apply(with(writer(1, 1), put("b", "2"))));
    assertEquals(
        written(new Outcome.Created(3), a), log.apply(group(1, put("c", "3"), put("a", "1"))));
    assertEquals(new Outcome.Replaced(4), log.apply(with(writer(1, 1), put("a", "other"))));
  }

  @Test
  void anAtomicBatchIsOneWrite() {
    var batch =
        new Transaction(List.of(add("{t}a", 1), put("{t}b", "v")), Optional.of(writer(1, 1)));
    Outcome first = log.apply(batch);
    parent.reload();
    assertEquals(new Outcome.Committed(List.of(added(1), new Outcome.Created(2))), first);
    assertEquals(first, log.apply(batch));
  }

  @Test
  void aRequestHasABoundedNumberOfWrites() {
    log.apply(group(1, puts(WriterRequest.WRITES_MAX)));
    assertEquals(
        written(new Outcome.TooManyWrites(), new Outcome.Created(1)),
        log.apply(group(1, put("one more", ""), put("k0", ""))));
    assertEquals(Optional.empty(), SplitAndMergeTest.read(parent, "one more"));
  }

  @Test
  void aRequestHasNoMoreOperationsThanOneAtomicBatch() {
    List<Transaction.Op> reads =
        Collections.nCopies(Transaction.OPERATIONS_MAX, new Transaction.Get(bytes("k")));
    assertInstanceOf(
        Outcome.Committed.class, log.apply(new Transaction(reads, Optional.of(writer(1, 1)))));
    assertEquals(new Outcome.TooManyWrites(), log.apply(with(writer(1, 1), put("k", ""))));
  }

  /** Otherwise a megabyte of small repeats puts a hundred megabytes into the batch. */
  @Test
  void aBatchOfEntriesWritesEachRecordOnce() {
    var tables = new RequestTables();
    var record = new WriterRecord(1, 0, List.of());
    for (int entry = 0; entry < 100; entry++) {
      tables.writers().remember(new WriterId(0, entry % 2), record);
    }
    var batch = new Batch(1);
    tables.writers().writeChanged(batch);
    tables.writers().writeChanged(batch);
    assertEquals(2, batch.changes().size());
  }

  @Test
  void memoryFollowsTheWritersAndNotTheirWritesAndEndsWithThem() {
    for (int sequence = 1; sequence <= 1_000; sequence++) {
      log.apply(with(writer(1, sequence), put("k", "v")));
    }
    assertEquals(DedupeTable.RECORD_BYTES, parent.footprint().idempotencyBytes());
    assertEquals(0, cost(with(writer(1, 1_001), put("k", "v"))));
    assertEquals(0, cost(with(writer(1, 1_000), put("k", "v"))), "a repeat");
    assertEquals(0, cost(with(writer(1, 5), put("k", "v"))), "a late copy");
    assertTrue(cost(group(1_001, puts(2))) > 0, "growth");
    log.passMillis(DedupeTable.KEPT_MILLIS - 1).cleanUp(1);
    assertEquals(DedupeTable.RECORD_BYTES, parent.footprint().idempotencyBytes());
    log.passMillis(1).cleanUp(1);
    parent.reload();
    assertEquals(0, parent.footprint().idempotencyBytes());
  }

  @Test
  void aFullTableAnswersRepeatsAndRefusesGrowthButNoIdempotencyKey() {
    Command.Write[] checks = new Command.Write[WriterRequest.WRITES_MAX];
    Arrays.setAll(checks, i -> delete("k" + i));
    for (int id = 1; parent.footprint().idempotencyBytes() < WriterTable.BYTES_MAX; id++) {
      log.apply(new WriteGroup(List.of(checks), Optional.of(writer(id, 1))));
    }
    var full = new Outcome.IdempotencyTableFull();
    assertEquals(full, log.apply(with(writer(0, 1), put("new", ""))));
    assertEquals(new Outcome.NothingToDelete(), log.apply(with(writer(1, 1), delete("k0"))));
    assertEquals(new Outcome.Created(1), log.apply(named("key", put("new", ""))));
    assertEquals(new Outcome.Replaced(2), log.apply(with(writer(1, 2), put("new", ""))));
  }

  @Test
  void bothSidesOfASplitKnowEveryWriterAsOfTheSplit() {
    Command late = with(writer(1, 1), add(HIGH, 1));
    Command last = with(writer(1, 2), add(LOW, 1));
    log.applyAll(late, last);
    ScriptedLog child = split();
    assertEquals(SUPERSEDED, child.apply(late));

    log.apply(with(writer(1, 3), add(LOW, 1)));
    var later = new LineageModel();
    later.makeChild(parent.shardState().orElseThrow().children().getFirst(), parent.engine());
    assertEquals(lineage.content(2), later.content(2), "a replica of the child that is made later");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMergeKeepsTheLaterRequestAndJoinsEqualOnes(boolean intoTheChild) {
    ScriptedLog child = split().passMillis(3 * DedupeTable.KEPT_MILLIS);
    Command low = with(writer(1, 1), add(LOW, 1));
    Command high = with(writer(1, 1), add(HIGH, 1));
    Command earlier = with(writer(2, 1), add(LOW, 1));
    Command later = with(writer(2, 2), add(HIGH, 1));
    log.applyAll(low, earlier);
    child.applyAll(high, later);

    lineage.clean(1);
    ScriptedLog merged = intoTheChild ? child : log.passMillis(3 * DedupeTable.KEPT_MILLIS);
    long frozen = (intoTheChild ? log : child).apply(new ShardCommand.Freeze(3, 7));
    merged.apply(
        new ShardCommand.Absorb(4, intoTheChild ? 1 : 2, intoTheChild ? LOWER : UPPER, frozen));
    KeyValueMachine machine = lineage.of(intoTheChild ? 2 : 1);
    for (int reloads = 0; reloads < 2; reloads++) {
      assertEquals(
          List.of(added(1), added(1), SUPERSEDED, added(2)),
          merged.applyAll(low, high, earlier, later));
      machine.reload();
    }
    merged.passMillis(DedupeTable.KEPT_MILLIS).cleanUp(1);
    assertTrue(
        lineage.content(intoTheChild ? 2 : 1).stream().noneMatch(pair -> pair.startsWith("05")),
        "no record stays behind in the engine");
  }

  private ScriptedLog split() {
    log.apply(new ShardCommand.Split(2, SplitAndMergeTest.child(2, UPPER)));
    return new ScriptedLog(lineage.of(2));
  }

  private long cost(Command command) {
    return parent.footprint().addedIdempotencyBytes(CommandCodec.encode(command));
  }

  private static Command group(long sequence, Command.Write... writes) {
    return new WriteGroup(List.of(writes), Optional.of(writer(1, sequence)));
  }

  private static Command.Write[] puts(int count) {
    return IntStream.range(0, count).mapToObj(i -> put("k" + i, "")).toArray(Command.Write[]::new);
  }

  private static Outcome written(Outcome... outcomes) {
    return new Outcome.GroupWritten(List.of(outcomes));
  }

  /** The outcome of the n-th add of 1 in a shard. */
  private static Outcome added(long n) {
    return new Outcome.Added(n, n, n == 1);
  }
}
