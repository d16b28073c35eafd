package dev.kvorum.kvnode.admission;

/** Holds up to a second's worth of a rate, and may be overdrawn. Not thread-safe. */
final class TokenBucket {
  private static final double NANOS_PER_SECOND = 1e9;

  private final double perSecond;
  private double tokens;
  private long filledNanos;

  /**
   * @param perSecond 0 for no limit
   */
  TokenBucket(long perSecond, long nowNanos) {
    this.perSecond = (double) (perSecond == 0 ? Long.MAX_VALUE : perSecond);
    tokens = this.perSecond;
    filledNanos = nowNanos;
  }

  void take(long amount, long nowNanos) {
    fill(nowNanos);
    tokens -= (double) amount;
  }

  /** Until it has a token, rounded up. */
  long secondsToWait(long nowNanos) {
    fill(nowNanos);
    return tokens >= 1 ? 0 : (long) Math.ceil((1 - tokens) / perSecond);
  }

  /** The tokens in its upper half. */
  long spare(long nowNanos) {
    fill(nowNanos);
    return (long) Math.max(0, tokens - perSecond / 2);
  }

  private void fill(long nowNanos) {
    tokens = Math.min(perSecond, tokens + (nowNanos - filledNanos) / NANOS_PER_SECOND * perSecond);
    filledNanos = nowNanos;
  }
}
