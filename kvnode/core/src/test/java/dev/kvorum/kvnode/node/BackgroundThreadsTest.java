package dev.kvorum.kvnode.node;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.shard.replica.background.BackgroundQueues;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class BackgroundThreadsTest {

  /** Otherwise Kubernetes kills a node that copies a large shard, after a minute. */
  @Test
  void aStopWaitsForFlushesAndNotForCopies() {
    var threads = new BackgroundThreads(new NodeThreads(), OptionalLong.empty());
    BackgroundQueues queues = threads.queues();
    var copying = new CountDownLatch(1);
    var flushed = new AtomicBoolean();
    queues.copy(
        () -> {
          copying.countDown();
          while (true) {
            queues.throwIfStopping();
          }
        });
    queues.execute(
        () -> {
          await(copying);
          flushed.set(true);
        });
    assertTimeoutPreemptively(Duration.ofMinutes(5), threads::close);
    assertTrue(flushed.get());
    queues.execute(() -> {}); // dropped silently: the next start does it
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
