package dev.kvorum.kvnode.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentRequestIdsTest {

  private final RecentRequestIds ids = new RecentRequestIds(1_000);

  @Test
  void anIdIsKnownInItsShardForTenMinutesAndThenMakesRoom() {
    for (long minute = -11; minute < 40; minute += 11) {
      for (int i = 1; i <= 512; i++) {
        assertEquals(i, write(ScriptedLog.writer(1000 * (int) minute + i, 1), i, minute));
      }
      for (int i = 1; i <= 512; i++) {
        var next = ScriptedLog.writer(1000 * (int) minute + i, 2);
        assertEquals(0, write(next, i, minute + 10));
        assertTrue(ids.begin(1, next, i, minute + 11).isNew());
        assertTrue(ids.begin(2, next, i, minute).isNew());
      }
    }
  }

  @Test
  void aWriterIsCountedByItsLargestRequestHoweverItDividesIt() {
    var random = new Random(1);
    for (int writer = 0; writer < 200; writer++) {
      int counted = 0;
      int largest = 0;
      for (int sequence = 1; sequence < 10; sequence++) {
        int[] writes = random.ints(random.nextInt(1, 20), 1, 20).toArray();
        for (int operations : writes) {
          counted += write(ScriptedLog.writer(writer, sequence), operations, 0);
        }
        largest = Math.max(largest, IntStream.of(writes).sum());
        assertEquals(largest, counted);
      }
    }
  }

  private int write(WriterRequest request, int operations, long minute) {
    var growth = ids.begin(1, request, operations, minute);
    ids.grow(1, request, growth, minute);
    return growth.operations();
  }
}
