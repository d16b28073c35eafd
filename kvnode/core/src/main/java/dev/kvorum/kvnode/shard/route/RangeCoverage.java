package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Checks whether the answers of shards cover some hashes, each exactly once, and finds the holes.
 *
 * @param wanted the hashes that the keys of a scan can have
 */
record RangeCoverage(HashRange wanted) {

  boolean isWhole(List<HashRange> ranges) {
    long next = wanted.from();
    for (HashRange range : inOrder(ranges)) {
      if (range.from() != next) {
        return false;
      }
      next = range.to();
    }
    return next == wanted.to();
  }

  /** The shards that have wanted hashes, and none of those that the ranges have. */
  List<ShardDescriptor> shardsInHoles(List<HashRange> ranges, List<ShardDescriptor> shards) {
    List<ShardDescriptor> found = new ArrayList<>(shards.size());
    for (ShardDescriptor shard : shards) {
      Optional<HashRange> part = shard.range().intersect(wanted);
      if (part.isPresent()
          && (ranges.isEmpty()
              || ranges.stream().allMatch(each -> each.intersect(part.get()).isEmpty()))) {
        found.add(shard);
      }
    }
    return found;
  }

  private List<HashRange> inOrder(List<HashRange> ranges) {
    List<HashRange> parts = new ArrayList<>(ranges.size());
    ranges.forEach(range -> range.intersect(wanted).ifPresent(parts::add));
    parts.sort(Comparator.comparingLong(HashRange::from));
    return parts;
  }
}
