package dev.kvorum.kvnode.clock;

/** A clock that only a test moves. */
public final class FakeClock implements Clock {

  public static final long MILLI = 1_000_000;

  public volatile long nanos = 1_000 * MILLI;
  volatile long wallMillis = 1_700_000_000_000L;
  private volatile long sleptNanos;

  @Override
  public long nanos() {
    return nanos;
  }

  @Override
  public long wallMillis() {
    return wallMillis;
  }

  @Override
  public long sleptNanos() {
    return sleptNanos;
  }

  /** The machine sleeps, so the monotonic clock stands still. */
  public void sleepMillis(long millis) {
    sleptNanos += millis * MILLI;
    wallMillis += millis;
  }

  public void passMillis(long millis) {
    nanos += millis * MILLI;
    wallMillis += millis;
  }

  /** Somebody sets the date. */
  public void jumpMillis(long millis) {
    wallMillis += millis;
  }
}
