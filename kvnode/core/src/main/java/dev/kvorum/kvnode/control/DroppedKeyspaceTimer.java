package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.Keyspace;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Counts the hours for which dropped keyspaces are kept, by the monotonic clock: a wall clock may
 * jump by a year (safety rule A4). A new coordinator begins the hour anew, so data is deleted late
 * and never early.
 */
final class DroppedKeyspaceTimer {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final long hourNanos;
  private final Map<Long, Hour> counted = new HashMap<>();

  /**
   * @param left hours that the keyspace is kept for, with this one
   */
  private record Hour(long left, long begunNanos) {}

  DroppedKeyspaceTimer(long hourMillis) {
    hourNanos = hourMillis * NANOS_PER_MILLI;
  }

  void forget() {
    counted.clear();
  }

  /** The dropped keyspaces whose current hour is over. */
  Set<Long> over(List<Keyspace> keyspaces, long now) {
    Set<Long> over = new HashSet<>();
    Set<Long> kept = new HashSet<>();
    for (Keyspace keyspace : keyspaces) {
      if (keyspace.isDropped() && keyspace.hoursLeft() > 0) {
        kept.add(keyspace.id());
        Hour hour =
            counted.compute(
                keyspace.id(),
                (_, known) ->
                    known != null && known.left() == keyspace.hoursLeft()
                        ? known
                        : new Hour(keyspace.hoursLeft(), now));
        if (now - hour.begunNanos() >= hourNanos) {
          over.add(keyspace.id());
        }
      }
    }
    counted.keySet().retainAll(kept);
    return over;
  }
}
