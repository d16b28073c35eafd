package dev.kvorum.kvnode.warmup;

import java.time.Duration;

/** Tells when more requests give the JVM's compilers no more work. */
final class CompilerProgress {

  /** Longer than the largest method takes, as a compilation counts only when it has ended. */
  private static final long SAMPLE_NANOS = Duration.ofSeconds(2).toNanos();

  /** A method with a profile from the start-up cache is compiled after 2,048 calls. */
  private static final long SAMPLE_REQUESTS = 4096;

  private static final int IDLE_DIVISOR = 10;

  /**
   * @param compileNanos the time that the compilers have worked
   * @param requests the number that were answered
   */
  record Sample(long atNanos, long compileNanos, long requests) {}

  private Sample last;

  CompilerProgress(Sample first) {
    last = first;
  }

  /** Whether the compilers were idle for long enough, and during enough requests. */
  boolean hasEnded(Sample now) {
    long passed = now.atNanos() - last.atNanos();
    if (passed < SAMPLE_NANOS || now.requests() - last.requests() < SAMPLE_REQUESTS) {
      return false;
    }
    long worked = now.compileNanos() - last.compileNanos();
    last = now;
    return worked < passed / IDLE_DIVISOR;
  }
}
