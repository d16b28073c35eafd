package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.delete;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.touch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.read.EngineReader;
import dev.kvorum.kvnode.shard.machine.read.SingleShardPage;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys with a TTL: by the shard's own time they end, and only by it. */
class ExpiryTest {

  @AutoClose private OpenEngines engines;
  private KeyValueMachine machine;
  private ScriptedLog log;

  @BeforeEach
  void begin(@TempDir Path folder) {
    engines = new OpenEngines(folder);
    machine = ScriptedLog.machine(engines.open(EngineUnderTest.MEMORY));
    log = new ScriptedLog(machine);
  }

  @Test
  void aKeyIsGoneForEverythingAtTheFirstEntryAfterItsTime() {
    log.apply(put("k", "a", 1_000));
    log.passMillis(999).apply(put("other", ""));
    assertEquals(Optional.of(1L), ttlOf("k"));
    assertEquals(new Outcome.Replaced(3), log.apply(put("k", "b", 1_000)));
    log.passMillis(1_000).apply(put("other", ""));
    assertInstanceOf(Outcome.Missing.class, read("k"));
    assertEquals(List.of("other"), scanned());
    assertEquals(new Outcome.NothingToDelete(), log.apply(delete("k")));
    assertEquals(
        new Outcome.PreconditionFailed(OptionalLong.empty()), log.apply(touch("k", 1_000)));
    assertEquals(new Outcome.Created(5), log.apply(put("k", "c", new Condition.Absent())));
    assertEquals(Optional.empty(), ttlOf("k"), "a put replaces the TTL, too");
  }

  @Test
  void aTouchProlongsTheLifeAndLeavesTheVersion() {
    log.apply(put("k", "a", 1_000));
    for (int i = 0; i < 5; i++) {
      assertEquals(new Outcome.Replaced(1), log.passMillis(900).apply(touch("k", 1_000)));
    }
    assertEquals(1, rows().size(), "one row is enough for a key that is renewed");
    log.expire(500);
    assertInstanceOf(Outcome.Found.class, read("k"));
    assertEquals(1, rows().size());
    var forEver = new Command.Touch(bytes("k"), 0, new Condition.VersionIs(1), Optional.empty());
    assertEquals(new Outcome.Replaced(1), log.apply(forEver));
    log.passMillis(100_000).expire(500);
    assertInstanceOf(Outcome.Found.class, read("k"));
    assertEquals(List.of(), rows());
  }

  @Test
  void expiredKeysAreRemovedInOrderAndOnlySoManyAtOnce() {
    for (int i = 9; i >= 0; i--) {
      log.apply(put("k" + i, "", 1_000 + i));
    }
    log.apply(put("k0", "later", 5_000));
    assertEquals(log.nowMillis() + 1_000, machine.removals().nextExpiryMillis());
    log.passMillis(2_000).expire(4);
    assertEquals(7, stored(), "k0 lives on, and k1 to k3 are gone");
    assertEquals(log.nowMillis() - 2_000 + 1_004, machine.removals().nextExpiryMillis());
    log.expire(100);
    assertEquals(1, stored());
    assertEquals(9, machine.removals().expiredKeys());
    log.passMillis(5_000).expire(100);
    assertEquals(0, stored());
    assertEquals(StoredValue.NEVER, machine.removals().nextExpiryMillis());
  }

  @Test
  void overwrittenAndDeletedKeysLeaveNoExpiryRows() {
    log.applyAll(put("a", "", 1_000), put("b", "", 1_000), put("c", "", 1_000));
    log.applyAll(put("a", "for ever"), delete("b"), put("c", "", 500));
    log.passMillis(2_000).expire(500);
    assertEquals(List.of("a"), scanned());
    assertEquals(List.of(), rows());
  }

  @Test
  void theNextDeadlineIsKnownAfterARestart() {
    log.apply(put("k", "", 1_000));
    long next = machine.removals().nextExpiryMillis();
    assertEquals(next, ScriptedLog.machine(machine.engine()).removals().nextExpiryMillis());
  }

