package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.machine.entry.ChildShard;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.read.EngineReader;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The settings of a keyspace take effect at one entry of each shard's log. */
class ShardSettingsTest {
  private static final ShardSettings EXPIRING = new ShardSettings(1_000, false, 0, 0);

  private final Engine engine = new MemoryStore().open(1);
  private final KeyValueMachine machine = ScriptedLog.machine(engine);
  private final ScriptedLog log = new ScriptedLog(machine);

  private Outcome read(String key) {
    return ScriptedLog.answer(new EngineReader(machine, log::nowMillis), key);
  }

  private void configure(long epoch, ShardSettings settings) {
    log.apply(new ShardCommand.Configure(epoch, settings));
  }

  @Test
  void keysWithoutATtlGetTheDefault() {
    log.apply(put("before", "v"));
    configure(2, EXPIRING);
    log.apply(put("default", "v"));
    log.apply(put("own", "v", 5_000));
    log.apply(put("for ever", "v", 0));
    log.passMillis(1_000).apply(put("x", ""));
    assertInstanceOf(Outcome.Missing.class, read("default"));
    assertInstanceOf(Outcome.Found.class, read("own"));
    log.passMillis(10_000).apply(put("x", ""));
    assertInstanceOf(Outcome.Missing.class, read("own"));
    assertInstanceOf(Outcome.Found.class, read("for ever"));
    assertInstanceOf(Outcome.Found.class, read("before"));
    assertInstanceOf(
        Outcome.Found.class, new KeyValueMachineReader(engine).read("for ever"), "after a restart");
  }

  /** A machine that is opened on the same engine. */
  private record KeyValueMachineReader(Engine engine) {
    Outcome read(String key) {
      var opened = new KeyValueMachine(engine, new NoLineage(), Optional.empty());
      assertEquals(EXPIRING, opened.shardState().orElseThrow().settings());
      return ScriptedLog.answer(new EngineReader(opened, () -> 0), key);
    }
  }

  @Test
  void aClosedShardServesNothingAndKeepsItsKeys() {
    log.apply(put("k", "v", 1_000));
    configure(2, new ShardSettings(0, true, 0, 0));
    assertEquals(new WriteResult.KeyNotInShard(), log.end(put("k", "w")));
    assertInstanceOf(
        ShardRead.KeyNotInShard.class,
        new EngineReader(machine, log::nowMillis)
            .find(bytes("k"), EngineReader.ALL_LOCKS, OptionalLong::empty));
    assertEquals(StoredValue.NEVER, machine.removals().nextExpiryMillis());
    assertEquals(new WriteResult.KeyNotInShard(), log.passMillis(9_000).expire(500));
    configure(3, ShardSettings.INITIAL);
    assertInstanceOf(Outcome.Found.class, read("k"), "no time has passed for it");
  }

  @Test
  void versionsBeginAboveThoseOfTheNameAndNeverFall() {
    configure(2, new ShardSettings(0, false, 1_000, 0));
    assertEquals(new Outcome.Created(1_001), log.apply(put("k", "v")));
    configure(3, new ShardSettings(0, false, 7, 0));
    assertEquals(new Outcome.Replaced(1_002), log.apply(put("k", "v")));
    configure(2, new ShardSettings(0, false, 9_000, 0)); // too late
    assertEquals(new Outcome.Replaced(1_003), log.apply(put("k", "v")));
  }

  @Test
  void aSplitGivesTheSettingsToTheChild() {
    var upper = new HashRange(HashRange.END / 2, HashRange.END);
    var child = new ChildShard(2, upper, 1, List.of(new Placement(9, 1, IntendedRole.VOTER)));
    ShardState before = ShardState.begin(1, HashRange.ALL, 1, EXPIRING);
    ShardState after =
        ShardState.after(
                Optional.of(before),
                new ShardCommand.Split(2, child),
                new LogPosition(5, 1),
                Counters.ZERO)
            .orElseThrow();
    ChildOrigin origin = after.children().getFirst();
    assertEquals(EXPIRING, origin.settings());
    assertEquals(after, ShardState.decode(after.encode()));
  }
}
