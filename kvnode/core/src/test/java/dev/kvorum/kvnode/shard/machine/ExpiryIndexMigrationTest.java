package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.delete;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.touch;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.transaction;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** From the first cleanup in a shard's log on, no row of the expiry index outlives its key. */
class ExpiryIndexMigrationTest {
  private static final long MONTH = Duration.ofDays(30).toMillis();
  @AutoClose private OpenEngines engines;
  private KeyValueMachine machine;
  private ScriptedLog log;

  @BeforeEach
  void begin(@TempDir Path folder) {
    engines = new OpenEngines(folder);
  }

  @ParameterizedTest
  @EnumSource
  void deletedOverwrittenAndRenewedKeysLeaveNoRows(EngineUnderTest kind) {
    open(kind);
    log.cleanUp(100);
    for (int round = 0; round < 20; round++) {
      log.passMillis(1)
          .applyAll(
              put("deleted", "", MONTH),
              put("renewed", "", MONTH),
              put("permanent", "", MONTH),
              put("shortened", "", MONTH - 10L * round));
      log.passMillis(1).applyAll(delete("deleted"), touch("renewed", MONTH), put("permanent", ""));
      log.apply(transaction(delete("renewed")));
    }
    assertEquals(List.of("shortened"), indexedKeys());
  }

  @ParameterizedTest
  @EnumSource
  void rowsOfAnOlderVersionAreRemovedStepByStep(EngineUnderTest kind) {
    open(kind);
    for (int i = 0; i < 25; i++) {
      log.passMillis(1).applyAll(put("gone", "", MONTH), delete("gone"), put("kept", "", MONTH));
    }
    assertEquals(26, indexedKeys().size(), "entries before the cleanup are applied as 0.2.0 does");
    for (int step = 0; step < 3; step++) {
      assertEquals(0, machine.removals().nextCleanupMillis());
      log.cleanUp(10);
      machine.reload();
    }
    assertEquals(StoredValue.NEVER, machine.removals().nextCleanupMillis());
    assertEquals(List.of("kept"), indexedKeys());
    log.apply(delete("kept"));
    assertEquals(List.of(), indexedKeys());
  }

  @Test
  void aRenewalWritesNoRow() {
    open(EngineUnderTest.MEMORY);
    log.cleanUp(1);
    log.apply(put("k", "", 1_000));
    List<String> before = dump(machine, EngineKeys.ALL_EXPIRY);
    log.passMillis(500).apply(touch("k", 1_000));
    assertEquals(before, dump(machine, EngineKeys.ALL_EXPIRY));
  }

  @Test
  void afterAnyWritesEachDeadlineHasOneRowAndAFollowerThatRestartsAgrees() {
    for (int seed = 0; seed < 200; seed++) {
      var random = new Random(seed);
      open(EngineUnderTest.MEMORY);
      for (int step = 0; step < 150; step++) {
        randomStep(random, step >= 100);
      }
      do {
        log.cleanUp(2);
      } while (machine.removals().nextCleanupMillis() == 0);
      assertEquals(keysWithDeadline(), indexedKeys(), "seed " + seed);
      assertEquals(
          dump(machine, KeyRange.ALL), dump(follower(random), KeyRange.ALL), "seed " + seed);
      log.passMillis(1_000).cleanUp(100);
      assertEquals(List.of(), keysWithDeadline(), "seed " + seed);
    }
  }

  private void randomStep(Random random, boolean isUpgraded) {
    String key = "k" + random.nextInt(6);
    long ttl = random.nextInt(4) * random.nextLong(1, 100);
    log.passMillis(random.nextInt(8));
    switch (random.nextInt(isUpgraded ? 7 : 5)) {
      case 0, 1 -> log.apply(put(key, "", ttl));
      case 2 -> log.apply(touch(key, ttl));
      case 3 -> log.apply(delete(key));
      case 4 -> log.expire(1);
      default -> log.cleanUp(1);
    }
  }

  private KeyValueMachine follower(Random random) {
    KeyValueMachine follower = ScriptedLog.machine(engines.open(EngineUnderTest.MEMORY));
    for (Entry entry : log.entries()) {
      follower.apply(List.of(entry), new KeyValueMachineTest.Unasked());
      if (random.nextInt(10) == 0) {
        follower = ScriptedLog.machine(follower.engine());
      }
    }
    return follower;
  }

  private void open(EngineUnderTest kind) {
    machine = ScriptedLog.machine(engines.open(kind));
    log = new ScriptedLog(machine);
  }

  private List<String> indexedKeys() {
    return pairs(machine, EngineKeys.ALL_EXPIRY).stream()
        .map(row -> new String(EngineKeys.userKeyOfExpiry(row.key())))
        .sorted()
        .toList();
  }

  private List<String> keysWithDeadline() {
    return pairs(machine, EngineKeys.ALL_DATA).stream()
        .filter(pair -> StoredValue.deadlineOf(pair.value()) != StoredValue.NEVER)
        .map(pair -> new String(EngineKeys.userKeyOf(pair.key())))
        .toList();
  }

  private static List<String> dump(StateMachine of, KeyRange range) {
    return pairs(of, range).stream()
        .map(pair -> Arrays.toString(pair.key()) + Arrays.toString(pair.value()))
        .toList();
  }

  private static List<KeyValue> pairs(StateMachine of, KeyRange range) {
    List<KeyValue> all = new ArrayList<>();
    try (var view = of.engine().view();
        var pairs = view.scan(range, Direction.FORWARD)) {
      pairs.forEachRemaining(all::add);
    }
    return all;
  }
}
