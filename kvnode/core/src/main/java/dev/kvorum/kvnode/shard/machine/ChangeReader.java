package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.HashRange;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardChanges;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads changes of keys from a replica's engine, on any thread. Rows of the change index only say
 * which keys to look at: each page shows them as they are in its view.
 */
final class ChangeReader {

  /** Rows that one page looks at, wanted or not. */
  private static final int ROWS_READ_MAX = 10_000;

  private final KeyValueMachine machine;
  private final ChangeIndex index;
  private final LockTable locks;

  ChangeReader(KeyValueMachine machine, ChangeIndex index, LockTable locks) {
    this.locks = locks;
    this.machine = machine;
    this.index = index;
  }

  /**
   * Empty if this replica has applied less than the client may have seen. The shard's state is
   * compared before and after the view is taken, as in {@link EngineReader}. The watermarks are
   * looked at again, too: a snapshot may have replaced the engine's content.
   */
  Optional<ShardChanges> page(ChangesRequest request) {
    Optional<ShardState> shard = machine.shardState();
    long first = request.range().from();
    if (shard.isEmpty() || !shard.get().serves((int) first)) {
      return Optional.of(new ShardChanges.KeyNotInShard());
    }
    if (shard.get().settings().historyMillis() == 0) {
      return answered(new ChangesResult.HistoryOff());
    }
    var covered = new HashRange(first, Math.min(request.range().to(), shard.get().range().to()));
    var reader = new PageReader(covered, request);
    Optional<ShardChanges> page = reader.read();
    if (!request.hasRoomFor(reader.bytes)) {
      return answered(new ChangesResult.Refused(new Outcome.Busy()));
    }
    return machine.isStillIn(shard.get()) && reader.isValidWith(index.watermarks())
        ? page
        : Optional.of(new ShardChanges.KeyNotInShard());
  }

  private static Optional<ShardChanges> answered(ChangesResult result) {
    return Optional.of(new ShardChanges.Answered(result));
  }

  /** Reads one page from one view of the engine. */
  private final class PageReader {
    private final HashRange covered;
    private final ChangesRequest request;
    private final long stampMillis = machine.stampMillis();

    /** A version up to which the engine has everything; it may have later changes. */
    private final long applied = machine.version();

    private final NavigableMap<Long, Watermark> watermarks = index.watermarks();

    private final List<KeyChange> changes = new ArrayList<>();

    /** Where each absent key stands among the changes. */
    private final Map<ByteBuffer, Integer> deleted = new HashMap<>();

    private int bytes;

    /** Noted after the stamp and before the view: these keys have not expired (safety rule T8). */
    private Set<byte[]> locked = Set.of();

    /** The version as of which keys are found absent. */
    private long absentAt = applied;

    PageReader(HashRange covered, ChangesRequest request) {
      this.covered = covered;
      this.request = request;
    }

    Optional<ShardChanges> read() {
      if (isBehind()) {
        return Optional.empty();
      }
      if (!hasAll(watermarks)) {
        return answered(new ChangesResult.Gone());
      }
      return answered(request.waits() ? rows(positions()) : page(applied, ShardScan.Rest.NOTHING));
    }

    /** Whether the client may have seen states that this replica doesn't know yet. */
    private boolean isBehind() {
      return request.positions().stream()
          .anyMatch(position -> position.overlaps(covered) && position.seen() > applied);
    }

    /** Whether no row after a position was removed (safety rule A13). */
    private boolean hasAll(NavigableMap<Long, Watermark> known) {
      return !known.headMap(covered.from(), true).isEmpty()
          && parts(known).allMatch(part -> part.watermark().version() <= part.position().version());
    }

    /** Whether the page holds if there are these watermarks by now. */
    boolean isValidWith(NavigableMap<Long, Watermark> newest) {
      return newest.equals(watermarks) || hasAll(newest);
    }

    /** The positions, each moved over a gap that no change of its hashes is in. */
    private List<Part> positions() {
      return parts(watermarks)
          .map(part -> new Part(part.watermark().skipGap(part.position()), part.watermark()))
          .toList();
    }

