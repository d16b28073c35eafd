package dev.kvorum.kvnode.health;

import dev.kvorum.kvnode.system.EssentialTask;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures for how long this process got no processor, by a thread that sleeps and notes when it
 * wakes up late: under a CPU limit, during garbage collection, or while it was stopped.
 * Thread-safe.
 */
public final class ProcessPauses implements Runnable {
  private static final long SLEEP_NANOS = Duration.ofMillis(50).toNanos();

  /** Any busy machine wakes a thread this much too late. */
  private static final long LATE_NANOS = Duration.ofMillis(30).toNanos();

  /** One for the process, as its pauses are. */
  private static final ProcessPauses OF_PROCESS = started();

  private record Count(long pausedNanos, long dueAt) {
    long at(long now) {
      return now - dueAt > LATE_NANOS ? pausedNanos + now - dueAt : pausedNanos;
    }
  }

  private volatile Count count = new Count(0, System.nanoTime() + SLEEP_NANOS);

  private ProcessPauses() {}

  /** The sum of all pauses since the first call, with one that has just ended. */
  public static long nanos() {
    return OF_PROCESS.count.at(System.nanoTime());
  }

  @Override
  public void run() {
    while (true) {
      LockSupport.parkNanos(SLEEP_NANOS);
      long now = System.nanoTime();
      count = new Count(count.at(now), now + SLEEP_NANOS);
    }
  }

  private static ProcessPauses started() {
    var pauses = new ProcessPauses();
    Thread.ofPlatform().daemon().name("kvorum-pauses").start(new EssentialTask(pauses));
    return pauses;
  }
}