  @Test
  void aFrozenShardRemovesNothing() {
    log.apply(put("k", "", 1_000));
    long stamp = machine.stampMillis();
    log.apply(new ShardCommand.Freeze(2, 7));
    assertEquals(new WriteResult.KeyNotInShard(), log.passMillis(2_000).expire(500));
    assertEquals(1, stored());
    assertEquals(stamp, machine.stampMillis());
  }

  @Test
  void aKeyThatIsRenewedDuringAReadIsFound() { // safety rule A6
    var meanwhile = new ArrayDeque<Runnable>();
    machine =
        ScriptedLog.machine(
            new DelegatingEngine(machine.engine()) {
              @Override
              public Optional<byte[]> get(byte[] key) {
                Optional<byte[]> row = super.get(key);
                Optional.ofNullable(meanwhile.poll()).ifPresent(Runnable::run);
                return row;
              }
            });
    log = new ScriptedLog(machine);
    log.apply(put("k", "a", 1_000));
    meanwhile.add(
        () -> {
          log.passMillis(900).apply(touch("k", 1_000));
          log.passMillis(900).apply(put("other", ""));
        });

    assertInstanceOf(Outcome.Found.class, read("k"));
    assertEquals(2, stored());
  }

  @Test
  void aReplicaThatNobodyWaitsForIndexesTheKeyToo() { // safety rule A8
    machine.apply(
        List.of(log.append(put("k", "a", 1_000))),
        new StateMachine.Applied() {
          @Override
          public void applied(Entry entry, WriteResult end) {}

          @Override
          public boolean wantsOutcome(Entry entry) {
            return false;
          }
        });
    assertEquals(1, rows().size());

    log.passMillis(1_000).expire(500);

    assertEquals(0, stored());
  }

  @Test
  void keysThatWereSplitOffAreLeftToTheirNewShard() { // safety rule A10
    var lower = new HashRange(0, HashRange.END / 2);
    List<String> keys = List.of("a", "b", "c", "d", "e", "f");
    keys.forEach(key -> log.apply(put(key, "", 1_000)));
    Engine engine = machine.engine();
    engine.apply(
        new Batch(engine.appliedIndex())
            .put(EngineKeys.SHARD, ShardState.begin(1, lower, 2).encode()));
    machine.reload();

    log.passMillis(1_000).expire(500);

    long foreign =
        keys.stream().filter(key -> !lower.contains(PartitionKey.hash(bytes(key)))).count();
    assertTrue(foreign > 0 && foreign < keys.size());
    assertEquals(foreign, stored());
  }

  private Outcome.OfRead read(String key) {
    return ScriptedLog.answer(new EngineReader(machine, machine::stampMillis), key);
  }

  private Optional<Long> ttlOf(String key) {
    OptionalLong ttl = assertInstanceOf(Outcome.Found.class, read(key)).ttlMillis();
    return ttl.isPresent() ? Optional.of(ttl.getAsLong()) : Optional.empty();
  }

  private List<String> scanned() {
    var request =
        new ScanRequest(KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 100, 10_000);
    var reader = new EngineReader(machine, machine::stampMillis);
    return ((ShardScan.Rows) SingleShardPage.read(reader, request))
        .rows().stream()
            .map(row -> new String(row.key(), java.nio.charset.StandardCharsets.UTF_8))
            .toList();
  }

  private List<byte[]> rows() {
    return keys(EngineKeys.ALL_EXPIRY);
  }

  private int stored() {
    return keys(EngineKeys.ALL_DATA).size();
  }

  private List<byte[]> keys(KeyRange range) {
    Engine engine = machine.engine();
    List<byte[]> keys = new ArrayList<>();
    try (var view = engine.view();
        var pairs = view.scan(range, Direction.FORWARD)) {
      pairs.forEachRemaining(pair -> keys.add(pair.key()));
    }
    return keys;
  }
}
