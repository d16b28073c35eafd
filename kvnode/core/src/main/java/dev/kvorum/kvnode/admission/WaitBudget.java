package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.clock.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Limits how long a request waits in all stages of admission together: for three quarters of its
 * timeout. The last quarter is left for the work, because a write that begins later would likely
 * end with an unknown outcome.
 *
 * <p>A request gets its deadline only when its body has arrived, so that a slow upload doesn't use
 * up its timeout. The budget therefore adds up the waits in the entry stages, and takes them off
 * the timeout. Work that has a deadline of its own, such as a line of a batch, begins with a whole
 * budget. For the thread of one request.
 */
public final class WaitBudget {

  /**
   * The longest wait in one entry stage, however long the timeout is. A request that waits there
   * holds its connection, and a flood should get its refusals soon.
   */
  static final Duration ENTRY_WAIT_MAX = Duration.ofSeconds(2);

  private static final int PARTS_OF_TIMEOUT = 4;

  private static final ScopedValue<Supplier<Optional<WaitBudget>>> CURRENT =
      ScopedValue.newInstance();

  private final Clock clock;
  private final Supplier<Duration> timeout;
  private long waitedNanos;

  /** The deadline that was last asked for, and the end of its waits. */
  private OptionalLong knownDeadlineNanos = OptionalLong.empty();

  private long knownUntilNanos;

  /**
   * @param timeout is asked only if the request has to wait before its parameters are parsed
   */
  public WaitBudget(Clock clock, Supplier<Duration> timeout) {
    this.clock = clock;
    this.timeout = timeout;
  }

  /** For a thread that serves one request after the other, so that a request binds nothing. */
  public static ScopedValue.Carrier binding(
      ScopedValue.Carrier others, Supplier<Optional<WaitBudget>> ofCurrentRequest) {
    return others.where(CURRENT, ofCurrentRequest);
  }

  /** That of the calling thread's request, or else a whole budget. */
  static WaitBudget current(Clock clock) {
    Optional<WaitBudget> bound = CURRENT.isBound() ? CURRENT.get().get() : Optional.empty();
    return bound.orElseGet(() -> new WaitBudget(clock, () -> Duration.ofDays(1)));
  }

  /** What the calling thread's request has left of its timeout after its waits so far. */
  public static long restNanos(Duration timeout) {
    return timeout.toNanos() - current(Clock.SYSTEM).waitedNanos;
  }

  /**
   * The time until which a request with this deadline may wait. The time stays the same if the
   * request asks again, as a conditional write does for each of its tries.
   */
  long untilNanos(long deadlineNanos) {
    if (!knownDeadlineNanos.equals(OptionalLong.of(deadlineNanos))) {
      long timeoutNanos = deadlineNanos - clock.nanos() + waitedNanos;
      knownDeadlineNanos = OptionalLong.of(deadlineNanos);
      knownUntilNanos = deadlineNanos - timeoutNanos / PARTS_OF_TIMEOUT;
    }
    return knownUntilNanos;
  }

  /** The longest wait in an entry stage, for a request that has no deadline yet. */
  Duration entryWaitMax() {
    return entryWaitMax(clock.nanos() + timeout.get().toNanos() - waitedNanos);
  }

  Duration entryWaitMax(long deadlineNanos) {
    long leftNanos = untilNanos(deadlineNanos) - clock.nanos();
    return Duration.ofNanos(Math.clamp(leftNanos, 0, ENTRY_WAIT_MAX.toNanos()));
  }

  /** Runs the wait of an entry stage, and counts its time. */
  <T> T count(Supplier<T> wait) {
    long began = clock.nanos();
    T result = wait.get();
    addWait(clock.nanos() - began);
    return result;
  }

  void addWait(long nanos) {
    waitedNanos += nanos;
  }
}
