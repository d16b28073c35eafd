package dev.kvorum.kvnode.http.connection;

import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.clock.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lets the long transfers of a port rest while other threads wait for a carrier. Any thread.
 *
 * <p>A virtual thread keeps its carrier until it waits, and the kernel buffers megabytes for each
 * socket, even if the client reads nothing. So 100 scans keep all carriers for over a second, and a
 * small request would wait behind them after each of its own waits. As in {@link PipelinePace}, a
 * yield is not enough.
 *
 * <p>The transfers of a tenant rest in a line, and only the first few look whether a carrier is
 * free. So they go on one by one, and the single transfer of another tenant doesn't wait for them.
 */
final class TransferPace {

  /** A transfer may rest after so many bytes. */
  static final int SLICE_BYTES = 256 << 10;

  private static final long REST_NANOS = Duration.ofMillis(1).toNanos();

  /** The first in line goes on after so many rests, because other work may never end. */
  static final int RESTS_MAX = 5;

  /** A transfer leaves the line after this time, so that rests don't use up its timeout. */
  static final Duration IN_LINE_MAX = Duration.ofSeconds(1);

  private final int carriers;
  private final Duration inLineMax;
  private final LongSupplier queuedThreads;
  private final Clock clock;

  /** It has only the tenants of which a transfer rests. */
  private final Map<Tenant, Line> lines = new HashMap<>();

  private final class Line {
    final Semaphore front = new Semaphore(Math.max(1, carriers / 2), true);
    int length;
  }

  /**
   * @param queuedThreads the number of threads that wait for a carrier
   */
  TransferPace(int carriers, Duration inLineMax, LongSupplier queuedThreads, Clock clock) {
    this.inLineMax = inLineMax;
    this.carriers = carriers;
    this.queuedThreads = queuedThreads;
    this.clock = clock;
  }

  /** Returns at once if few threads wait for a carrier, and no transfer of the tenant rests. */
  void rest(Tenant tenant) {
    if (queuedThreads.getAsLong() <= carriers && !hasLine(tenant)) {
      return;
    }

    Line line = join(tenant);
    try {
      if (!line.front.tryAcquire(inLineMax.toNanos(), TimeUnit.NANOSECONDS)) {
        return;
      }
      try {
        for (int rests = 0; rests < RESTS_MAX && queuedThreads.getAsLong() > 0; rests++) {
          clock.sleepNanos(this, REST_NANOS);
        }
      } finally {
        line.front.release();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      leave(tenant);
    }
  }

  private synchronized boolean hasLine(Tenant tenant) {
    return lines.containsKey(tenant);
  }

  private synchronized Line join(Tenant tenant) {
    Line line = lines.computeIfAbsent(tenant, _ -> new Line());
    line.length++;
    return line;
  }

  private synchronized void leave(Tenant tenant) {
    Line line = Objects.requireNonNull(lines.get(tenant));
    line.length--;
    if (line.length == 0) {
      lines.remove(tenant);
    }
  }
}
