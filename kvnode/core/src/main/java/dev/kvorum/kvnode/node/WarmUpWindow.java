package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.clock.Clock;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * The time for which a restarted node could serve, but reports that it warms up. It closes by
 * itself at its limit, so a warm-up that hangs keeps no node from being ready. Thread-safe.
 */
public final class WarmUpWindow {

  /** How far the warm-up is. */
  public enum State {
    /** There is none, or it has ended too early to count. */
    NONE,
    /** It runs, or will run when the node can serve. */
    OPEN,
    COMPLETED
  }

  private final Duration limit;
  private final Clock clock;
  private State state;
  private OptionalLong endNanos = OptionalLong.empty();

  /**
   * @param limit zero for no warm-up
   */
  WarmUpWindow(Duration limit, Clock clock) {
    this.limit = limit;
    this.clock = clock;
    state = limit.isZero() ? State.NONE : State.OPEN;
  }

  /** The node could serve now. The limit counts from the first call. */
  synchronized void begin() {
    if (endNanos.isEmpty()) {
      endNanos = OptionalLong.of(clock.nanos() + limit.toNanos());
    }
  }

  public synchronized State state() {
    if (state == State.OPEN && !left().isPositive()) {
      state = State.NONE;
    }
    return state;
  }

  /** The time until the limit; negative after it. */
  public synchronized Duration left() {
    return endNanos.isEmpty() ? limit : Duration.ofNanos(endNanos.getAsLong() - clock.nanos());
  }

  /** The node is warm. */
  public synchronized void complete() {
    state = State.COMPLETED;
  }

  /** The node has to serve as it is. */
  public synchronized void cancel() {
    state = State.NONE;
  }
}
