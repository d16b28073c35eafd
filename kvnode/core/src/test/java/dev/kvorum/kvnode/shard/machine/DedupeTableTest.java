package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.delete;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.named;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.log.DiskFile;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.time.StampClock;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotReader;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotWriter;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** safety rule 25. */
class DedupeTableTest {

  private static final long KEPT_MILLIS = 10 * 60 * 1000;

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
  void aRepeatGetsTheFirstAnswerWhateverHappenedSince() {
    Command first = named("name", put("k", "a"));
    assertEquals(new Outcome.Created(1), scriptedLog.apply(first));
    scriptedLog.applyAll(put("k", "b"), delete("k"));
    assertEquals(new Outcome.Created(1), scriptedLog.apply(first));
    assertEquals(new Outcome.NothingToDelete(), scriptedLog.apply(delete("k")));
  }

  @Test
  void aRefusedConditionIsAnAnswerToo() {
    Command first = named("name", put("k", "a", new Condition.VersionIs(7)));
    var refused = new Outcome.PreconditionFailed(OptionalLong.empty());
    assertEquals(refused, scriptedLog.apply(first));
    scriptedLog.applyAll(
        put("k", "1"),
        put("k", "2"),
        put("k", "3"),
        put("k", "4"),
        put("k", "5"),
        put("k", "6"),
        put("k", "7"));
    assertEquals(refused, scriptedLog.apply(first));
    assertEquals(
        new Outcome.Replaced(8), scriptedLog.apply(put("k", "b", new Condition.VersionIs(7))));
  }

  @Test
  void anotherRequestUnderTheSameNameIsRefused() {
    scriptedLog.apply(named("name", put("k", "a")));
    var reused = new Outcome.IdempotencyKeyReused();
    assertEquals(reused, scriptedLog.apply(named("name", put("k", "b"))));
    assertEquals(reused, scriptedLog.apply(named("name", put("other", "a"))));
    assertEquals(reused, scriptedLog.apply(named("name", put("k", "a", new Condition.Absent()))));
    assertEquals(reused, scriptedLog.apply(named("name", delete("k"))));
    assertEquals(new Outcome.Created(1), scriptedLog.apply(named("name", put("k", "a"))));
  }

  @Test
  void aNameIsKeptForItsTimeByStampsAndNoLonger() {
    Command first = named("name", put("k", "a"));
    scriptedLog.apply(first);
    scriptedLog.passMillis(KEPT_MILLIS - 1);
    assertEquals(new Outcome.Created(1), scriptedLog.apply(first));
    scriptedLog.passMillis(1);
    assertEquals(new Outcome.Replaced(2), scriptedLog.apply(first));
  }

  @Test
  void aNameThatIsForgottenAndTakenInOneBatchIsRemembered() {
    Command first = named("name", put("k", "a"));
    scriptedLog.apply(first);
    scriptedLog.passMillis(KEPT_MILLIS);
    scriptedLog.applyAll(put("x", "x"), first);
    machine.reload();
    assertEquals(new Outcome.Replaced(3), scriptedLog.apply(first));
  }

  @Test
  void aStampThatFallsForgetsNothingAndKeepsNothingLonger() {
    Command first = named("name", put("k", "a"));
    scriptedLog.apply(first);
    scriptedLog.passMillis(-5_000);
    Command second = named("second", put("k2", "b"));
    assertEquals(new Outcome.Created(2), scriptedLog.apply(second)); // same stamp as the first
    scriptedLog.passMillis(5_000 + KEPT_MILLIS);
    assertEquals(new Outcome.Replaced(3), scriptedLog.apply(first));
    assertEquals(new Outcome.Replaced(4), scriptedLog.apply(second));
  }

