package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class WorkersTest {

  @Test
  void theFailureOfATaskReachesTheOneWhoAwaitsIt() {
    var failure = new IOException("the target is full");
    try (var workers = new Workers("test", 1)) {
      Workers.Task<Void, RuntimeException> task =
          workers.start(
              () -> {
                throw failure;
              });
      assertSame(failure, assertThrows(IOException.class, task::get));
    }
  }

  @Test
  void aCloseAwaitsTheTaskThatRuns() throws InterruptedException {
    var begun = new CountDownLatch(1);
    var hasEnded = new AtomicBoolean();
    try (var workers = new Workers("test", 1)) {
      workers.start(
          () -> {
            begun.countDown();
            Thread.sleep(100);
            return hasEnded.getAndSet(true);
          });
      begun.await();
    }
    assertTrue(hasEnded.get());
  }
}
