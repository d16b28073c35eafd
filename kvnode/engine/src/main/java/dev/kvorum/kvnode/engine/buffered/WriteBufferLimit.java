package dev.kvorum.kvnode.engine.buffered;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineException.Reason;
import dev.kvorum.kvnode.engine.MemoryShare;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the unflushed changes of all replicas of a store. At half of the limit the store's thread
 * flushes the largest replica; at the limit writes wait until that flush is done. A replica is also
 * flushed, and waits, before its commit would take too much of the library's memory.
 */
final class WriteBufferLimit implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(WriteBufferLimit.class.getName());

  /** The {@link Table#commitLoad} at which a replica is flushed. */
  private static final double FLUSH_LOAD = 0.75;

  /** The pause after a flush that has met a full disk. */
  private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

  private final String library;
  private final MemoryShare memory;
  private final AtomicLong bytes = new AtomicLong();
  private final Set<BufferedReplica> replicas = ConcurrentHashMap.newKeySet();
  private final ExecutorService flusher;

  /** Whether a flush is queued or running. Guarded by this object. */
  private boolean flushing;

  /** The error of the last flush, if it failed. Guarded by this object. */
  private Optional<EngineException> failure = Optional.empty();

  private long flushedNanos;

  WriteBufferLimit(String library, MemoryShare memory, ThreadFactory thread) {
    this.library = library;
    this.memory = memory;
    flusher = Executors.newSingleThreadExecutor(thread);
  }

  void add(BufferedReplica bufferedReplica) {
    replicas.add(bufferedReplica);
  }

  void remove(BufferedReplica bufferedReplica) {
    replicas.remove(bufferedReplica);
  }

  /**
   * Whether the limits allow more changes. If not, a flush is queued or running, or the disk is
   * full.
   */
  boolean hasRoom(BufferedReplica replica) {
    return (bytes.get() < memory.limitBytes() && replica.commitLoad() < 1) || makesRoom();
  }

  /** Waits until the limit allows more changes; throws the error of the flush if it fails. */
  synchronized void awaitRoom(BufferedReplica replica) {
    while (!hasRoom(replica)) {
      if (!flushing) {
        throw failure.orElseThrow().again();
      }
      try {
        wait();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new EngineException(
            Reason.FAILED, "interrupted while " + library + " was flushed to make room", e);
      }
    }
  }

  /**
   * @param added bytes that were buffered; negative after a flush
   */
  void changed(long added) {
    bytes.addAndGet(added);
    memory.add(added);
  }

  void flushIfDue(BufferedReplica changed) {
    if (isHalfFull() || changed.commitLoad() >= FLUSH_LOAD) {
      flushSoon();
    }
  }

  /** Gives memory back if the limit has shrunk. */
  void maintain() {
    if (isHalfFull()) {
      flushSoon();
    }
  }

  /** Waits for a running flush. */
  @Override
  public void close() {
    flusher.close();
  }

  private boolean isHalfFull() {
    return bytes.get() >= memory.limitBytes() / 2;
  }

  private synchronized boolean isDiskFull() {
    return failure.filter(EngineException::isDiskFull).isPresent();
  }

  private synchronized boolean makesRoom() {
    if (failure.isPresent() && !isDiskFull()) {
      EngineException why = failure.get();
      failure = Optional.empty();
      throw why.again();
    }
    flushSoon();
    return false;
  }

  private synchronized void flushSoon() {
    if (flushing || (isDiskFull() && System.nanoTime() - flushedNanos < RETRY_NANOS)) {
      return;
    }
    try {
      flusher.execute(this::flushOne);
      flushing = true;
    } catch (RejectedExecutionException e) {
      throw new EngineException(Reason.CLOSED, "the engines of " + library + " are closed", e);
    }
  }

  private void flushOne() {
    Optional<EngineException> failed = Optional.empty();
    try {
      replicas.stream()
          .max(Comparator.comparingDouble(BufferedReplica::commitLoad))
          .filter(replica -> replica.commitLoad() >= FLUSH_LOAD)
          .or(() -> replicas.stream().max(Comparator.comparingLong(BufferedReplica::bufferedBytes)))
          .ifPresent(BufferedReplica::flushToMakeRoom);
    } catch (EngineException e) {
      if (!e.isDiskFull() || !isDiskFull()) {
        LOG.log(System.Logger.Level.WARNING, "a write buffer can't be flushed: " + e.getMessage());
      }
      failed = Optional.of(e);
    } finally {
      flushed(failed);
    }
  }

  private synchronized void flushed(Optional<EngineException> failed) {
    flushing = false;
    failure = failed;
    flushedNanos = System.nanoTime();
    notifyAll();
  }
}
