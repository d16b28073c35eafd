package dev.kvorum.kvnode.log;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The replica ids that this node never opens again (safety rule 2), and the segments that record
 * them. Each deleted replica has a single tombstone until a {@link RangeTombstone} covers it. Only
 * the writer changes them; any thread may read.
 */
final class Tombstones {
  /** Invariant: an id is in one set at most, the range covers none of them, and no set is empty. */
  private final Map<Segment, IdSet> singles = new HashMap<>();

  private Optional<RecordedValue<RangeTombstone>> range = Optional.empty();

  synchronized boolean contains(long replica) {
    return isInRange(replica) || segmentOf(replica).isPresent();
  }

  /** Adds a single tombstone, or moves it from an older segment. */
  synchronized void add(long replica, Segment segment) {
    if (isInRange(replica)) {
      return;
    }
    segmentOf(replica).ifPresent(older -> remove(replica, older));
    singles.computeIfAbsent(segment, _ -> new IdSet()).add(replica);
    // Each tombstone has its own share of the bytes, so a record lives as long as any of them.
    segment.addLive(Long.BYTES);
  }

  /** Whether a range with this end could take the place of a single tombstone. */
  synchronized boolean wouldShrinkWithRange(long end) {
    return end >= rangeEnd()
        && singles.values().stream()
            .anyMatch(ids -> ids.ascending().findFirst().orElseThrow() < end);
  }

  synchronized long rangeEnd() {
    return range.map(recorded -> recorded.value().end()).orElse(0L);
  }

  /** Replaces the range by one that covers at least as much, and drops the singles in it. */
  synchronized void setRange(RangeTombstone next, RecordLocation record) {
    range.ifPresent(RecordedValue::release);
    range = Optional.of(RecordedValue.of(next, record));
    Map<Segment, IdSet> before = Map.copyOf(singles);
    singles.clear();
    before.forEach(
        (segment, ids) -> {
          segment.addLive(-Long.BYTES * ids.ascending().count());
          ids.ascending().forEach(replica -> add(replica, segment));
        });
  }

  synchronized Optional<RangeTombstone> rangeIn(Segment segment) {
    return range
        .filter(recorded -> recorded.place().segment() == segment)
        .map(RecordedValue::value);
  }

  synchronized List<Long> singlesIn(Segment segment, int countMax) {
    return singles.getOrDefault(segment, new IdSet()).ascending().limit(countMax).boxed().toList();
  }

  private boolean isInRange(long replica) {
    return range.isPresent() && range.get().value().covers(replica);
  }

  private Optional<Segment> segmentOf(long replica) {
    for (Map.Entry<Segment, IdSet> each : singles.entrySet()) {
      if (each.getValue().contains(replica)) {
        return Optional.of(each.getKey());
      }
    }
    return Optional.empty();
  }

  private void remove(long replica, Segment segment) {
    segment.addLive(-Long.BYTES);
    singles.computeIfPresent(
        segment,
        (_, ids) -> {
          ids.remove(replica);
          return ids.isEmpty() ? null : ids;
        });
  }
}
