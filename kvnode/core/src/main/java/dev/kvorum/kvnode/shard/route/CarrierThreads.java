package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.system.OptionalThreads;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * The carrier threads of this process: one for each processor, and more while reads hold them. The
 * JDK itself replaces carriers that wait in its own file methods, but not those in native code.
 */
public final class CarrierThreads {

  /** The system property with the usual number of carriers of the JDK's scheduler. */
  public static final String COUNT_PROPERTY = "jdk.virtualThreadScheduler.parallelism";

  /** The system property that limits the carriers of the JDK's scheduler. */
  public static final String COUNT_MAX_PROPERTY = "jdk.virtualThreadScheduler.maxPoolSize";

  static final CarrierThreads OF_PROCESS = new CarrierThreads();

  private static final String THREAD_NAME = "kvorum-carriers";

  /**
   * All carriers may be held for this long before there are more: a health probe waits a second.
   */
  private static final long CHECK_NANOS = Duration.ofMillis(20).toNanos();

  /** Checks in a row without need, after which the additional carriers end. */
  private static final int IDLE_CHECKS_MAX = 50;

  /** The JDK's scheduler has no more carriers than this. */
  private static final int COUNT_MAX = Integer.getInteger(COUNT_MAX_PROPERTY, 256);

  /** As many as a new queue of the scheduler has room for. */
  private static final int EMPTY_TASKS = 512;

  /** Limits their memory while no carrier can start. */
  private static final int EMPTY_TASKS_MAX = 32 * EMPTY_TASKS;

  private final int defaultCount =
      Integer.getInteger(COUNT_PROPERTY, Runtime.getRuntime().availableProcessors());

  private final AtomicBoolean adjusting = new AtomicBoolean();
  private final AtomicInteger emptyTasks = new AtomicInteger();

  private CarrierThreads() {}

  int defaultCount() {
    return defaultCount;
  }

  /** Each read calls this when it begins. */
  void readBegan(EngineReads reads) {
    if (!adjusting.get()
        && reads.active() > 0
        && adjusting.compareAndSet(false, true)
        && !OptionalThreads.tryStart(THREAD_NAME, () -> run(reads))) {
      adjusting.set(false); // a later read tries again
    }
  }

  private void run(EngineReads reads) {
    try {
      adjustWhileNeeded(reads);
    } finally {
      adjusting.set(false);
    }
    readBegan(reads); // for reads that began meanwhile and saw that this thread was still running
  }

  /**
   * Adds carriers only if no read has ended since the last check: on a busy node reads are in an
   * engine by chance. One read is enough, as it may hold the last carrier that is not blocked.
   */
  private void adjustWhileNeeded(EngineReads reads) {
    boolean added = false;
    int idleChecks = 0;
    long ended = reads.ended();
    while (idleChecks < IDLE_CHECKS_MAX) {
      LockSupport.parkNanos(this, CHECK_NANOS);
      int held = reads.active();
      idleChecks = held > 0 ? 0 : idleChecks + 1;
      if (held > 0 && reads.ended() == ended && queuedThreads() > 0) {
        addCarriers(held);
        added = true;
      }
      ended = reads.ended();
    }
    if (added) {
      scheduler().setParallelism(defaultCount);
    }
  }

  /** The number of virtual threads that wait for a carrier. */
  public static long queuedThreads() {
    return scheduler().getQueuedVirtualThreadCount();
  }

  /**
   * Doubles the number of held carriers, since the threads that wait may be reads, too. The
   * scheduler counts the carriers that wait in file methods against its limit, so those are added.
   */
  private void addCarriers(int held) {
    VirtualThreadSchedulerMXBean scheduler = scheduler();
    int blocked = Math.max(0, busyCarriers() - scheduler.getMountedVirtualThreadCount());
    int count = Math.min(2 * held + defaultCount + blocked, Math.max(defaultCount, COUNT_MAX));
    scheduler.setParallelism(count);
    if (scheduler.getMountedVirtualThreadCount() < count && emptyTasks.get() < EMPTY_TASKS_MAX) {
      var _ = OptionalThreads.tryStart(THREAD_NAME, this::submitEmptyTasks); // or at the next check
    }
  }

  /**
   * Counts the carriers that don't wait for a task. The scheduler ends idle ones only when it has
   * no work at all: if they counted, each short stall would add threads for good.
   */
  private static int busyCarriers() {
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    var threads = new Thread[root.activeCount() + COUNT_MAX];
    return (int)
        Arrays.stream(threads, 0, root.enumerate(threads))
            .filter(
                thread ->
                    thread instanceof ForkJoinWorkerThread worker
                        && !worker.getPool().equals(ForkJoinPool.commonPool())
                        && !worker.getPool().equals(LockSupport.getBlocker(worker)))
            .count();
  }

  /**
   * The scheduler starts a carrier only for a task that finds its queue empty, or fills it. Each
   * new thread submits to a random queue.
   */
  private void submitEmptyTasks() {
    for (int task = 0; task < EMPTY_TASKS; task++) {
      emptyTasks.incrementAndGet();
      Thread.startVirtualThread(emptyTasks::decrementAndGet);
    }
  }

  private static VirtualThreadSchedulerMXBean scheduler() {
    return Scheduler.BEAN;
  }

  /** The bean is looked up at its first use, and not while a node starts. */
  private static final class Scheduler {
    static final VirtualThreadSchedulerMXBean BEAN =
        ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
  }
}
