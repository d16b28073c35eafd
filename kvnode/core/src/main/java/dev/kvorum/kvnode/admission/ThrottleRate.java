package dev.kvorum.kvnode.admission;

import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the highest load for each user at which threads hardly wait for a processor. It falls
 * quickly, and rises slowly. Not thread-safe.
 */
final class ThrottleRate {
  /** The throttled users together get no less, as the processors may be busy for another reason. */
  static final double BYTES_PER_SECOND_MIN = 4 << 20;

  private static final double TARGET_DELAY_NANOS = 5e6;

  /**
   * Small requests need a queue to share their syncs and messages, and leave little work behind.
   */
  private static final double TARGET_DELAY_NANOS_IF_SMALL = 20e6;

  private static final double SMALL_BYTES = 64 << 10;
  private static final double GROWTH = 1.05;

  private double bytesPerSecond = UserLoad.UNLIMITED;
  private long lastDelayNanos;

  /**
   * Sets the users' rates for the next period, and returns whether they may need another.
   *
   * @param delayNanos how long a thread has waited for a processor
   */
  boolean adjust(List<UserLoad> ofKeys, List<UserLoad> ofReports, long delayNanos) {
    List<UserLoad> users = Stream.concat(ofKeys.stream(), ofReports.stream()).toList();
    double highest = users.stream().mapToDouble(UserLoad::bytesPerSecond).max().orElse(0);
    boolean isUneven = ofKeys.stream().anyMatch(user -> 2 * user.bytesPerSecond() < highest);
    // A single delay may be a pause of the garbage collector.
    long lastingNanos = Math.min(delayNanos, lastDelayNanos);
    lastDelayNanos = delayNanos;
    boolean areSmall =
        users.stream()
            .filter(user -> 2 * user.bytesPerSecond() > highest)
            .allMatch(user -> user.bytesPerRequest() < SMALL_BYTES);
    double targetNanos = areSmall ? TARGET_DELAY_NANOS_IF_SMALL : TARGET_DELAY_NANOS;
    if (isUneven && lastingNanos > targetNanos) {
      double kept = Math.clamp(targetNanos / lastingNanos, 0.5, 0.9);
      long throttled = Math.max(1, users.stream().filter(UserLoad::hasWaitedLately).count());
      bytesPerSecond =
          Math.max(BYTES_PER_SECOND_MIN / throttled, kept * Math.min(bytesPerSecond, highest));
    } else {
      bytesPerSecond *= GROWTH;
    }
    users.forEach(user -> user.limitTo(bytesPerSecond));
    return users.stream().anyMatch(UserLoad::isThrottled)
        || (isUneven && highest > BYTES_PER_SECOND_MIN);
  }
}
