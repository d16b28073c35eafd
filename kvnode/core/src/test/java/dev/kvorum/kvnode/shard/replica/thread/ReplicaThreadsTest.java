package dev.kvorum.kvnode.shard.replica.thread;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicaThreadsTest {

  @Test
  void threeProcessorsShareAThread() {
    assertEquals(
        List.of(1, 1, 1, 2, 5, 8),
        Stream.of(1, 2, 5, 6, 16, 96).map(ReplicaThreads::defaultCount).toList());
  }

  /** The first thread sends the node's pulses. */
  @Test
  void theNodeFallsSilentWhileOneThreadIsStuck() throws Exception {
    var threads = new ReplicaThreads(2, Clock.SYSTEM, Optional.empty());
    var ticks = new Semaphore(0);
    var stuck = new Semaphore(0);
    threads.everyTick(_ -> ticks.release());
    try (var running = Executors.newCachedThreadPool()) {
      try {
        threads.tasks().forEach(running::execute);
        assertTrue(ticks.tryAcquire(3, 30, TimeUnit.SECONDS));
        ((ReplicaThread) threads.tasks().getLast()).execute(stuck::acquireUninterruptibly);
        assertTrue(fallsSilent(ticks));
        stuck.release();
        assertTrue(ticks.tryAcquire(3, 30, TimeUnit.SECONDS));
      } finally {
        stuck.release();
        threads.stop();
      }
    }
  }

  private static boolean fallsSilent(Semaphore ticks) throws InterruptedException {
    for (int i = 0; i < 200; i++) {
      if (!ticks.tryAcquire(500, TimeUnit.MILLISECONDS)) {
        return true;
      }
    }
    return false;
  }
}
