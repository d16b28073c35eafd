package dev.kvorum.kvnode.shard.replica;

/** A clock that only a test moves. */
public final class FakeClock implements Clock {

  public static final long MILLI = 1_000_000;

  volatile long nanos = 1_000 * MILLI;
  volatile long wallMillis = 1_700_000_000_000L;

  @Override
  public long nanos() {
    return nanos;
  }

  @Override
  public long wallMillis() {
    return wallMillis;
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
