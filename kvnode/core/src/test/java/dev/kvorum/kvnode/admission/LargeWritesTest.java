package dev.kvorum.kvnode.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.FakeClock;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class LargeWritesTest {
  private static final Command LARGEST = ScriptedLog.put("k", "v".repeat(1 << 20));

  private static final List<Outcome.OfWrite> CREATED = List.of(new Outcome.Created(1));

  private final FakeClock clock = new FakeClock();
  private final HeapBudget heap = new HeapBudget(100 << 20);
  private final Sharing sharing = new Sharing(clock.nanos());
  private final LargeWrites writes = new LargeWrites(sharing, heap, clock);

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

  private WriteStage.Write write(Command command) {
    return new WriteStage.Write("default", command, clock.nanos(), clock.nanos());
  }

  private boolean beside(int underWay, BooleanSupplier check) {
    return underWay == 0
        ? check.getAsBoolean()
        : writes
            .admit(write(LARGEST), _ -> beside(underWay - 1, check) ? CREATED : List.of())
            .equals(CREATED);
  }
}
