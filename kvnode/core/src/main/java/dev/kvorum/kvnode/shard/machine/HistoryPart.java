package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;

/** A position in hashes that have one watermark. */
public record HistoryPart(WatchPosition position, Watermark watermark) {
  /** Divides the positions within a range at the watermarks. */
  public static List<HistoryPart> of(
      NavigableMap<Long, Watermark> watermarks, List<WatchPosition> positions, HashRange covered) {
    List<HistoryPart> parts = new ArrayList<>();
    for (var entry : watermarks.entrySet()) {
      Long next = watermarks.higherKey(entry.getKey());
      var range = new HashRange(entry.getKey(), next == null ? HashRange.END : next);
      for (WatchPosition position : positions) {
        if (position.overlaps(covered) && position.within(covered).overlaps(range)) {
          parts.add(new HistoryPart(position.within(covered).within(range), entry.getValue()));
        }
      }
    }
    return parts;
  }

  /** Whether no row after a position within a range was removed (safety rule A13). */
  public static boolean hasAll(
      NavigableMap<Long, Watermark> watermarks, List<WatchPosition> positions, HashRange covered) {
    return !watermarks.headMap(covered.from(), true).isEmpty()
        && of(watermarks, positions, covered).stream()
            .allMatch(part -> part.watermark.version() <= part.position.version());
  }

  /** The version that all parts have reached. */
  public static long reached(List<HistoryPart> parts) {
    return parts.stream().mapToLong(part -> part.position.version()).min().orElseThrow();
  }

  /** The same, moved over a gap that no change of its hashes is in. */
  public HistoryPart skipGap() {
    return new HistoryPart(watermark.skipGap(position), watermark);
  }

  /** Up to where rows are read: after it there may be a million of other hashes. */
  long readTo() {
    return watermark.isBeforeGap(position.version() + 1) ? watermark.gapFrom() : Long.MAX_VALUE;
  }

  /** Positions belong to hashes, never to shards (safety rule H5). */
  public boolean wants(IndexedChange change) {
    return position.range().contains(change.hash()) && position.version() < change.version();
  }
}
