package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.shards.HashRange;
import java.util.ArrayList;
import java.util.List;

/** Chooses shards so that each hash belongs to one of them at most. */
public final class HashRangeCoverage {

  private List<HashRange> gaps = List.of(HashRange.ALL);

  /** Gives a shard those of its hashes that no shard has got before, and returns them. */
  public List<HashRange> claim(HashRange range) {
    List<HashRange> taken = new ArrayList<>();
    List<HashRange> left = new ArrayList<>();
    for (HashRange gap : gaps) {
      long from = Math.clamp(range.from(), gap.from(), gap.to());
      long to = Math.clamp(range.to(), gap.from(), gap.to());
      if (from == to) {
        left.add(gap);
      } else {
        addUnlessEmpty(gap.from(), from, left);
        taken.add(new HashRange(from, to));
        addUnlessEmpty(to, gap.to(), left);
      }
    }
    gaps = left;
    return taken;
  }

  /** The hashes that no shard has got, in order. */
  public List<HashRange> gaps() {
    return gaps;
  }

  private static void addUnlessEmpty(long from, long to, List<HashRange> ranges) {
    if (from < to) {
      ranges.add(new HashRange(from, to));
    }
  }
}
