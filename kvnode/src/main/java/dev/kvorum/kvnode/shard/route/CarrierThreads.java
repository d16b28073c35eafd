package dev.kvorum.kvnode.shard.route;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * The carrier threads of this process: one for each processor, and more while reads hold them. The
 * JDK itself replaces carriers that wait in its own file methods, but not those in native code.
 */
final class CarrierThreads {

  static final CarrierThreads OF_PROCESS = new CarrierThreads();

  /**
   * All carriers may be held for this long before there are more: a health probe waits a second.
   */
  private static final long CHECK_NANOS = Duration.ofMillis(20).toNanos();

  /** Checks in a row without need, after which the additional carriers end. */
  private static final int IDLE_CHECKS_MAX = 50;

  /** The JDK's scheduler has no more carriers than this. */
  private static final int COUNT_MAX = 256;

  /** The scheduler's queues start with room for 512 tasks: two checks fill one. */
  private static final int EMPTY_TASKS = 256;

  private final int defaultCount =
      Integer.getInteger(
          "jdk.virtualThreadScheduler.parallelism", Runtime.getRuntime().availableProcessors());

  private final AtomicBoolean adjusting = new AtomicBoolean();

  private CarrierThreads() {}

  int defaultCount() {
    return defaultCount;
  }

  /** Each read calls this when it begins. */
  void readBegan(EngineReads reads) {
    if (!adjusting.get() && areMany(reads.active()) && adjusting.compareAndSet(false, true)) {
      Thread.ofPlatform().daemon().name("kvorum-carriers").start(() -> adjustWhileNeeded(reads));
    }
  }

  /** Half are many: replicas hold carriers, too, while they apply entries to an engine. */
  private boolean areMany(int reads) {
    return reads >= Math.max(1, defaultCount / 2);
  }

  /**
   * Adds carriers only if no read has ended since the last check: on a busy node many reads are in
   * an engine by chance.
   */
  private void adjustWhileNeeded(EngineReads reads) {
    boolean added = false;
    int idleChecks = 0;
    long ended = reads.ended();
    while (idleChecks < IDLE_CHECKS_MAX) {
      LockSupport.parkNanos(this, CHECK_NANOS);
      int held = reads.active();
      idleChecks = areMany(held) ? 0 : idleChecks + 1;
      if (areMany(held) && reads.ended() == ended && threadsWait()) {
        addCarriers(held);
        added = true;
      }
      ended = reads.ended();
    }
    if (added) {
      scheduler().setParallelism(defaultCount);
    }
    adjusting.set(false);
    readBegan(reads); // for reads that began meanwhile and saw that this thread was still running
  }

  private static boolean threadsWait() {
    return scheduler().getQueuedVirtualThreadCount() > 0;
  }

  /**
   * Doubles the number of held carriers, since the threads that wait may be reads, too. The
   * scheduler counts the carriers that wait in file methods against its limit, so they are added.
   */
  private void addCarriers(int held) {
    VirtualThreadSchedulerMXBean scheduler = scheduler();
    int inFileMethods =
        Math.max(0, scheduler.getPoolSize() - scheduler.getMountedVirtualThreadCount());
    int count =
        Math.min(2 * held + defaultCount + inFileMethods, Math.max(defaultCount, COUNT_MAX));
    scheduler.setParallelism(count);
    if (scheduler.getMountedVirtualThreadCount() < count) {
      startCarrier();
    }
  }

  /** The scheduler starts a carrier only for a task that finds its queue empty, or fills it. */
  private static void startCarrier() {
    for (int task = 0; task < EMPTY_TASKS; task++) {
      Thread.startVirtualThread(() -> {});
    }
  }

  private static VirtualThreadSchedulerMXBean scheduler() {
    return ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
  }
}
