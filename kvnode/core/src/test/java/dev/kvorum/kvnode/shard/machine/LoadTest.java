package dev.kvorum.kvnode.shard.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.read.EngineReader;
import dev.kvorum.kvnode.shard.machine.read.ShardView;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** A shard takes the rows of a backup, and a view gives them. */
class LoadTest {

  private static final long NOW = ScriptedLog.BEGIN_MILLIS;
  private static final ShardSettings LOADING =
      new ShardSettings(0, false, 100, 0, HistoryKeeps.KEYS, true);
  private static final ShardSettings OPEN = new ShardSettings(0, false, 200, 0);
  private static final WriteResult REFUSED = new WriteResult.KeyNotInShard();

  private final Engine engine = new MemoryStore().open(1);
  private final KeyValueMachine machine = ScriptedLog.machine(engine);
  private final ScriptedLog log = new ScriptedLog(machine);

  @Test
  void onlyALoadingShardTakesRows() {
    log.apply(ScriptedLog.put("k", "mine"));
    assertEquals(REFUSED, log.load(row("k", 1, StoredValue.NEVER)));
    assertEquals(List.of("k=mine@1"), rows(0));
    log.apply(new ShardCommand.Configure(2, LOADING));
    assertEquals(REFUSED, log.end(ScriptedLog.put("other", "v")));
    assertEquals(
        REFUSED, log.load(row("k", 101, StoredValue.NEVER)), "a version that may come again");
    assertInstanceOf(WriteResult.Ended.class, log.load(row("k", 7, StoredValue.NEVER)));
    log.load(row("k", 7, StoredValue.NEVER));
    log.apply(new ShardCommand.Configure(3, OPEN));
    assertEquals(new Outcome.Replaced(201), log.apply(ScriptedLog.put("k", "new")));
    assertEquals(REFUSED, log.load(row("k", 7, StoredValue.NEVER)), "a repeat that comes late");
    assertEquals(List.of("k=new@201"), rows(0));
  }

  @Test
  void nothingExpiresWhileAShardIsLoading() {
    log.apply(new ShardCommand.Configure(2, LOADING));
    log.load(row("old", 1, NOW - 1));
    assertEquals(StoredValue.NEVER, machine.removals().nextRemovalMillis());
    assertEquals(REFUSED, log.passMillis(1_000).expire(10));
    assertEquals(List.of("old=saved@1 until -1"), rows(5_000), "as it was loaded");
  }

  @Test
  void aKeyWhoseLifeHasEndedIsGoneWhenTheShardOpens() {
    log.apply(new ShardCommand.Configure(2, LOADING));
    log.load(row("lock", 1, NOW - 1), row("session", 2, NOW + 500));
    log.apply(new ShardCommand.Configure(3, OPEN));
    assertInstanceOf(Outcome.Missing.class, read("lock"));
    assertEquals(
        OptionalLong.of(500), assertInstanceOf(Outcome.Found.class, read("session")).ttlMillis());
    log.passMillis(500).expire(10);
    assertEquals(2, machine.removals().expiredKeys());
  }

  @Test
  void aViewGivesTheEndsOfLivesByTheWallClock() {
    log.apply(ScriptedLog.put("expired", "v", 1_000));
    log.apply(ScriptedLog.put("living", "v", 3_000));
    log.passMillis(1_000).apply(ScriptedLog.put("plain", "v"));
    assertEquals(List.of("living=v@2 until 3603000", "plain=v@3"), rows(3_600_000));
  }

  @Test
  void loadingSettingsAreStoredWithTheShard() {
    log.apply(new ShardCommand.Configure(2, LOADING));
    assertEquals(
        LOADING,
        new KeyValueMachine(engine, new NoLineage(), Optional.empty())
            .shardState()
            .orElseThrow()
            .settings());
  }

  private static BackupRow row(String key, long version, long expiresAtMillis) {
    return new BackupRow(
        ScriptedLog.bytes(key), ScriptedLog.bytes("saved"), version, expiresAtMillis);
  }

  private Outcome read(String key) {
    return ScriptedLog.answer(new EngineReader(machine, log::nowMillis), key);
  }

  private List<String> rows(long wallAheadMillis) {
    try (ShardView view = ShardView.of(machine).orElseThrow()) {
      return view
          .read(new ShardView.Selection(HashRange.ALL, wallAheadMillis), new byte[0], 1 << 20)
          .rows()
          .stream()
          .map(
              row ->
                  new String(row.key())
                      + "="
                      + new String(row.value())
                      + "@"
                      + row.version()
                      + (row.expiresAtMillis() == StoredValue.NEVER
                          ? ""
                          : " until " + (row.expiresAtMillis() - NOW)))
          .toList();
    }
  }
}
