package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.delete;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.touch;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.transaction;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.Transaction.Check;
import dev.kvorum.kvnode.shard.machine.command.Transaction.Get;
import dev.kvorum.kvnode.shard.machine.command.Transaction.Op;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TransactionTest {

  @AutoClose private OpenEngines engines;
  private KeyValueMachine machine;
  private ScriptedLog log;

  @BeforeEach
  void open(@TempDir Path folder) {
    engines = new OpenEngines(folder);
    machine = ScriptedLog.machine(engines.open(EngineUnderTest.MEMORY));
    log = new ScriptedLog(machine);
  }

  @Test
  void oneConditionThatFailsKeepsAllFromBeingDone() {
    log.apply(put("{t}b", "old"));
    Outcome outcome =
        log.apply(
            transaction(
                put("{t}a", "new"),
                delete("{t}b"),
                put("{t}c", "new", new Condition.Present()),
                new Check(bytes("{t}b"), new Condition.Absent())));
    assertEquals(
        new Outcome.NotCommitted(
            List.of(
                new Outcome.NotDone(),
                new Outcome.NotDone(),
                new Outcome.PreconditionFailed(OptionalLong.empty()),
                new Outcome.NotDone())),
        outcome);
    assertEquals(new Outcome.Missing(OptionalLong.empty()), read("{t}a"));
    assertArrayEquals(bytes("old"), found("{t}b").value());
  }

  @Test
  void readsAndConditionsAreAboutTheKeysBeforeTheFirstWrite() {
    log.apply(put("{t}a", "old"));
    List<Outcome> outcomes =
        committed(
            transaction(
                put("{t}a", "new"),
                new Get(bytes("{t}a")),
                new Check(bytes("{t}a"), new Condition.VersionIs(1)),
                put("{t}b", "new"),
                new Check(bytes("{t}b"), new Condition.Absent())));
    assertArrayEquals(bytes("old"), ((Outcome.Found) outcomes.get(1)).value());
    assertEquals(new Outcome.ConditionHeld(OptionalLong.of(1)), outcomes.get(2));
    assertEquals(new Outcome.ConditionHeld(OptionalLong.empty()), outcomes.get(4));
  }

  /** Otherwise one lease of a group ends while the others are renewed. */
  @Test
  void aTouchOfAMissingKeyKeepsTheOthersFromBeingTouched() {
    log.apply(put("{t}a", "x", 5_000));
    assertInstanceOf(
        Outcome.NotCommitted.class,
        log.apply(transaction(touch("{t}a", 50_000), touch("{t}b", 50_000))));
    log.passMillis(6_000);
    assertEquals(new Outcome.Missing(OptionalLong.empty()), read("{t}a"));
  }

  @Test
  void aRepeatGetsTheFirstVersionsAndReadsAnew() {
    Optional<RequestId> name = Optional.of(new IdempotencyKey(bytes("name")));
    var repeated = new Transaction(List.of(put("{t}a", "new"), new Get(bytes("{t}b"))), name);
    List<Outcome> first = committed(repeated);
    log.apply(put("{t}b", "later"));
    machine.reload(); // a restart
    List<Outcome> second = committed(repeated);
    assertEquals(first.getFirst(), second.getFirst());
    assertEquals(new Outcome.Missing(OptionalLong.empty()), first.getLast());
    assertArrayEquals(bytes("later"), ((Outcome.Found) second.getLast()).value());
    assertEquals(
        new Outcome.IdempotencyKeyReused(),
        log.apply(new Transaction(List.of(put("{t}a", "other")), name)));
  }

  @Test
  void aRefusedTransactionIsRefusedAgainWhenItIsRepeated() {
    var repeated =
        new Transaction(
            List.of(put("{t}a", "new", new Condition.Present())),
            Optional.of(new IdempotencyKey(bytes("name"))));
    Outcome first = log.apply(repeated);
    log.apply(put("{t}a", "now it is there"));
    assertInstanceOf(Outcome.NotCommitted.class, first);
    assertEquals(first, log.apply(repeated));
  }

  /** Otherwise a command of a few kilobytes makes all replicas rewrite more than their memory. */
  @Test
  void keysWhoseValuesAreTooLargeTogetherAreRefused() {
    for (int i = 0; i < 3; i++) {
      log.apply(put("{t}" + i, "x".repeat(600 << 10)));
    }
    Outcome outcome =
        log.apply(transaction(touch("{t}0", 5_000), touch("{t}1", 5_000), new Get(bytes("{t}3"))));
    assertEquals(
        new Outcome.NotCommitted(
            List.of(
                new Outcome.NotDone(),
                new Outcome.ValuesTooLarge(),
                new Outcome.Missing(OptionalLong.empty()))),
        outcome);
    log.apply(put("{t}largest", "x".repeat(1 << 20)));
    committed(transaction(touch("{t}largest", 5_000), put("{t}new", "")));
  }

  /** They may be many and large until they are removed, and are nobody's any more. */
  @Test
  void expiredValuesTakeNoRoom() {
    for (int i = 0; i < 3; i++) {
      log.apply(put("{t}" + i, "x".repeat(600 << 10), 1_000));
    }
    log.passMillis(2_000);
    List<Outcome> outcomes =
        committed(
            transaction(put("{t}0", "new"), new Get(bytes("{t}1")), put("{t}2", "new", 9_000)));
    assertInstanceOf(Outcome.Created.class, outcomes.getFirst());
    log.expire(500);
    assertArrayEquals(bytes("new"), found("{t}0").value());
    assertArrayEquals(bytes("new"), found("{t}2").value());
  }

  @Test
  void aRepeatSaysAgainWhichValuesWereTooLarge() {
    log.apply(put("{t}a", "x".repeat(600 << 10)));
    log.apply(put("{t}b", "x".repeat(600 << 10)));
    var repeated =
        new Transaction(
            List.of(new Check(bytes("{t}a"), new Condition.Present()), new Get(bytes("{t}b"))),
            Optional.of(new IdempotencyKey(bytes("name"))));
    Outcome first = log.apply(repeated);
    log.apply(put("{t}b", "small"));
    assertEquals(
        new Outcome.NotCommitted(List.of(new Outcome.NotDone(), new Outcome.ValuesTooLarge())),
        first);
    assertEquals(first, log.apply(repeated));
  }

  /** Otherwise a replay makes one batch of them, which may have gigabytes. */
  @Test
  void commandsThatRewriteStoredValuesAreFewInABatch() {
    for (int i = 0; i < 40; i++) {
      log.append(i % 2 == 0 ? touch("{t}0", 5_000) : transaction(touch("{t}0", 5_000)));
    }
    assertEquals(16, machine.ready(log.entries()));
  }

  @Test
  void aReplicaWithoutAClientHasTheSameStateAndReadsNothing() {
    var other = ScriptedLog.machine(engines.open(EngineUnderTest.MEMORY));
    log.apply(put("{t}a", "x"));
    log.apply(
        new Transaction(
            List.of(new Get(bytes("{t}a")), put("{t}b", "y"), delete("{t}a")),
            Optional.of(new IdempotencyKey(bytes("name")))));
    log.apply(transaction(put("{t}a", "z"), put("{t}b", "z")));
    other.apply(log.entries(), new Unwanted());
    assertEquals(OpenEngines.content(machine.engine()), OpenEngines.content(other.engine()));
  }

  /** Nobody waits for the outcomes. */
  private static final class Unwanted implements StateMachine.Applied {
    @Override
    public void applied(dev.kvorum.kvnode.raft.Entry entry, WriteResult end) {}

    @Override
    public boolean wantsOutcome(Entry entry) {
      return false;
    }
  }

  @Test
  void twoWritesOfAKeyAreNoTransaction() {
    var refused =
        assertThrows(
            Transaction.WrittenTwiceException.class, () -> transaction(put("a", "x"), delete("a")));
    assertEquals(1, refused.operation());
    assertThrows(IllegalArgumentException.class, () -> transaction());
    List<Op> many = Collections.nCopies(513, new Get(bytes("a")));
    assertThrows(IllegalArgumentException.class, () -> new Transaction(many, Optional.empty()));
  }

  private List<Outcome> committed(Transaction transaction) {
    return assertInstanceOf(Outcome.Committed.class, log.apply(transaction)).operations();
  }

  private Outcome read(String key) {
    return committed(transaction(new Get(bytes(key)))).getFirst();
  }

  private Outcome.Found found(String key) {
    return assertInstanceOf(Outcome.Found.class, read(key));
  }
}
