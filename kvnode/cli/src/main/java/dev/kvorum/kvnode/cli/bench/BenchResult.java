package dev.kvorum.kvnode.cli.bench;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Counts and times of a run; its latencies are in {@link BenchStats}.
 *
 * @param counts operations that succeeded within {@code time}; later responses don't count
 * @param clientCpu processor time that this process used
 * @param tenths keys a second for each tenth of the keys; empty except for a fill
 */
record BenchResult(
    Map<BenchOperation, Long> counts, Duration time, Duration clientCpu, List<Double> tenths) {

  private static final double MICRO_NANOS = 1e3;

  double perSecond(BenchOperation benchOperation) {
    return Objects.requireNonNull(counts.get(benchOperation))
        * (double) Duration.ofSeconds(1).toNanos()
        / time.toNanos();
  }

  double clientMicrosPerOperation() {
    long all = counts.values().stream().mapToLong(Long::longValue).sum();
    return clientCpu.toNanos() / MICRO_NANOS / Math.max(1, all);
  }

  double lastTenthToFirst() {
    return tenths.getLast() / tenths.getFirst();
  }
}
