package dev.kvorum.kvnode.shard.hosting;

import java.time.Duration;

/**
 * How a node deals with damaged data.
 *
 * @param isAutomatic whether it repairs without a request
 * @param period in which it repairs only a few times
 * @param retryAfter how long a replica without state waits for a leader before it tries its own
 *     files again: the damage may have passed
 */
public record RepairOptions(boolean isAutomatic, Duration period, Duration retryAfter) {
  public static RepairOptions of(boolean isAutomatic) {
    return new RepairOptions(isAutomatic, Duration.ofDays(1), Duration.ofMinutes(1));
  }
}
