package dev.kvorum.kvnode.shard.route;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Limits how many reads of this process are inside an engine. A read that waits for the disk does
 * so in native code, in a page fault or in a system call, and holds the carrier of its virtual
 * thread.
 *
 * <p>{@link CarrierThreads} replaces the carriers that reads hold. Otherwise a slow disk holds all
 * of them, the node doesn't answer its health probes, and Kubernetes kills it although it is only
 * slow.
 */
final class EngineReads implements ReadLimit {

  /** More than a disk can serve at once; each may cost a thread while it waits. */
  private static final int WAITING_MAX = 64;

  /** One for the process, as the carriers are. */
  static final EngineReads OF_PROCESS = new EngineReads(CarrierThreads.OF_PROCESS);

  private final CarrierThreads carrierThreads;
  private final int readsMax;
  private final Semaphore permits;
  private final LongAdder ended = new LongAdder();

  private EngineReads(CarrierThreads carrierThreads) {
    this.carrierThreads = carrierThreads;
    readsMax = carrierThreads.defaultCount() + WAITING_MAX;
    permits = new Semaphore(readsMax);
  }

  @Override
  public <T> Optional<T> read(Supplier<T> read, long timeoutNanos) {
    if (!permits.tryAcquire() && !awaitPermit(timeoutNanos)) {
      return Optional.empty();
    }
    try {
      carrierThreads.readBegan(this);
      return Optional.of(read.get());
    } finally {
      ended.increment();
      permits.release();
    }
  }

  @Override
  public int processors() {
    return carrierThreads.defaultCount();
  }

  int active() {
    return readsMax - permits.availablePermits();
  }

  /** The number of reads that have ended. */
  long ended() {
    return ended.sum();
  }

  private boolean awaitPermit(long timeoutNanos) {
    try {
      return permits.tryAcquire(timeoutNanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
