package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.named;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.putKeepingTtl;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.transaction;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.with;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.writer;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Safety rule A33. */
class KeptTtlTest {
  private final KeyValueMachine machine = ScriptedLog.machine(new MemoryStore().open(1));
  private final ScriptedLog log = new ScriptedLog(machine);

  @Test
  void aLivingKeyGetsANewValueAndExpiresWhenItWouldHave() {
    log.apply(put("k", "old", 1_000));

    assertEquals(new Outcome.Replaced(2), log.passMillis(900).apply(putKeepingTtl("k", "new")));
    assertEquals(Optional.of("new@2"), SplitAndMergeTest.read(machine, "k"));
    assertEquals(100, millisLeft("k"));

    log.passMillis(100).cleanUp(10);
    assertEquals(Optional.empty(), stored("k"));
  }

  @Test
  void aReplicaAtWhichNoClientWaitsKeepsTheDeadlineToo() {
    log.apply(put("k", "old", 1_000));

    machine.apply(
        List.of(log.passMillis(900).append(putKeepingTtl("k", "new"))),
        new KeyValueMachineTest.Unasked());

    assertEquals(100, millisLeft("k"));
  }

  @Test
  void theDefaultTtlIsOnlyForKeysThatThePutMakes() {
    log.applyAll(put("permanent", "old"), put("expired", "old", 1_000));
    log.apply(new ShardCommand.Configure(2, new ShardSettings(5_000, false, 0, 0)));

    assertEquals(
        List.of(new Outcome.Replaced(3), new Outcome.Created(4), new Outcome.Created(5)),
        log.passMillis(1_000)
            .applyAll(
                putKeepingTtl("permanent", "new"),
                putKeepingTtl("expired", "new"),
                putKeepingTtl("missing", "new")));

    assertEquals(StoredValue.NEVER, StoredValue.deadlineOf(stored("permanent").orElseThrow()));
    assertEquals(5_000, millisLeft("expired"));
    assertEquals(5_000, millisLeft("missing"));
  }

  @Test
  void everyFormOfTheWriteKeepsTheDeadlineAndNeedsTheFeatureLevel() {
    Command.Put keeping = putKeepingTtl("k", "new");
    long version = ((Outcome.Created) log.apply(put("k", "old", 1_000))).version();
    log.passMillis(900);

    for (Command command :
        List.of(
            keeping.on(new Condition.Present()),
            named("call", keeping),
            with(writer(1, 1), keeping),
            transaction(keeping),
            new WriteGroup(List.of(keeping)))) {
      log.apply(command);

      assertEquals(++version, StoredValue.versionOf(stored("k").orElseThrow()), command::toString);
      assertEquals(100, millisLeft("k"), command::toString);
      assertEquals(FeatureLevel.KEPT_TTLS, machine.featureLevel(CommandCodec.encode(command)));
      assertEquals(1, CommandCodec.putCount(CommandCodec.encode(command)));
    }
  }

  @Test
  void aPlainPutIsNoRepeatOfOneThatKeepsTheTtl() {
    Outcome first = log.apply(named("call", putKeepingTtl("k", "v")));

    assertEquals(first, log.apply(named("call", putKeepingTtl("k", "v"))));
    assertEquals(new Outcome.IdempotencyKeyReused(), log.apply(named("call", put("k", "v"))));
  }

  private Optional<byte[]> stored(String key) {
    return machine.engine().get(EngineKeys.data(bytes(key)));
  }

  private long millisLeft(String key) {
    return StoredValue.deadlineOf(stored(key).orElseThrow()) - log.nowMillis();
  }
}
