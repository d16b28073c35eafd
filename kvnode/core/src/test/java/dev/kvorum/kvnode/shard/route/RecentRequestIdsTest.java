package dev.kvorum.kvnode.shard.route;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.shard.machine.command.WriterId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import org.junit.jupiter.api.Test;

class RecentRequestIdsTest {

  private final RecentRequestIds ids = new RecentRequestIds(1_000);

  @Test
  void anIdIsKnownInItsShardForTenMinutesAndThenMakesRoom() {
    for (long minute = -11; minute < 40; minute += 11) {
      for (int i = 1; i <= 512; i++) {
        ids.remember(hash(1, minute, i), i, minute);
      }
      for (int i = 1; i <= 512; i++) {
        assertEquals(i, ids.operations(hash(1, minute, i), minute + 10));
        assertEquals(0, ids.operations(hash(1, minute, i), minute + 11));
        assertEquals(0, ids.operations(hash(2, minute, i), minute));
      }
    }
  }

  private static long hash(long shard, long high, long low) {
    return RecentRequestIds.hash(shard, new WriterRequest(new WriterId(high, low), 1));
  }
}
