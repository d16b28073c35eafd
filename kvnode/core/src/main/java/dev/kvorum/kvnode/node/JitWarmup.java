package dev.kvorum.kvnode.node;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Tells whether a new JVM still spends much of its time compiling. Thread-safe. */
final class JitWarmup {

  private static final long SAMPLE_NANOS = Duration.ofSeconds(5).toNanos();

  /** A node counts as warm after this time, however much it compiles. */
  private static final long NANOS_MAX = Duration.ofMinutes(2).toNanos();

  /** A warm node's compilers work for a hundredth of the time, a new one's for half of it. */
  private static final int BUSY_DIVISOR = 5;

  private final LongSupplier compileNanos;
  private final long startNanos;
  private long sampledAtNanos;
  private long sampledCompileNanos;
  private boolean isBusy;

  /**
   * @param compileNanos the time that the JVM's compilers have worked
   */
  JitWarmup(LongSupplier compileNanos, long nowNanos) {
    this.compileNanos = compileNanos;
    startNanos = nowNanos;
    sampledAtNanos = nowNanos;
  }

  synchronized boolean isUnderWay(long nowNanos) {
    if (nowNanos - startNanos >= NANOS_MAX) {
      return false;
    }
    long passed = nowNanos - sampledAtNanos;
    if (passed >= SAMPLE_NANOS) {
      long total = compileNanos.getAsLong();
      isBusy = total - sampledCompileNanos > passed / BUSY_DIVISOR;
      sampledAtNanos = nowNanos;
      sampledCompileNanos = total;
    }
    return isBusy;
  }
}
