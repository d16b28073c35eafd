package dev.kvorum.kvnode.http.usage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.system.OptionalThreads;
import dev.kvorum.kvnode.system.RestartingTask;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Writes lines of JSON on a thread of its own, and drops those that its output doesn't take. It is
 * no logger: those share a lock with the threads of the replicas. Thread-safe.
 */
public final class WriteLog implements AutoCloseable {
  static final int QUEUED_BYTES_MAX = 1 << 20;

  private static final System.Logger LOG = System.getLogger(WriteLog.class.getName());

  /** A pipe doesn't mix writes up to this size with those of standard error. */
  private static final int WRITE_BYTES_MAX = 4096;

  private static final Duration CLOSE_TIME = Duration.ofSeconds(1);

  private final OutputStream out;
  private final Clock clock;
  private final LongConsumer onDropped;
  private final Queue<byte[]> queue = new ArrayDeque<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private int queuedBytes;
  private boolean isStarted;
  private boolean isClosed;

  /** The dropped lines that the output has not been told of. */
  private final AtomicLong unreported = new AtomicLong();

  public WriteLog(OutputStream out, Clock clock, LongConsumer onDropped) {
    this.out = out;
    this.clock = clock;
    this.onDropped = onDropped;
  }

  /** A line that has only its time so far. */
  ObjectNode newLine() {
    return Json.object().put("time", Instant.ofEpochMilli(clock.wallMillis()).toString());
  }

  /** Never waits for the output. */
  void add(ObjectNode line) {
    if (!offer(Json.bytes(line))) {
      onDropped.accept(1);
    }
  }

  private synchronized boolean offer(byte[] line) {
    if (isClosed || queuedBytes + line.length > QUEUED_BYTES_MAX) {
      unreported.incrementAndGet();
      return false;
    }
    if (!isStarted) {
      // If the system has no thread now, the next line tries again.
      isStarted = OptionalThreads.tryStart("kvorum-write-log", new RestartingTask(this::run));
    }
    queue.add(line);
    queuedBytes += line.length;
    notifyAll();
    return true;
  }

  private void run() {
    boolean hasFailed = false;
    for (List<byte[]> lines = take(); !lines.isEmpty(); lines = take()) {
      try {
        write(lines);
      } catch (IOException e) {
        unreported.addAndGet(lines.size());
        onDropped.accept(lines.size());
        if (!hasFailed) {
          LOG.log(System.Logger.Level.WARNING, "the log of writes drops lines: " + e.getMessage());
        }
        hasFailed = true;
      }
    }
    ended.countDown();
  }

  /** Waits for lines; empty at the end. */
  private synchronized List<byte[]> take() {
    try {
      while (queue.isEmpty() && !isClosed) {
        wait();
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody interrupts the log of writes", e);
    }
    List<byte[]> lines = new ArrayList<>();
    int bytes = 0;
    while (!queue.isEmpty()
        && (lines.isEmpty() || bytes + queue.element().length <= WRITE_BYTES_MAX)) {
      bytes += queue.element().length;
      lines.add(queue.remove());
    }
    queuedBytes -= bytes;
    return lines;
  }

  private void write(List<byte[]> lines) throws IOException {
    long dropped = unreported.get();
    if (dropped > 0) {
      out.write(Json.bytes(newLine().put("dropped", dropped)));
      unreported.addAndGet(-dropped);
    }
    var joined = new ByteArrayOutputStream();
    lines.forEach(joined::writeBytes);
    out.write(joined.toByteArray());
  }

  /** Waits a moment for the last lines. */
  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
      notifyAll();
      if (!isStarted) {
        return;
      }
    }
    try {
      var _ = ended.await(CLOSE_TIME.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
