package dev.kvorum.kvnode.engine.gaps;

import dev.kvorum.kvnode.engine.Direction;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Immutable gaps in key order that neither overlap nor touch. */
final class Gaps {

  static final Gaps NONE = new Gaps(new Gap[0], 0, 0);

  /** Each gap costs a scan one seek, and these seldom save it anything. */
  private static final int BETWEEN_PUTS_MAX = 64;

  private final Gap[] gaps;
  private final long bytes;
  private final int betweenPuts;

  private Gaps(Gap[] gaps, long bytes, int betweenPuts) {
    this.gaps = gaps;
    this.bytes = bytes;
    this.betweenPuts = betweenPuts;
  }

  long bytes() {
    return bytes;
  }

  /** The first gap that a scan of {@code from <= key < to} meets. */
  Optional<Gap> first(byte[] from, byte[] to, Direction direction) {
    int first = countWhile(gap -> !Gap.isBelow(from, gap.end().key()));
    int last = countWhile(gap -> Gap.isBelow(gap.start().key(), to)) - 1;
    return first > last
        ? Optional.empty()
        : Optional.of(gaps[direction == Direction.FORWARD ? first : last]);
  }

  /** Adds what a scan has found empty, and joins it with the gaps that it touches. */
  Gaps with(byte[] from, byte[] to, long rank) {
    int first = countWhile(gap -> Gap.isBelow(gap.end().key(), from));
    int last = countWhile(gap -> !Gap.isBelow(to, gap.start().key())) - 1;
    var start = new Gap.Bound(from, Gap.Origin.SCAN);
    var end = new Gap.Bound(to, Gap.Origin.SCAN);
    if (first <= last && Gap.isBelow(gaps[first].start().key(), from)) {
      start = gaps[first].start();
    }
    if (first <= last && Gap.isBelow(to, gaps[last].end().key())) {
      end = gaps[last].end();
    }
    return replace(first, last + 1, List.of(new Gap(start, end, rank)));
  }

  /** Splits the gaps that contain keys that were put. */
  Gaps without(List<byte[]> keys) {
    Gaps left = this;
    for (byte[] key : keys) {
      left = left.without(key);
    }
    return left;
  }

  private Gaps without(byte[] key) {
    int at = countWhile(gap -> !Gap.isBelow(key, gap.end().key()));
    if (at == gaps.length || Gap.isBelow(key, gaps[at].start().key())) {
      return this;
    }
    Gaps split = replace(at, at + 1, gaps[at].without(key));
    return split.betweenPuts > BETWEEN_PUTS_MAX ? split.withoutLowestRank() : split;
  }

  Gaps within(long bytesMax) {
    Gaps left = this;
    while (left.bytes > bytesMax) {
      left = left.withoutLowestRank();
    }
    return left;
  }

  private Gaps withoutLowestRank() {
    int lowest = 0;
    for (int at = 1; at < gaps.length; at++) {
      if (gaps[at].rank() < gaps[lowest].rank()) {
        lowest = at;
      }
    }
    return replace(lowest, lowest + 1, List.of());
  }

  private Gaps replace(int from, int to, List<Gap> added) {
    Gap[] changed = Arrays.copyOf(gaps, gaps.length - (to - from) + added.size());
    long newBytes = bytes;
    int newBetweenPuts = betweenPuts;
    for (int at = from; at < to; at++) {
      newBytes -= gaps[at].bytes();
      newBetweenPuts -= gaps[at].isBetweenPuts() ? 1 : 0;
    }
    int at = from;
    for (Gap gap : added) {
      changed[at++] = gap;
      newBytes += gap.bytes();
      newBetweenPuts += gap.isBetweenPuts() ? 1 : 0;
    }
    System.arraycopy(gaps, to, changed, at, gaps.length - to);
    return new Gaps(changed, newBytes, newBetweenPuts);
  }

  /** A binary search: the condition must hold for some first gaps and for no others. */
  private int countWhile(Predicate<Gap> condition) {
    int low = 0;
    int high = gaps.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (condition.test(gaps[middle])) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
