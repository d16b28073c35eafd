package dev.kvorum.kvnode.fair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.replica.FakeClock;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class LargeWritesTest {
  private static final Command LARGEST = ScriptedLog.put("k", "v".repeat(1 << 20));

  private final FakeClock clock = new FakeClock();
  private final HeapBudget heap = new HeapBudget(100 << 20);
  private final LargeWrites writes = new LargeWrites(heap, clock);

  @Test
  void aFewAreUnderWayAndSmallOnesPassUntilTheyAreStuck() {
    assertTrue(
        beside(
            4,
            () -> {
              assertFalse(isSent(LARGEST));
              assertTrue(isSent(ScriptedLog.put("k", "v")));
              clock.passMillis(2_000);
              writes.tick(clock.nanos());
              return isSent(LARGEST);
            }));
    assertEquals(Map.of(), heap.holdings());
  }

  private boolean isSent(Command command) {
    return writes.send(command, clock.nanos(), () -> Optional.of(true)).isPresent();
  }

  private boolean beside(int underWay, BooleanSupplier check) {
    return underWay == 0
        ? check.getAsBoolean()
        : writes
            .send(LARGEST, clock.nanos(), () -> Optional.of(beside(underWay - 1, check)))
            .orElseThrow();
  }
}
