package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardChanges;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;

/**
 * Reads changes of keys from a replica's engine, on any thread. For {@link WatchedChanges#LATEST},
 * rows of the change index only say which keys to look at: each page shows them as they are in its
 * view.
 */
final class ChangeReader {

  /** Rows that one page looks at, wanted or not. */
  private static final StepSize ROWS_READ_MAX = new StepSize("rows read for changes", 10_000, 2);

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
   * compared before and after the view is taken, as in {@code EngineReader}. The watermarks are
   * looked at again, too: a snapshot may have replaced the engine's content.
   */
  Optional<ShardChanges> page(ChangesRequest request) {
    Optional<ShardState> shard = machine.shardState();
    long first = request.range().from();
    if (shard.isEmpty() || !shard.get().serves((int) first)) {
      return Optional.of(new ShardChanges.KeyNotInShard());
    }
    if (!shard.get().settings().keeps(request.changes().needs())) {
      return answered(new ChangesResult.HistoryOff());
    }
    var covered = new HashRange(first, Math.min(request.range().to(), shard.get().range().to()));
    var reader = new PageReader(covered, request);
    Optional<ShardChanges> page = reader.read();
    if (!request.hasRoomFor(reader.bytes)) {
      return answered(new ChangesResult.Refused(new Outcome.Busy(Limit.WATCH_MEMORY)));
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
    private final int rowsReadMax = ROWS_READ_MAX.get();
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
      return answered(request.waits() ? rows() : page(applied, ShardScan.Rest.NOTHING));
    }

    /** Whether the client may have seen states that this replica doesn't know yet. */
    private boolean isBehind() {
      return request.positions().stream()
          .anyMatch(position -> position.overlaps(covered) && position.seen() > applied);
    }

    private boolean hasAll(NavigableMap<Long, Watermark> known) {
      return HistoryPart.hasAll(known, request.positions(), covered);
    }

    /** Whether the page holds if there are these watermarks by now. */
    boolean isValidWith(NavigableMap<Long, Watermark> newest) {
      return newest.equals(watermarks) || hasAll(newest);
    }

    private ChangesResult rows() {
      List<HistoryPart> parts =
          HistoryPart.of(watermarks, request.positions(), covered).stream()
              .map(HistoryPart::skipGap)
              .toList();
      locked = locks.holders(request.keys()).keySet();
      long reached = HistoryPart.reached(parts);
      try (View view = machine.engine().view();
          Cursor rows = view.scan(EngineKeys.changesAfter(reached), Direction.FORWARD)) {
        absentAt = Counters.decode(view.get(EngineKeys.COUNTERS)).version();
        return read(rows, reached, parts, view);
      }
    }

    /**
     * @param after the version that all parts have reached
     */
    private ChangesResult read(Cursor rows, long after, List<HistoryPart> parts, View view) {
      long reached = after;
      long readTo = parts.stream().mapToLong(HistoryPart::readTo).min().orElseThrow();
      for (int read = 0; rows.hasNext(); read++) {
        IndexedChange change = IndexedChange.decode(rows.next());
        long version = change.version();
        if (version > readTo) {
          return page(readTo, ShardScan.Rest.MORE);
        }
        if (isFull(read) && version > reached) { // after a merge two may have the same version
          return cutOff(reached);
        }
        reached = version;
        if (!isWanted(change, parts)) {
          continue;
        }
        if (request.changes() == WatchedChanges.LATEST) {
          addIfCurrent(change, view.get(EngineKeys.data(change.row().key())));
        } else if (!addAsItWas(change, view)) {
          return new ChangesResult.Gone();
        }
      }
      return page(Math.max(applied, reached), ShardScan.Rest.NOTHING);
    }

    private boolean isWanted(IndexedChange change, List<HistoryPart> parts) {
      return !(change.row().change() instanceof ChangedRow.Renewal)
          && request.keys().contains(change.row().key())
          && parts.stream().anyMatch(part -> part.wants(change));
    }

    private boolean isFull(int rowsRead) {
      return rowsRead >= rowsReadMax
          || changes.size() >= request.rowsMax()
          || bytes >= request.bytesMax();
    }

    private ChangesResult.Page cutOff(long reached) {
      return page(reached, ShardScan.Rest.MORE);
    }

    private ChangesResult.Page page(long version, ShardScan.Rest rest) {
      return new ChangesResult.Page(covered, version, changes, rest);
    }

    /** False if the view lacks the value, as while a snapshot replaces the engine's content. */
    private boolean addAsItWas(IndexedChange change, View view) {
      if (change.row().change() instanceof ChangedRow.Removal(KeyChange.Type why, _)) {
        add(new KeyChange(why, change.row().key(), new byte[0], change.version(), change.etag()));
        return true;
      }
      Optional<byte[]> value =
          ((ChangedRow.Put) change.row().change())
              .value()
              .or(() -> view.get(EngineKeys.changedValue(change.version(), change.hash())));
      value.ifPresent(found -> addPut(change, found));
      return value.isPresent();
    }

    private void addIfCurrent(IndexedChange change, Optional<byte[]> stored) {
      if (!change.isCurrent(stored)) {
        return; // a later row tells it
      }
      byte[] key = change.row().key();
      if (change.row().change() instanceof ChangedRow.Removal(KeyChange.Type why, _)) {
        addAbsent(new KeyChange(why, key, new byte[0], absentAt));
      } else if (!StoredValue.isExpired(StoredValue.deadlineOf(stored.orElseThrow()), stampMillis)
          || locked.contains(key)) {
        addPut(change, StoredValue.decode(stored.orElseThrow()).value());
      }
    }

    private void addPut(IndexedChange change, byte[] value) {
      add(
          new KeyChange(
              KeyChange.Type.PUT, change.row().key(), value, change.version(), change.etag()));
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
