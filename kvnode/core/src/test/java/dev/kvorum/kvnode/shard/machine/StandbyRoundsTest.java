package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.StandbyEntry;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.read.EngineReader;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A shard of a standby gets the commands of its rounds, also late. */
class StandbyRoundsTest {
  private final KeyValueMachine machine = ScriptedLog.machine(new MemoryStore().open(1));
  private final ScriptedLog log = new ScriptedLog(machine);

  @BeforeEach
  void takeFirstCopy() {
    log.apply(
        new ShardCommand.Configure(
            2, new ShardSettings(0, false, 100, 0, HistoryKeeps.KEYS, true)));
    settle(1, 0);
    log.load(row("a", "first"), row("b", "first"));
    settle(2, 1);
  }

  @Test
  void ruleF3_aLateCommandOfAnOlderRoundChangesNothing() {
    stage(2, row("a", "old"));
    settle(3, 2);
    stage(3, row("a", "new"), row("b", "new"));
    assertEquals(new Outcome.Superseded(), apply(new StandbyEntry.Settle(2, 1, 1, 0)));
    assertEquals(new Outcome.Superseded(), stage(2, row("a", "old")));
    settle(4, 3);
    assertEquals(List.of("new", "new"), valuesWhenOpen());
  }

  @Test
  void ruleF3_aLateLoadRevivesNoKey() {
    stage(2, BackupRow.deletion(bytes("a")), row("b", "new"));
    settle(3, 2);
    log.load(row("a", "first"), row("b", "first"));
    assertEquals(List.of("missing", "new"), valuesWhenOpen());
  }

  @Test
  void aRoundThatIsSettledInPartIsFinishedByALaterOne() {
    stage(2, row("a", "new"), row("b", "new"));
    assertInstanceOf(Outcome.Replaced.class, apply(new StandbyEntry.Settle(3, 2, 1, 0)));
    machine.reload();
    assertEquals(new Outcome.Superseded(), stage(3, row("a", "too early")));
    settle(4, 2);
    assertEquals(List.of("new", "new"), valuesWhenOpen());
  }

  private void settle(long round, long committed) {
    assertInstanceOf(
        Outcome.Finished.class, apply(new StandbyEntry.Settle(round, committed, 1_000, 0)));
  }

  private Outcome stage(long round, BackupRow... rows) {
    return apply(new StandbyEntry.Stage(round, List.of(rows)));
  }

  private Outcome apply(StandbyEntry entry) {
    return ScriptedLog.apply(machine, List.of(log.append(entry.encode()))).getFirst();
  }

  private List<String> valuesWhenOpen() {
    log.apply(new ShardCommand.Configure(3, new ShardSettings(0, false, 200, 0)));
    return Stream.of("a", "b")
        .map(
            key ->
                ScriptedLog.answer(new EngineReader(machine, log::nowMillis), key)
                        instanceof Outcome.Found found
                    ? new String(found.value(), UTF_8)
                    : "missing")
        .toList();
  }

  private static BackupRow row(String key, String value) {
    return new BackupRow(bytes(key), bytes(value), 1, StoredValue.NEVER);
  }
}
