package dev.kvorum.kvnode.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class LargeWritesTest {
  private static final Command LARGEST = ScriptedLog.put("k", "v".repeat(1 << 20));

  private static final Command.Touch TOUCH =
      new Command.Touch(LARGEST.key(), 1, ((Command.Write) LARGEST).condition(), Optional.empty());

  private static final List<Outcome.OfWrite> REFUSED =
      List.of(new Outcome.Busy(Limit.LARGE_WRITES));
  private static final List<Outcome.OfWrite> CREATED = List.of(new Outcome.Created(1));

  private final FakeClock clock = new FakeClock();
  private final HeapBudget heap = new HeapBudget(100 << 20);
  private final Sharing sharing = new Sharing(clock.nanos());
  private Outcome.OfRead stored = found(1 << 20);
  private final LargeWrites writes =
      new LargeWrites(sharing, new RewrittenValues((_, _, _) -> stored), heap, clock);

  @Test
  void onlyLargeWritesOnASharedNodeAreCounted() {
    sharing.noteUse("one");
    assertFalse(writes.counts(write(LARGEST)));
    sharing.noteUse("other");
    assertTrue(writes.counts(write(LARGEST)));
    assertFalse(writes.counts(write(ScriptedLog.put("k", "v"))));
  }

  @Test
  void aFewAreUnderWayUntilTheyAreStuck() {
    assertTrue(
        beside(
            LARGEST,
            4,
            () -> {
              assertEquals(
                  List.of(new Outcome.Busy(Limit.LARGE_WRITES)),
                  writes.admit(write(LARGEST), _ -> CREATED));
              clock.passMillis(2_000);
              writes.tick(clock.nanos());
              return writes.admit(write(LARGEST), _ -> CREATED).equals(CREATED);
            }));
    assertEquals(Map.of(), heap.holdings());
  }

  @Test
  void oneIsUnderWayAtATimeWhileAHeavyUserIsBesideALightOne() {
    sharing.setUneven(true);
    assertTrue(beside(LARGEST, 1, () -> true));
    assertFalse(beside(LARGEST, 2, () -> true));

    sharing.setUneven(false);
    assertTrue(beside(LARGEST, 4, () -> true));
  }

  @Test
  void aTouchCountsWithTheValueThatItRewrites() {
    sharing.noteUse("one");
    sharing.noteUse("other");
    Command transaction = new Transaction(List.of(TOUCH), Optional.empty());
    assertTrue(writes.counts(write(TOUCH)) && writes.counts(write(transaction)));

    assertTrue(
        beside(
            TOUCH,
            6,
            () -> {
              assertEquals(REFUSED, writes.admit(write(TOUCH), _ -> CREATED));
              assertEquals(REFUSED, writes.admit(write(transaction), _ -> CREATED));
              stored = new Outcome.Busy(Limit.ENGINE_READS);
              assertEquals(REFUSED, writes.admit(write(TOUCH), _ -> CREATED));
              stored = found(100);
              return beside(TOUCH, 100, () -> true);
            }));
    assertEquals(Map.of(), heap.holdings());
  }

  private static Outcome.Found found(int bytes) {
    return new Outcome.Found(new byte[bytes], 1, OptionalLong.empty());
  }

  private WriteStage.Write write(Command command) {
    return new WriteStage.Write("default", command, clock.nanos(), clock.nanos());
  }

  private boolean beside(Command command, int underWay, BooleanSupplier check) {
    return underWay == 0
        ? check.getAsBoolean()
        : writes
            .admit(write(command), _ -> beside(command, underWay - 1, check) ? CREATED : List.of())
            .equals(CREATED);
  }
}
