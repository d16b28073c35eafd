package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.clock.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Measures the load of one user in bytes, and lets its requests wait while the {@link
 * ProcessorThrottle} limits it. Thread-safe.
 */
public final class UserLoad {
  static final double UNLIMITED = Double.POSITIVE_INFINITY;

  /** A request weighs as much as so many bytes. */
  public static final int REQUEST_BYTES = 4 << 10;

  /** Time in the node weighs, too: a count or a touch may read megabytes and send none. */
  private static final int NANOS_PER_BYTE = 1_000;

  /**
   * A user's time in the node counts only while the user has more than so many requests open. The
   * requests of a quiet user are slow because of other users, and must not get it throttled.
   */
  private static final int FEW_REQUESTS = 16;

  static final long WAIT_NANOS_MAX = WaitBudget.ENTRY_WAIT_MAX.toNanos();

  /** Less than a request waits, so that the first in line gets its turn. */
  private static final long DEBT_NANOS_MAX = WAIT_NANOS_MAX * 3 / 4;

  /** A user may be ahead of its rate by this time, so small requests still go in groups. */
  private static final long BURST_NANOS = Duration.ofMillis(5).toNanos();

  /** Long responses pay for the rest while they are sent. */
  private static final double EXPECTED_BYTES_MAX = 1 << 20;

  /** Bodies are discarded at up to so many times the limit. */
  private static final int DISCARD_FACTOR_MAX = 16;

  /** Discarded bodies pass through the heap, and would keep a small one in full collections. */
  private static final int HEAP_BYTES_PER_DISCARD_FACTOR = 28 << 20;

  private static final double NANOS_PER_SECOND = 1e9;
  private static final double AVERAGING_SECONDS = 0.5;

  private final Clock clock;
  private final Semaphore firstInLine = new Semaphore(1, true);
  private final AtomicLong bytesInPeriod = new AtomicLong();
  private final AtomicLong requestsInPeriod = new AtomicLong();
  private final AtomicInteger open = new AtomicInteger();
  private volatile long lastUseNanos;
  private volatile double limit = UNLIMITED;

  private long periodStartNanos;
  private double bytesPerSecond;
  private double requestsPerSecond;

  /** When the limit will have paid for all that was charged. */
  private long paidNanos;

  /** The same for the expected size of responses. Otherwise all reads begin before one has paid. */
  private long expectedPaidNanos;

  private long discardedNanos;
  private long throttledUntilNanos;

  UserLoad(Clock clock) {
    this.clock = clock;
    periodStartNanos = clock.nanos();
    lastUseNanos = periodStartNanos;
    paidNanos = periodStartNanos;
    expectedPaidNanos = periodStartNanos;
    discardedNanos = periodStartNanos;
    throttledUntilNanos = periodStartNanos;
  }

  /**
   * Serves a request when it is its turn; empty if that takes too long.
   *
   * @param waitNanosMax is asked only if it has to wait
   * @param service gets the nanoseconds that it has waited
   */
  <T> Optional<T> serve(long bodyBytes, LongSupplier waitNanosMax, LongFunction<T> service) {
    open.incrementAndGet();
    try {
      long arrived = clock.nanos();
      long began = arrived;
      if (!isThrottled() || (firstInLine.availablePermits() > 0 && nanosUntilNextRequest() == 0)) {
        begin(bodyBytes);
      } else if (beginInTurn(bodyBytes, arrived + waitNanosMax.getAsLong())) {
        began = clock.nanos();
      } else {
        return Optional.empty();
      }
      T response = service.apply(began - arrived);
      if (hasManyRequests()) {
        charge(Math.min(clock.nanos() - began, WAIT_NANOS_MAX) / NANOS_PER_BYTE);
      }
      return Optional.of(response);
    } finally {
      open.decrementAndGet();
    }
  }

