package dev.kvorum.kvnode.system;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * An {@link EssentialTask} that runs after each interval, on a thread of its own. The JDK's
 * scheduled executors don't fit: after an exception they never run the task again, and tell nobody.
 */
public final class RepeatedTask {

  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Thread thread;

  public RepeatedTask(ThreadFactory threads, Duration interval, Runnable work) {
    thread = threads.newThread(new EssentialTask(() -> repeat(interval, work)));
  }

  public void start() {
    thread.start();
  }

  /** A run that has begun goes on. */
  public void stop() {
    stopped.countDown();
  }

  /** Also waits for a run that has begun. */
  public void stopAndWait() {
    stop();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void repeat(Duration interval, Runnable work) {
    try {
      while (!stopped.await(interval.toNanos(), TimeUnit.NANOSECONDS)) {
        work.run();
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody interrupts this thread", e);
    }
  }
}