  @Test
  void aLeaderThatHasAppliedNothingForgetsNothingThoughItsClockIsAhead() {
    Command first = named("name", put("k", "a"));
    Entry entry = scriptedLog.append(first);
    machine.stamp(entry.data(), new StampClock().next(ScriptedLog.BEGIN_MILLIS, 0));
    Entry repeat = scriptedLog.append(first);
    machine.stamp(
        repeat.data(), new StampClock().next(ScriptedLog.BEGIN_MILLIS + 60 * KEPT_MILLIS, 0));
    assertEquals(
        List.of(new Outcome.Created(1), new Outcome.Created(1)),
        ScriptedLog.apply(machine, List.of(entry, repeat)));
    assertEquals(ScriptedLog.BEGIN_MILLIS, machine.stampMillis());
  }

  @Test
  @Tag("gate")
  void aFullTableRefusesAndForgetsNothingEarly() {
    fill(DedupeTable.KEYS_MAX);
    assertEquals(
        new Outcome.IdempotencyTableFull(), scriptedLog.apply(named("one more", put("k", "a"))));
    assertEquals(
        new Outcome.Created(1),
        scriptedLog.apply(named("n0", put("k0", "v"))),
        "the oldest is still known");
    assertEquals(
        new Outcome.Created(DedupeTable.KEYS_MAX + 1), scriptedLog.apply(put("unnamed", "a")));
    machine.reload();
    assertEquals(
        new Outcome.IdempotencyTableFull(), scriptedLog.apply(named("one more", put("k", "a"))));
    scriptedLog.passMillis(KEPT_MILLIS);
    assertEquals(
        new Outcome.Created(DedupeTable.KEYS_MAX + 2),
        scriptedLog.apply(named("one more", put("k", "a"))));
  }

  @Test
  void recordsOfOneStampAreForgottenInTheOrderOfTheLogAfterAReloadToo() {
    // The order of these names differs from that of their log entries.
    for (String name : List.of("z", "a", "m")) {
      scriptedLog.apply(named(name, put(name, "v")));
    }
    machine.reload();
    scriptedLog.passMillis(KEPT_MILLIS);
    scriptedLog.apply(named("new", put("k", "v")));
    List<String> left =
        OpenEngines.content(machine.engine()).stream()
            .filter(pair -> pair.startsWith("02"))
            .toList();
    assertEquals(1, left.size(), "all of them are over, and gone: " + left);
  }

  @Test
  void namesSurviveASnapshotIntoTheOtherKindOfEngineAndARestart() throws IOException {
    Command refused = named("refused", put("k", "a", new Condition.Present()));
    Command done = named("done", put("k", "a"));
    scriptedLog.applyAll(refused, done);
    var disk = new SimDisk(1);
    var mark = new SnapshotMark(new LogPosition(2, 1), Membership.of(List.of(1L), List.of(), 1));
    try (DiskFile file = disk.create("snapshot");
        var view = machine.engine().view()) {
      SnapshotWriter.write(file, mark, view, () -> {});
    }
    Engine rocks = engines.open(EngineUnderTest.ROCKSDB);
    try (DiskFile file = disk.open("snapshot")) {
      rocks.restore(new SnapshotReader(file, () -> {}), 2);
    }
    assertEquals(OpenEngines.content(machine.engine()), OpenEngines.content(rocks));
    var restored = ScriptedLog.machine(rocks);
    List<Entry> repeats =
        List.of(
            scriptedLog.append(refused),
            scriptedLog.append(done),
            scriptedLog.append(named("done", delete("k"))));
    List<Outcome.OfWrite> expected =
        List.of(
            new Outcome.PreconditionFailed(OptionalLong.empty()),
            new Outcome.Created(1),
            new Outcome.IdempotencyKeyReused());
    assertEquals(expected, ScriptedLog.apply(restored, repeats));
    assertEquals(expected, ScriptedLog.apply(machine, repeats));
    assertEquals(machine.stampMillis(), restored.stampMillis());
  }

  private void fill(int names) {
    List<Command> batch = new ArrayList<>();
    for (int i = 0; i < names; i++) {
      batch.add(named("n" + i, put("k" + i, "v")));
      if (batch.size() == 4096 || i == names - 1) {
        scriptedLog.applyAll(batch.toArray(Command[]::new));
        batch.clear();
      }
    }
  }
}
