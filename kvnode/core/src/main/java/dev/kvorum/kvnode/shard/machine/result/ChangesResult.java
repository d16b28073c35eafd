package dev.kvorum.kvnode.shard.machine.result;

import dev.kvorum.kvnode.meta.shards.HashRange;
import java.util.ArrayList;
import java.util.List;

/** The answer to a {@link ChangesRequest}. */
public sealed interface ChangesResult {

  /**
   * @param covered the hashes that it tells of, from the first one of the request on
   * @param version up to which it tells all changes
   * @param changes each with the state that the key has now
   */
  record Page(HashRange covered, long version, List<KeyChange> changes, ShardScan.Rest rest)
      implements ChangesResult {
    public Page {
      changes = List.copyOf(changes);
    }

    /** The same without changes, up to a later version. */
    public Page upTo(long later) {
      return new Page(covered, later, List.of(), rest);
    }

    /** The positions after this page; one that it covers in part is divided. */
    public List<WatchPosition> advance(List<WatchPosition> positions) {
      // An absent key is told as of now, which may be after the end of a page that was cut off.
      long newest = changes.stream().mapToLong(KeyChange::version).max().orElse(0);
      List<WatchPosition> advanced = new ArrayList<>();
      for (WatchPosition position : positions) {
        if (!position.overlaps(covered)) {
          advanced.add(position);
          continue;
        }
        HashRange range = position.range();
        if (range.from() < covered.from()) {
          advanced.add(position.within(new HashRange(0, covered.from())));
        }
        advanced.add(position.within(covered).advancedTo(version).havingSeen(newest));
        if (covered.to() < range.to()) {
          advanced.add(position.within(new HashRange(covered.to(), HashRange.END)));
        }
      }
      return advanced;
    }
  }

  /** The history no longer has all changes after a position. */
  record Gone() implements ChangesResult {}

  /** The keyspace keeps no changes. */
  record HistoryOff() implements ChangesResult {}

  record Refused(Outcome.Refusal why) implements ChangesResult {}
}
