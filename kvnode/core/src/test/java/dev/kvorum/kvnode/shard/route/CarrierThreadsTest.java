package dev.kvorum.kvnode.shard.route;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The states in which the JDK's scheduler starts no carrier although it may have more. */
@Timeout(600)
class CarrierThreadsTest {

  private static final int CARRIERS = CarrierThreads.OF_PROCESS.defaultCount();

  private final VirtualThreadSchedulerMXBean scheduler =
      ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final NativeLatch beforeReads = new NativeLatch();
  private final NativeLatch disk = new NativeLatch();
  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  @Timeout(600)
  void additionalCarriersEnd() throws InterruptedException {
    beforeReads.open();
    disk.open();
    processes.forEach(Process::destroyForcibly);
    threads.close();
    awaitDefaultParallelism();
  }

  private void awaitDefaultParallelism() throws InterruptedException {
    while (scheduler.getParallelism() != CARRIERS) {
      Thread.sleep(20);
    }
  }

  @ParameterizedTest
  @CsvSource({"500, false", "8, true", "60, true"})
  void threadsRunThatWereQueuedWhileAllCarriersWereHeld(int queued, boolean areReads)
      throws InterruptedException {
    for (int carrier = 0; carrier < CARRIERS; carrier++) {
      var holding = new CountDownLatch(1);
      threads.execute(
          () -> {
            holding.countDown();
            beforeReads.await();
            read(() -> {});
          });
      await(holding);
    }
    var ran = new CountDownLatch(queued);
    Runnable task = areReads ? () -> read(ran::countDown) : ran::countDown;
    for (int count = 0; count < queued; count++) {
      // Each platform thread submits to a random queue; many leave none empty.
      Thread.ofPlatform().start(() -> threads.execute(task)).join();
    }
    beforeReads.open();
    await(ran);
  }

  @Test
  void readsBeginWhileManyFormerCarriersWaitInFileMethods() throws Exception {
    assumeTrue(CARRIERS <= 32, "the scheduler has at most 256 carriers");
    int blocked = Math.min(128, scheduler.getPoolSize() + 4 * CARRIERS);
    var reading = new CountDownLatch(blocked);
    for (int count = 0; count < blocked; count++) {
      Process silent = new ProcessBuilder("cat").start();
      processes.add(silent);
      var _ =
          threads.submit(
              () -> {
                reading.countDown();
                return silent.getInputStream().read();
              });
    }
    await(reading);
    var begun = new CountDownLatch(2 * CARRIERS);
    for (long left = begun.getCount(); left > 0; left--) {
      threads.execute(() -> read(begun::countDown));
    }
    await(begun);
  }

  @Test
  void idleCarriersAreUsedAgainInsteadOfAddingMore() throws InterruptedException {
    assumeTrue(CARRIERS <= 8, "the idle carriers must be many more than the held ones");
    parallelismWhileHeld(60);
    awaitDefaultParallelism();

    int parallelism = parallelismWhileHeld(CARRIERS + 1);

    assertTrue(parallelism < 60, scheduler::toString);
  }

  private int parallelismWhileHeld(int reads) throws InterruptedException {
    var stall = new NativeLatch();
    var begun = new CountDownLatch(reads);
    try {
      for (int count = 0; count < reads; count++) {
        threads.execute(() -> read(begun::countDown, stall));
      }
      await(begun);
      return scheduler.getParallelism();
    } finally {
      stall.open();
    }
  }

  private void read(Runnable begun) {
    read(begun, disk);
  }

  private static void read(Runnable begun, NativeLatch disk) {
    ReadLimit.OF_PROCESS.read(
        () -> {
          begun.run();
          disk.await();
          return true;
        },
        Long.MAX_VALUE);
  }

  private void await(CountDownLatch latch) throws InterruptedException {
    assertTrue(latch.await(2, TimeUnit.MINUTES), scheduler::toString);
  }
}