  private boolean beginInTurn(long bodyBytes, long untilNanos) {
    try {
      if (!firstInLine.tryAcquire(untilNanos - clock.nanos(), TimeUnit.NANOSECONDS)) {
        return false;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    try {
      long nanos = nanosUntilNextRequest();
      long leftNanos = untilNanos - clock.nanos();
      clock.sleepNanos(this, Math.min(nanos, leftNanos));
      if (nanos > leftNanos) {
        return false;
      }
      begin(bodyBytes);
      return true;
    } finally {
      firstInLine.release();
    }
  }

  private void begin(long bodyBytes) {
    requestsInPeriod.incrementAndGet();
    charge(REQUEST_BYTES + bodyBytes);
    if (isThrottled()) {
      expectResponse();
    }
  }

  private synchronized void expectResponse() {
    double bytes = Math.min(EXPECTED_BYTES_MAX, bytesPerRequest());
    expectedPaidNanos = plus(expectedPaidNanos, bytes);
  }

  public void charge(long bytes) {
    lastUseNanos = clock.nanos();
    bytesInPeriod.addAndGet(bytes);
    if (isThrottled()) {
      synchronized (this) {
        paidNanos = plus(paidNanos, (double) bytes);
      }
    }
  }

  private long plus(long untilNanos, double bytes) {
    long now = clock.nanos();
    long debtNanos =
        Math.max(-BURST_NANOS, untilNanos - now) + (long) (NANOS_PER_SECOND * bytes / limit);
    return now + Math.min(debtNanos, DEBT_NANOS_MAX);
  }

  private synchronized long nanosUntilNextRequest() {
    return Math.max(nanosUntil(paidNanos), nanosUntil(expectedPaidNanos));
  }

  /** How long a response has to pause now. */
  public synchronized Duration pause() {
    return Duration.ofNanos(nanosUntil(paidNanos));
  }

  /** Whether the body of a refused request may be read. Otherwise refusals overload the node. */
  public synchronized boolean mayDiscard(long bodyBytes, long heapBytes) {
    if (discardedNanos - clock.nanos() > DEBT_NANOS_MAX / 2) {
      return false;
    }
    int factor = Math.clamp(heapBytes / HEAP_BYTES_PER_DISCARD_FACTOR, 1, DISCARD_FACTOR_MAX);
    discardedNanos = plus(discardedNanos, (double) bodyBytes / factor);
    return true;
  }

  private long nanosUntil(long dueNanos) {
    long nanos = dueNanos - clock.nanos();
    if (nanos <= BURST_NANOS) {
      return 0;
    }
    throttledUntilNanos = clock.nanos() + WAIT_NANOS_MAX;
    return nanos;
  }

  synchronized boolean hasWaitedLately() {
    return clock.nanos() - throttledUntilNanos < 0;
  }

  boolean hasManyRequests() {
    return open.get() > FEW_REQUESTS;
  }

  boolean isThrottled() {
    return limit != UNLIMITED;
  }

  /** A user gets no limit if it is far below it, and has not waited lately. */
  synchronized void limitTo(double rate) {
    boolean isHeavy = 2 * bytesPerSecond > Math.max(rate, ThrottleRate.BYTES_PER_SECOND_MIN);
    limit = isHeavy || hasWaitedLately() ? rate : UNLIMITED;
  }

  /** Adds the time since the last call to the averages. */
  synchronized void endPeriod() {
    long now = clock.nanos();
    double seconds = Math.max(1, now - periodStartNanos) / NANOS_PER_SECOND;
    double weight = 1 - Math.exp(-seconds / AVERAGING_SECONDS);
    bytesPerSecond += weight * (bytesInPeriod.getAndSet(0) / seconds - bytesPerSecond);
    requestsPerSecond += weight * (requestsInPeriod.getAndSet(0) / seconds - requestsPerSecond);
    periodStartNanos = now;
  }

  synchronized double bytesPerSecond() {
    return bytesPerSecond;
  }

  synchronized double bytesPerRequest() {
    return bytesPerSecond / Math.max(1, requestsPerSecond);
  }

  long bytesInPeriod() {
    return bytesInPeriod.get();
  }

  long idleNanos() {
    return clock.nanos() - lastUseNanos;
  }
}
