package dev.kvorum.client.http;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs short tasks after a delay, on a thread that ends when it is idle. The JDK's timer for
 * futures never ends, and on Java 17 it keeps the class loader of the application that has started
 * it.
 */
public final class Alarms {
  private static final ScheduledThreadPoolExecutor TIMER =
      new ScheduledThreadPoolExecutor(1, Alarms::thread);

  static {
    TIMER.setKeepAliveTime(1, TimeUnit.SECONDS);
    TIMER.allowCoreThreadTimeOut(true);
    TIMER.setRemoveOnCancelPolicy(true);
  }

  private Alarms() {}

  public static Future<?> after(Duration delay, Runnable task) {
    return TIMER.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  private static Thread thread(Runnable work) {
    var thread = new Thread(work, "kvorum-alarms");
    thread.setDaemon(true);
    thread.setContextClassLoader(Alarms.class.getClassLoader());
    return thread;
  }
}
