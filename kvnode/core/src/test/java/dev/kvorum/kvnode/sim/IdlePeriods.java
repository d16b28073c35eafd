package dev.kvorum.kvnode.sim;

import static dev.kvorum.kvnode.sim.EventQueue.SECOND;

import java.util.SplittableRandom;

/**
 * Periods without requests, long enough for shards to go quiet; all clients stop and begin again
 * together. Half of the seeds have them, for a third of the time.
 *
 * @param overNanos when the faults end, and with them these periods: from then on requests must
 *     succeed
 */
record IdlePeriods(long seed, long overNanos) {

  /** When the current idle period ends; now if there is none. */
  long endNanos(long nowNanos) {
    long second = nowNanos / SECOND;
    boolean lull =
        seed % 2 == 0
            && nowNanos < overNanos
            && new SplittableRandom(seed * 1_000_003 + second).nextInt(3) == 0;
    return lull ? (second + 1) * SECOND : nowNanos;
  }
}
