package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.Scenario;

/**
 * Periods without requests, long enough for shards to go quiet; all clients stop and begin again
 * together. They take a third of the time, and end with the faults: from then on requests must
 * succeed.
 */
record IdlePeriods(Scenario scenario) {

  /** When the current idle period ends; now if there is none. */
  long endNanos(long nowNanos) {
    long second = nowNanos / SECOND;
    boolean lull =
        scenario.has(Feature.IDLE_PERIODS)
            && nowNanos < scenario.nanos()
            && scenario.random("idle in second " + second).nextInt(3) == 0;
    return lull ? (second + 1) * SECOND : nowNanos;
  }
}
