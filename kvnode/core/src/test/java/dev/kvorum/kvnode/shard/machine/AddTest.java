package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.add;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.addWithTtlIfNone;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.delete;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.named;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.transaction;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddTest {
  private final KeyValueMachine machine =
      new LineageModel().begin(ShardState.begin(1, HashRange.ALL, 1));
  private final ScriptedLog log = new ScriptedLog(machine);

  @Test
  void aMissingKeyCountsAsZeroAndTheValueIsDecimalText() {
    assertEquals(
        List.of(new Outcome.Added(1, 5, true), new Outcome.Added(2, -2, false)),
        log.applyAll(add("n", 5), add("n", -7)));
    assertEquals(Optional.of("-2@2"), read("n"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "abc", "+1", "01", "-0", "1.0", " 1", "1\n", "٣", "9223372036854775808"})
  void aValueThatIsNoNumberStaysAsItIs(String value) {
    log.apply(put("n", value));
    assertEquals(new Outcome.NotANumber(), log.apply(add("n", 1)));
    assertEquals(Optional.of(value + "@1"), read("n"));
  }

  @Test
  void aResultBeyondSixtyFourBitsOrTheBoundsChangesNothing() {
    log.applyAll(add("high", Long.MAX_VALUE), add("low", Long.MIN_VALUE));
    assertEquals(new Outcome.OutOfRange(Long.MAX_VALUE), log.apply(add("high", 1)));
    assertEquals(new Outcome.OutOfRange(Long.MIN_VALUE), log.apply(add("low", -1)));
    assertEquals(new Outcome.Added(3, -1, false), log.apply(add("low", Long.MAX_VALUE)));
    assertEquals(new Outcome.OutOfRange(0), log.apply(bounded("n", -1)));
    assertEquals(Optional.empty(), read("n"));
    assertEquals(new Outcome.Added(4, 2, true), log.apply(bounded("n", 2)));
    assertEquals(new Outcome.OutOfRange(2), log.apply(bounded("n", 1)));
  }

  @Test
  void aLivingKeyKeepsItsDeadlineAndAnExpiredOneBeginsAgain() {
    Command limited = add("n", 1, 0, 2, OptionalLong.of(1_000));
    log.apply(limited);
    assertEquals(new Outcome.Added(2, 2, false), log.passMillis(900).apply(limited));
    assertEquals(new Outcome.OutOfRange(2), log.passMillis(99).apply(limited));
    assertEquals(new Outcome.Added(3, 1, true), log.passMillis(1).apply(limited));
    log.passMillis(1_000).cleanUp(10);
    assertEquals(StoredValue.NEVER, machine.removals().nextExpiryMillis());
    assertEquals(Optional.empty(), machine.engine().get(EngineKeys.data(bytes("n"))));
  }

  @Test
  void aKeyWithoutADeadlineGetsNone() {
    log.apply(put("n", "1"));
    log.apply(add("n", 1, 0, 9, OptionalLong.of(1_000)));
    assertEquals(new Outcome.Added(3, 3, false), log.passMillis(5_000).apply(add("n", 1)));
  }

  @Test
  void ttlIfNoneGivesALivingKeyItsFirstDeadlineAndProlongsNone() {
    Command limited = addWithTtlIfNone("n", 1, 2, 1_000);
    log.apply(put("n", "0"));

    assertEquals(new Outcome.Added(2, 1, false, OptionalLong.of(1_000)), log.apply(limited));
    assertEquals(
        new Outcome.Added(3, 2, false, OptionalLong.of(100)), log.passMillis(900).apply(limited));
    assertEquals(new Outcome.OutOfRange(2, OptionalLong.of(1)), log.passMillis(99).apply(limited));
    assertEquals(
        new Outcome.Added(4, 1, true, OptionalLong.of(1_000)), log.passMillis(1).apply(limited));
  }

  @Test
  void ttlIfNoneEndsAKeyThatIsBeyondItsBound() {
    Command limited = named("call", addWithTtlIfNone("n", 1, 2, 1_000));
    log.apply(put("n", "7"));

    assertEquals(new Outcome.OutOfRange(7, OptionalLong.of(1_000)), log.apply(limited));
    assertEquals(Optional.of("7@1"), read("n"));

    log.passMillis(1_000).cleanUp(10);
    machine.reload();

    assertEquals(Optional.empty(), machine.engine().get(EngineKeys.data(bytes("n"))));
    assertEquals(new Outcome.OutOfRange(7, OptionalLong.of(1_000)), log.apply(limited));
  }

  @Test
  void ttlIfNoneChangesNoOtherKeyThatItFailsAt() {
    log.applyAll(put("{t}text", "abc"), put("{t}n", "7"));

    assertEquals(new Outcome.NotANumber(), log.apply(addWithTtlIfNone("{t}text", 1, 2, 1_000)));
    assertEquals(new Outcome.OutOfRange(0), log.apply(addWithTtlIfNone("{t}new", 3, 2, 1_000)));
    assertEquals(
        new Outcome.NotCommitted(List.of(new Outcome.OutOfRange(7))),
        log.apply(transaction(addWithTtlIfNone("{t}n", 1, 2, 1_000))));
    assertEquals(StoredValue.NEVER, machine.removals().nextExpiryMillis());
  }

  @Test
  void anAddThatFailsFailsItsWholeAtomicBatch() {
    log.apply(put("{t}text", "abc"));
    assertEquals(
        new Outcome.NotCommitted(List.of(Outcome.NOT_DONE, new Outcome.NotANumber())),
        log.apply(transaction(add("{t}a", 1), add("{t}text", 1))));
    assertEquals(
        new Outcome.NotCommitted(List.of(Outcome.NOT_DONE, new Outcome.OutOfRange(0))),
        log.apply(transaction(put("{t}a", "v"), bounded("{t}b", -1))));
    assertEquals(Optional.empty(), read("{t}a"));
  }

  @Test
  void aRepeatWithAnIdempotencyKeyGetsTheFirstNumberOrFailure() {
    Command first = named("first", bounded("n", 2));
    Command second = named("second", bounded("n", 1));
    List<Outcome.OfWrite> outcomes = log.applyAll(first, second);
    log.apply(delete("n"));
    machine.reload();
    assertEquals(List.of(new Outcome.Added(1, 2, true), new Outcome.OutOfRange(2)), outcomes);
    assertEquals(outcomes, log.applyAll(first, second));
  }

  private static Command.Add bounded(String key, long by) {
    return add(key, by, 0, 2, OptionalLong.empty());
  }

  private Optional<String> read(String key) {
    return SplitAndMergeTest.read(machine, key);
  }
}
