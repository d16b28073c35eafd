package dev.kvorum.kvnode.cli.bench;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Latencies and errors of all connections. Connections record them; one thread takes and sums them
 * up.
 */
final class BenchStats {

  private static final long LATENCY_NANOS_MAX = Duration.ofMinutes(10).toNanos();
  private static final int SIGNIFICANT_DIGITS = 3;
  private static final int ERROR_KINDS_MAX = 32;

  private final Map<BenchOperation, Recorder> recorders = new EnumMap<>(BenchOperation.class);
  private final Map<BenchOperation, Histogram> totals = new EnumMap<>(BenchOperation.class);
  private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
  private final LongAdder behind = new LongAdder();
  private final AtomicLong lastSuccessNanos = new AtomicLong(System.nanoTime());
  private final AtomicLong longestGapNanos = new AtomicLong();

  BenchStats() {
    for (BenchOperation benchOperation : BenchOperation.values()) {
      recorders.put(benchOperation, new Recorder(LATENCY_NANOS_MAX, SIGNIFICANT_DIGITS));
      totals.put(benchOperation, new Histogram(LATENCY_NANOS_MAX, SIGNIFICANT_DIGITS));
    }
  }

  /**
   * @param startNanos from which the latency counts
   */
  void done(BenchOperation benchOperation, long startNanos, long endNanos) {
    Objects.requireNonNull(recorders.get(benchOperation))
        .recordValue(Math.clamp(endNanos - startNanos, 0, LATENCY_NANOS_MAX));
    endGap(endNanos);
  }

  void failed(String kind) {
    boolean hasRoom = errors.size() < ERROR_KINDS_MAX || errors.containsKey(kind);
    errors.computeIfAbsent(hasRoom ? kind : "other errors", first -> new LongAdder()).increment();
  }

  /** Counts an operation that was due before the end and had not begun: the rate was not kept. */
  void behind() {
    behind.increment();
  }

  /** The latencies since the last call; they are also added to the totals. */
  Map<BenchOperation, Histogram> takeInterval() {
    Map<BenchOperation, Histogram> interval = new EnumMap<>(BenchOperation.class);
    recorders.forEach(
        (benchOperation, recorder) -> {
          Histogram taken = recorder.getIntervalHistogram();
          Objects.requireNonNull(totals.get(benchOperation)).add(taken);
          interval.put(benchOperation, taken);
        });
    return interval;
  }

  /** Forgets everything, after a fill or the warm-up. */
  void reset() {
    takeInterval();
    totals.values().forEach(Histogram::reset);
    errors.clear();
    behind.reset();
    lastSuccessNanos.set(System.nanoTime());
    longestGapNanos.set(0);
  }

  /** Ends the current time without a success. */
  void endGap(long now) {
    long gap = now - lastSuccessNanos.getAndSet(now);
    if (gap > longestGapNanos.get()) {
      longestGapNanos.accumulateAndGet(gap, Math::max);
    }
  }

  /** The longest time in which no connection had a success. */
  long longestGapNanos() {
    return longestGapNanos.get();
  }

  long behindCount() {
    return behind.sum();
  }

  Map<BenchOperation, Histogram> totals() {
    return totals;
  }

  /** The number of successes, up to the last {@link #takeInterval}. */
  Map<BenchOperation, Long> counts() {
    Map<BenchOperation, Long> counts = new EnumMap<>(BenchOperation.class);
    totals.forEach(
        (benchOperation, latency) -> counts.put(benchOperation, latency.getTotalCount()));
    return counts;
  }

  Map<String, Long> errors() {
    Map<String, Long> counts = new TreeMap<>();
    errors.forEach((kind, count) -> counts.put(kind, count.sum()));
    return counts;
  }

  long errorCount() {
    return errors.values().stream().mapToLong(LongAdder::sum).sum();
  }
}
