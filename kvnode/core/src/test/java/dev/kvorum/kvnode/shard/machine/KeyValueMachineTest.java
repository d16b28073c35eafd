package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.Utf8.text;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.delete;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.named;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyValueMachineTest {

  private static final Outcome.OfWrite FAILED_ON_NOTHING =
      new Outcome.PreconditionFailed(OptionalLong.empty());

  @AutoClose private OpenEngines engines;
  private KeyValueMachine machine;
  private ScriptedLog scriptedLog;

  @BeforeEach
  void beginEmpty(@TempDir Path folder) {
    engines = new OpenEngines(folder);
    machine = ScriptedLog.machine(engines.open(EngineUnderTest.MEMORY));
    scriptedLog = new ScriptedLog(machine);
  }

  @Test
  void aPutCreatesThenReplacesAndADeleteDeletesOnce() {
    assertEquals(new Outcome.Created(1), scriptedLog.apply(put("k", "a")));
    assertEquals(new Outcome.Replaced(2), scriptedLog.apply(put("k", "b")));
    assertEquals(Optional.of("b@2"), read("k"));
    assertEquals(new Outcome.Deleted(3), scriptedLog.apply(delete("k")));
    assertEquals(Optional.empty(), read("k"));
    assertEquals(new Outcome.NothingToDelete(), scriptedLog.apply(delete("k")));
  }

  @Test
  void wherePutsAreNotAskedForNothingIsLookedUpAndTheStateIsTheSame() {
    var looks = new AtomicInteger();
    var hooked = new HookedEngine(engines.open(EngineUnderTest.MEMORY));
    KeyValueMachine unasked = ScriptedLog.machine(hooked);
    hooked.afterGet = looks::incrementAndGet;
    scriptedLog.applyAll(put("k", "a"), put("k", "b"), put("l", "c"));
    unasked.apply(scriptedLog.entries(), new Unasked());
    assertEquals(0, looks.get());
    scriptedLog.applyAll(
        delete("k"), put("l", "d", new Condition.Absent()), named("n", put("m", "e")));
    unasked.apply(scriptedLog.entries().subList(3, 6), new Unasked());
    assertEquals(3, looks.get(), "a write that needs the old value reads it");
    assertEquals(OpenEngines.content(machine.engine()), OpenEngines.content(hooked));
  }

  record Unasked() implements StateMachine.Applied {
    @Override
    public boolean wantsOutcome(Entry entry) {
      return false;
    }

    @Override
    public void applied(Entry entry, WriteResult end) {}
  }

  @Test
  void versionsNeverComeBackPastADelete() {
    scriptedLog.applyAll(put("k", "a"), put("k", "b"), delete("k"));
    assertEquals(new Outcome.Created(4), scriptedLog.apply(put("k", "c")));
    assertEquals(
        new Outcome.PreconditionFailed(OptionalLong.of(4)),
        scriptedLog.apply(put("k", "d", new Condition.VersionIs(2))));
  }

  @Test
  void conditionsAreJudgedWhenTheyAreApplied() {
    assertEquals(FAILED_ON_NOTHING, scriptedLog.apply(put("k", "a", new Condition.Present())));
    assertEquals(FAILED_ON_NOTHING, scriptedLog.apply(put("k", "a", new Condition.VersionIs(0))));
    assertEquals(new Outcome.Created(1), scriptedLog.apply(put("k", "a", new Condition.Absent())));
    assertEquals(
        new Outcome.PreconditionFailed(OptionalLong.of(1)),
        scriptedLog.apply(put("k", "b", new Condition.Absent())));
    assertEquals(
        new Outcome.Replaced(2), scriptedLog.apply(put("k", "b", new Condition.VersionIs(1))));
    assertEquals(
        new Outcome.Replaced(3), scriptedLog.apply(put("k", "c", new Condition.Present())));
    var deleteOld = new Command.Delete(bytes("k"), new Condition.VersionIs(2), Optional.empty());
    assertEquals(new Outcome.PreconditionFailed(OptionalLong.of(3)), scriptedLog.apply(deleteOld));
    var deleteGone = new Command.Delete(bytes("other"), new Condition.Present(), Optional.empty());
    assertEquals(FAILED_ON_NOTHING, scriptedLog.apply(deleteGone));
  }

  @Test
  void aRefusedWriteTakesNoVersion() {
    scriptedLog.applyAll(put("k", "a"), put("k", "b", new Condition.Absent()), delete("gone"));
    assertEquals(new Outcome.Replaced(2), scriptedLog.apply(put("k", "c")));
  }

  @Test
  void commandsOfOneBatchSeeEachOther() {
    List<Outcome.OfWrite> outcomes =
        scriptedLog.applyAll(
            put("k", "a", new Condition.Absent()),
            put("k", "b", new Condition.Absent()),
            put("k", "c", new Condition.VersionIs(1)),
            delete("k"),
            delete("k"),
            put("k", "d", new Condition.Absent()));
    assertEquals(
        List.of(
            new Outcome.Created(1),
            new Outcome.PreconditionFailed(OptionalLong.of(1)),
            new Outcome.Replaced(2),
            new Outcome.Deleted(3),
            new Outcome.NothingToDelete(),
            new Outcome.Created(4)),
        outcomes);
    assertEquals(Optional.of("d@4"), read("k"));
  }

  @Test
  void aRepeatInTheSameBatchIsAppliedOnce() {
    Command once = named("name", put("k", "a"));
    assertEquals(
        List.of(new Outcome.Created(1), new Outcome.Created(1)), scriptedLog.applyAll(once, once));
    assertEquals(new Outcome.Replaced(2), scriptedLog.apply(put("k", "b")));
  }

  @Test
  void raftsOwnEntriesChangeNothingButTheIndex() {
    scriptedLog.apply(put("k", "a"));
    List<String> before = OpenEngines.content(machine.engine());
    List<Entry> own =
        List.of(scriptedLog.append(EntryKind.NOOP), scriptedLog.append(EntryKind.MEMBERSHIP));
    assertEquals(List.of(), ScriptedLog.apply(machine, own));
    List<String> after = OpenEngines.content(machine.engine());
    assertEquals(before.subList(0, before.size() - 1), after.subList(0, after.size() - 1));
    assertEquals(3, machine.engine().appliedIndex());
  }

  @Test
  void outcomesAreToldOnlyWhenTheEngineHasTheWrite() {
    Entry entry = scriptedLog.append(put("k", "a"));
    List<Optional<String>> seen = new ArrayList<>();
    machine.apply(List.of(entry), (_, _) -> seen.add(read("k")));
    assertEquals(List.of(Optional.of("a@1")), seen);
  }

  @Test
  void aCommandOfANewerVersionStopsTheReplica() {
    byte[] newer = CommandCodec.encode(put("k", "a"));
    newer[0] = 2;
    var entry = new Entry(1, 1, EntryKind.COMMAND, newer);
    assertThrows(IllegalArgumentException.class, () -> ScriptedLog.apply(machine, List.of(entry)));
  }

  /**
   * The same log gives the same state and outcomes in batches of any size, on any engine, and after
   * a reload at any time.
   */
  @Test
  void batchesEnginesAndReloadsMakeNoDifference() {
    for (long seed = 1; seed <= 8; seed++) {
      var random = new SplittableRandom(seed);
      var model = new StateMachineModel();
      var one = ScriptedLog.machine(engines.open(EngineUnderTest.MEMORY));
      var script = new ScriptedLog(one);
      for (int i = 0; i < 200; i++) {
        script.passMillis(random.nextInt(4) == 0 ? random.nextInt(200_000) : 1);
        if (random.nextInt(10) == 0) {
          script.appendExpire(500);
        } else {
          script.append(anyCommand(random));
        }
      }
      List<String> expected = shown(script.entries().stream().map(model::apply).toList());
      assertEquals(expected, inBatches(one, script.entries(), () -> 1), "seed " + seed);
      var memory = ScriptedLog.machine(engines.open(EngineUnderTest.MEMORY));
      assertEquals(
          expected,
          inBatches(memory, script.entries(), () -> random.nextInt(1, 40)),
          "seed " + seed);
      var rocks = ScriptedLog.machine(engines.open(EngineUnderTest.ROCKSDB));
      assertEquals(
          expected,
          inBatches(rocks, script.entries(), () -> random.nextInt(1, 40)),
          "seed " + seed);
      assertEquals(
          OpenEngines.content(one.engine()), OpenEngines.content(memory.engine()), "seed " + seed);
      assertEquals(
          OpenEngines.content(one.engine()), OpenEngines.content(rocks.engine()), "seed " + seed);
      model
          .values()
          .forEach((key, value) -> assertEquals(Optional.of(value), read(one.engine(), key)));
    }
  }

  private static List<String> inBatches(
      KeyValueMachine machine, List<Entry> entries, java.util.function.IntSupplier size) {
    List<Outcome.OfWrite> outcomes = new ArrayList<>();
    for (int from = 0; from < entries.size(); ) {
      int to = Math.min(entries.size(), from + size.getAsInt());
      outcomes.addAll(ScriptedLog.apply(machine, entries.subList(from, to)));
      if (to % 3 == 0) {
        machine.reload();
      }
      from = to;
    }
    return shown(outcomes);
  }

  private static List<String> shown(List<? extends Outcome> outcomes) {
    return outcomes.stream().map(KeyValueMachineTest::shown).toList();
  }

  private static String shown(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Found found -> "Found " + text(found.value()) + "@" + found.version();
      case Outcome.GroupWritten(List<Outcome> writes) -> "GroupWritten" + shown(writes);
      case Outcome.OfTransaction judged ->
          judged.getClass().getSimpleName() + shown(judged.operations());
      default -> outcome.toString();
    };
  }

  private static Command anyCommand(SplittableRandom random) {
    if (random.nextInt(4) > 0) {
      Command.Write write = anyWrite(random, "{all}" + random.nextInt(5));
      return random.nextBoolean() ? named("name-" + random.nextInt(6), write) : write;
    }
    if (random.nextInt(3) == 0) {
      return new WriteGroup(
          List.of(
              put("{all}" + random.nextInt(5), "group", anyCondition(random)),
              new Command.Delete(
                  bytes("{all}" + random.nextInt(5)), anyCondition(random), Optional.empty())));
    }
    List<Transaction.Op> operations = new ArrayList<>();
    for (int key = random.nextInt(5); key < 5; key++) {
      operations.add(
          switch (random.nextInt(6)) {
            case 0, 1 -> new Transaction.Get(bytes("{all}" + random.nextInt(5)));
            case 2 -> new Transaction.Check(bytes("{all}" + key), anyCondition(random));
            default -> anyWrite(random, "{all}" + key);
          });
    }
    return new Transaction(
        operations,
        random.nextBoolean()
            ? Optional.empty()
            : Optional.of(new IdempotencyKey(bytes("name-" + random.nextInt(6)))));
  }

  private static Condition anyCondition(SplittableRandom random) {
    return switch (random.nextInt(5)) {
      case 0 -> new Condition.VersionIs(random.nextInt(100));
      case 1 -> new Condition.Present();
      case 2 -> new Condition.Absent();
      default -> Condition.ALWAYS;
    };
  }

  private static Command.Write anyWrite(SplittableRandom random, String key) {
    Condition condition = anyCondition(random);
    if (random.nextInt(3) == 0) {
      return new Command.Delete(bytes(key), condition, Optional.empty());
    }
    return switch (random.nextInt(6)) {
      case 2, 3 ->
          ScriptedLog.add(key, random.nextInt(-3, 4), -2, 4, OptionalLong.of(anyTtl(random)))
              .on(condition);
      case 0 ->
          new Command.Put(
              bytes(key), bytes("v"), OptionalLong.of(anyTtl(random)), condition, Optional.empty());
      case 1 -> new Command.Touch(bytes(key), anyTtl(random), condition, Optional.empty());
      default -> put(key, "value-" + random.nextInt(3), condition);
    };
  }

  private static long anyTtl(SplittableRandom random) {
    return random.nextInt(5) == 0 ? 0 : random.nextLong(1, 20_000);
  }

  private Optional<String> read(String key) {
    return read(machine.engine(), key);
  }

  private static Optional<String> read(Engine engine, String key) {
    return engine
        .get(EngineKeys.data(bytes(key)))
        .map(StoredValue::decode)
        .map(storedValue -> text(storedValue.value()) + "@" + storedValue.version());
  }

  @Test
  void aValueOfNoBytesIsAValue() {
    scriptedLog.apply(put("k", ""));
    assertArrayEquals(
        new byte[0],
        StoredValue.decode(machine.engine().get(EngineKeys.data(bytes("k"))).orElseThrow())
            .value());
  }
}
