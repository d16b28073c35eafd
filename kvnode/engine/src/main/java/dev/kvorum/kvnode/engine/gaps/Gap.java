package dev.kvorum.kvnode.engine.gaps;

import dev.kvorum.kvnode.engine.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The keys with {@code start <= key < end}, of which none exists.
 *
 * @param rank gaps of a low rank are forgotten first
 */
record Gap(Bound start, Bound end, long rank) {

  /** The gap, its bounds and the headers of their keys. */
  private static final int OVERHEAD_BYTES = 112;

  /** What has set a bound. */
  enum Origin {
    SCAN,
    PUT
  }

  record Bound(byte[] key, Origin origin) {}

  static boolean isBelow(byte[] key, byte[] other) {
    return Arrays.compareUnsigned(key, other) < 0;
  }

  /** What is left when a key within this gap is put. */
  List<Gap> without(byte[] key) {
    return Stream.of(
            part(start, new Bound(key, Origin.PUT)),
            part(new Bound(KeyRange.successor(key), Origin.PUT), end))
        .filter(part -> isBelow(part.start.key(), part.end.key()))
        .toList();
  }

  boolean isBetweenPuts() {
    return rank < 0;
  }

  int bytes() {
    return OVERHEAD_BYTES + start.key().length + end.key().length;
  }

  /**
   * A part between two puts seldom has deletions, least of all if their keys are similar. Its low
   * rank keeps a burst of new jobs from displacing the gap of the finished ones.
   */
  private Gap part(Bound from, Bound to) {
    boolean isBetweenPuts = from.origin() == Origin.PUT && to.origin() == Origin.PUT;
    return new Gap(from, to, isBetweenPuts ? -1L - Arrays.mismatch(from.key(), to.key()) : rank);
  }
}
