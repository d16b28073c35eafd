package dev.kvorum.kvnode.health;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Times the log's disk once a second, also while nothing is written. Pauses of the process don't
 * count: they are not the disk's fault.
 */
final class DiskProbe {
  private static final long EVERY_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long HUNG_NANOS = Duration.ofSeconds(5).toNanos();

  /** A disk that has hung is back when a probe takes less than this. */
  private static final long BACK_NANOS = Duration.ofSeconds(2).toNanos();

  private static final int SAMPLES = 5;

  private final Consumer<Runnable> probe;
  private final LongSupplier unpausedNanos;
  private final Deque<Long> samples = new ArrayDeque<>(Collections.nCopies(SAMPLES, 0L));
  private long begunAt;
  private boolean isUnderWay;
  private boolean isHung;
  private volatile OptionalLong endedAt = OptionalLong.empty();

  /**
   * @param probe runs its argument when the disk has synced
   * @param unpausedNanos a clock that stands while the process is paused
   */
  DiskProbe(Consumer<Runnable> probe, LongSupplier unpausedNanos) {
    this.probe = probe;
    this.unpausedNanos = unpausedNanos;
    begunAt = unpausedNanos.getAsLong();
  }

  void tick() {
    OptionalLong ended = endedAt;
    if (isUnderWay && ended.isPresent()) {
      isUnderWay = false;
      samples.removeFirst();
      samples.addLast(Math.max(0, ended.getAsLong() - begunAt));
      isHung &= samples.getLast() >= BACK_NANOS;
    }
    long now = unpausedNanos.getAsLong();
    if (isUnderWay) {
      isHung |= now - begunAt >= HUNG_NANOS;
    } else if (now - begunAt >= EVERY_NANOS) {
      isUnderWay = true;
      begunAt = now;
      endedAt = OptionalLong.empty();
      probe.accept(() -> endedAt = OptionalLong.of(unpausedNanos.getAsLong()));
    }
  }

  boolean isHung() {
    return isHung;
  }

  /** The median of the last probes; while the disk hangs, how long it has. */
  long syncMillis() {
    long waited = isUnderWay ? unpausedNanos.getAsLong() - begunAt : 0;
    long nanos =
        isHung
            ? Math.max(waited, samples.getLast())
            : samples.stream().sorted().toList().get(SAMPLES / 2);
    return TimeUnit.NANOSECONDS.toMillis(nanos);
  }
}
