package dev.kvorum.kvnode.process;

import dev.kvorum.kvnode.system.RepeatedTask;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * The JDK's threads that wake virtual threads. If one of them ends, requests hang, and no handler
 * of ours learns of it. The JDK also starts most of them only at their first use, and doesn't try
 * again if the process is short of threads or files at that moment.
 */
final class JdkThreads {

  private static final Pattern NAMES =
      Pattern.compile("(Read|Write)-Poller|VirtualThread-unblocker|.*-delayScheduler");

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private JdkThreads() {}

  /** Starts these threads now, and ends the process if one of them ends. */
  static void startAndWatch() {
    try {
      Class.forName("sun.nio.ch.Poller");
      Thread.startVirtualThread(() -> LockSupport.parkNanos(1)).join();
    } catch (ClassNotFoundException | InterruptedException e) {
      throw new IllegalStateException("the JDK's threads for sockets can't be started: " + e, e);
    }
    List<Thread> needed =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> NAMES.matcher(thread.getName()).matches())
            .toList();
    new RepeatedTask(
            Thread.ofPlatform().daemon().name("kvorum-jdk-watch").factory(),
            CHECK_INTERVAL,
            () -> needed.forEach(JdkThreads::requireAlive))
        .start();
  }

  private static void requireAlive(Thread thread) {
    if (!thread.isAlive()) {
      throw new IllegalStateException("the JDK's thread " + thread.getName() + " has ended");
    }
  }
}
