package dev.kvorum.kvnode.shard.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScanMemoryTest {

  private static final int MIB = 1 << 20;

  /** Scans get 25 MiB, and a reserve of 3 MiB. */
  private final HeapBudget heap = new HeapBudget(100 * MIB);

  private final HeapAccount account = heap.account(HeapShare.REQUESTS);
  private final ScanMemory memory = new ScanMemory(heap, Clock.SYSTEM);

  @Test
  void pageHoldsOnlyWhatItHasRead() {
    try (var page = memory.open("a")) {
      assertTrue(page.add(1_000));
      assertEquals(0, account.usedBytes());
      assertTrue(page.add(MIB));
      assertEquals(MIB, account.usedBytes(), 32 << 10);
    }
    assertEquals(0, account.usedBytes());
  }

  @Test
  void allPagesTogetherHaveALimitedNumberOfThreads() {
    for (int round = 0; round < 2; round++) {
      var pages = Stream.generate(() -> memory.open("a")).limit(1_000).toList();

      assertEquals(50, pages.stream().filter(page -> page.tryUseThreads(8)).count());
      assertTrue(pages.getFirst().tryUseThreads(8) && pages.getLast().tryUseThreads(1));
      pages.forEach(ScanMemory.Reservation::close);
    }
  }

  @Test
  void oneKeyspaceLeavesRoomForOthers() {
    try (var first = memory.open("a");
        var second = memory.open("a");
        var third = memory.open("a");
        var other = memory.open("b")) {
      assertTrue(first.add(19 * MIB) && second.awaitLargestPage(in(0)));
      assertFalse(third.add(MIB));
      assertTrue(third.isShort());
      assertFalse(third.awaitLargestPage(in(20)));
      assertTrue(other.add(MIB));
      assertTrue(second.add(100 * MIB), "the caller bounds such a page");
    }
    assertEquals(0, account.usedBytes());
  }

  @Test
  void shortPagesPassOneThatWaits() throws Exception {
    try (var waiter = memory.open("a");
        var small = memory.open("a");
        var large = memory.open("a")) {
      var holder = memory.open("a");
      assertTrue(holder.add(20 * MIB));
      var waited = new CompletableFuture<Boolean>();
      Thread thread =
          Thread.ofPlatform().start(() -> waited.complete(waiter.awaitLargestPage(in(60_000))));
      while (thread.getState() != Thread.State.TIMED_WAITING) {
        Thread.sleep(1);
      }

      assertTrue(small.add(100_000));
      assertFalse(large.add(MIB));
      holder.close();
      assertTrue(waited.get());
    }
    assertEquals(0, account.usedBytes());
  }

  private static long in(long millis) {
    return System.nanoTime() + millis * 1_000_000;
  }
}
