package dev.kvorum.kvnode.tracing;

import dev.kvorum.kvnode.clock.Clock;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Chooses the requests that become spans. Thread-safe. */
public final class SpanSampler {

  /** Otherwise any client can make the node trace all requests. */
  static final int PARENTS_PER_SECOND = 100;

  private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

  private final double ratio;
  private final Clock clock;
  private long secondEnd;
  private int parents;

  public SpanSampler(double ratio, Clock clock) {
    this.ratio = ratio;
    this.clock = clock;
    secondEnd = clock.nanos();
  }

  /** For a request with a sampled {@code traceparent}. */
  public synchronized boolean followsParent() {
    long now = clock.nanos();
    if (now - secondEnd >= 0) {
      secondEnd = now + SECOND_NANOS;
      parents = 0;
    }
    return ++parents <= PARENTS_PER_SECOND;
  }

  /** For all other requests. */
  public boolean samples() {
    return ratio > 0 && ThreadLocalRandom.current().nextDouble() < ratio;
  }
}