    /** A position in hashes that have one watermark. */
    private record Part(WatchPosition position, Watermark watermark) {
      /** Up to where rows are read: after it there may be a million of other hashes. */
      long readTo() {
        return watermark.isBeforeGap(position.version() + 1) ? watermark.gapFrom() : Long.MAX_VALUE;
      }

      boolean wants(IndexedChange change) {
        return position.range().contains(change.hash()) && position.version() < change.version();
      }
    }

    private Stream<Part> parts(NavigableMap<Long, Watermark> known) {
      List<Part> parts = new ArrayList<>();
      for (var entry : known.entrySet()) {
        Long next = known.higherKey(entry.getKey());
        var range = new HashRange(entry.getKey(), next == null ? HashRange.END : next);
        for (WatchPosition position : request.positions()) {
          if (position.overlaps(covered) && position.within(covered).overlaps(range)) {
            parts.add(new Part(position.within(covered).within(range), entry.getValue()));
          }
        }
      }
      return parts.stream();
    }

    private ChangesResult.Page rows(List<Part> parts) {
      locked = locks.holders(request.keys()).keySet();
      long reached =
          parts.stream().mapToLong(part -> part.position().version()).min().orElseThrow();
      try (View view = machine.engine().view();
          Cursor rows = view.scan(EngineKeys.changesAfter(reached), Direction.FORWARD)) {
        absentAt = Counters.decode(view.get(EngineKeys.COUNTERS)).version();
        return read(IndexedChange.decode(rows), reached, parts, view);
      }
    }

    /**
     * @param after the version that all parts have reached
     */
    private ChangesResult.Page read(
        Iterator<IndexedChange> rows, long after, List<Part> parts, View view) {
      long reached = after;
      long readTo = parts.stream().mapToLong(Part::readTo).min().orElseThrow();
      for (int read = 0; rows.hasNext(); read++) {
        IndexedChange change = rows.next();
        long version = change.version();
        if (version > readTo) {
          return page(readTo, ShardScan.Rest.MORE);
        }
        if (isFull(read) && version > reached) { // after a merge two may have the same version
          return cutOff(reached);
        }
        reached = version;
        if (isWanted(change, parts)) {
          add(change.row(), version, view.get(EngineKeys.data(change.row().key())));
        }
      }
      return page(Math.max(applied, reached), ShardScan.Rest.NOTHING);
    }

    private boolean isWanted(IndexedChange change, List<Part> parts) {
      return request.keys().contains(change.row().key())
          && parts.stream().anyMatch(part -> part.wants(change));
    }

    private boolean isFull(int rowsRead) {
      return rowsRead >= ROWS_READ_MAX
          || changes.size() >= request.rowsMax()
          || bytes >= request.bytesMax();
    }

    private ChangesResult.Page cutOff(long reached) {
      return page(reached, ShardScan.Rest.MORE);
    }

    private ChangesResult.Page page(long version, ShardScan.Rest rest) {
      return new ChangesResult.Page(covered, version, changes, rest);
    }

    private void add(ChangedRow row, long version, Optional<byte[]> stored) {
      if (row.type() == KeyChange.Type.PUT) {
        long etag = row.reserved().orElse(version);
        stored
            .filter(bytes -> StoredValue.versionOf(bytes) == etag) // else a later row tells it
            .filter(
                bytes ->
                    !StoredValue.isExpired(StoredValue.deadlineOf(bytes), stampMillis)
                        || locked.contains(row.key()))
            .map(StoredValue::decode)
            .map(
                value -> new KeyChange(KeyChange.Type.PUT, row.key(), value.value(), version, etag))
            .ifPresent(this::add);
      } else if (stored.isEmpty()) {
        addAbsent(new KeyChange(row.type(), row.key(), new byte[0], absentAt));
      }
    }

    /**
     * An absent key may have been put and deleted several times: that is told once, and as of now,
     * since the client may know a state in between.
     */
    private void addAbsent(KeyChange change) {
      Integer earlier = deleted.putIfAbsent(ByteBuffer.wrap(change.key()), changes.size());
      if (earlier == null) {
        add(change);
      } else {
        changes.set(earlier, change);
      }
    }

    private void add(KeyChange change) {
      changes.add(change);
      bytes += change.bytes();
    }
  }
}
