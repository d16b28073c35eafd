package dev.kvorum.kvnode.shard.machine.read;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.shard.machine.ChangeIndex;
import dev.kvorum.kvnode.shard.machine.HistoryPart;
import dev.kvorum.kvnode.shard.machine.IndexedChange;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.Watermark;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import dev.kvorum.kvnode.shard.machine.time.TimeState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Finds the keys that have changed in a view after some positions, for an incremental backup. A key
 * may come twice. The locked keys come first: their state in a cut is in no row of the history.
 *
 * @param shifted the hashes whose deadlines a merge may have shifted after their positions. All
 *     their keys with a TTL count as changed (safety rule H8)
 * @param rowOf gives the row of a key as the cut has it
 */
record IncrementRows(
    CommittedView view,
    List<HistoryPart> parts,
    List<HashRange> shifted,
    Function<byte[], BackupRow> rowOf) {
  /** Empty if the view's history lacks changes after the positions (safety rule H3). */
  static Optional<IncrementRows> after(
      List<WatchPosition> positions,
      CommittedView view,
      ShardState state,
      Function<byte[], BackupRow> rowOf) {
    NavigableMap<Long, Watermark> watermarks = ChangeIndex.watermarks(view.below());
    List<HistoryPart> parts = HistoryPart.of(watermarks, positions, state.range());
    long version = Counters.decode(view.below().get(EngineKeys.COUNTERS)).version();
    long shiftedVersion =
        view.below()
            .get(EngineKeys.time(state.range().from()))
            .map(TimeState::decode)
            .orElse(TimeState.NONE)
            .shiftedVersion();
    List<HashRange> shifted =
        parts.stream()
            .map(HistoryPart::position)
            .filter(position -> position.version() < shiftedVersion)
            .map(WatchPosition::range)
            .toList();
    return state.settings().keeps(HistoryKeeps.RENEWALS)
            && HistoryPart.hasAll(watermarks, positions, state.range())
            && parts.stream().allMatch(part -> part.position().version() <= version)
        ? Optional.of(
            new IncrementRows(
                view, parts.stream().map(HistoryPart::skipGap).toList(), shifted, rowOf))
        : Optional.empty();
  }

  /** All keys with a TTL count as changed, as if a merge had shifted their deadlines. */
  IncrementRows withDeadlinesOf(HashRange hashes) {
    return new IncrementRows(view, parts, List.of(hashes), rowOf);
  }

  /**
   * @param from the engine key of a locked key, or of a row of the expiry index or the history;
   *     empty for the first
   * @param bytesMax how much to read, with the rows that are left out; a larger row comes alone
   */
  ShardView.Rows read(byte[] from, int bytesMax) {
    var page = new Page(bytesMax);
    for (byte[] locked : view.locked().tailMap(from).keySet()) {
      if (!page.add(locked, Optional.of(EngineKeys.userKeyOf(locked)))) {
        return page.endingBefore(locked);
      }
    }
    var rest = new KeyRange(from, new byte[0]);
    Optional<byte[]> next =
        shifted.isEmpty()
            ? Optional.empty()
            : fill(page, rest.intersect(EngineKeys.ALL_EXPIRY), this::shiftedKeyOf);
    if (next.isEmpty()) {
      KeyRange changes = rest.intersect(EngineKeys.changesAfter(HistoryPart.reached(parts)));
      next = fill(page, changes, row -> keyOf(IndexedChange.decode(row)));
    }
    return new ShardView.Rows(page.rows, next);
  }

  /** Returns the first row for which the page had no room. */
  private Optional<byte[]> fill(
      Page page, KeyRange range, Function<KeyValue, Optional<byte[]>> keyOfRow) {
    try (Cursor rows = view.below().scan(range, Direction.FORWARD)) {
      while (rows.hasNext()) {
        KeyValue row = rows.next();
        if (!page.add(row.key(), keyOfRow.apply(row))) {
          return Optional.of(row.key());
        }
      }
    }
    return Optional.empty();
  }

  private Optional<byte[]> shiftedKeyOf(KeyValue expiry) {
    return shifted.stream().anyMatch(hashes -> RowKind.belongsTo(hashes, expiry.key()))
        ? Optional.of(EngineKeys.userKeyOfExpiry(expiry.key()))
        : Optional.empty();
  }

  /** Empty for a change before its position, and for one that a later change has outdated. */
  private Optional<byte[]> keyOf(IndexedChange change) {
    byte[] key = change.row().key();
    return parts.stream().anyMatch(part -> part.wants(change))
            && change.isCurrent(view.below().get(EngineKeys.data(key)))
        ? Optional.of(key)
        : Optional.empty();
  }

  private final class Page {
    private final List<BackupRow> rows = new ArrayList<>();
    private final Set<ByteBuffer> keys = new HashSet<>();
    private final int bytesMax;
    private long bytes;

    Page(int bytesMax) {
      this.bytesMax = bytesMax;
    }

    /** False if the page is full. */
    boolean add(byte[] engineKey, Optional<byte[]> key) {
      Optional<BackupRow> row = key.filter(each -> keys.add(ByteBuffer.wrap(each))).map(rowOf);
      int size = engineKey.length + row.map(BackupRow::bytes).orElse(0);
      if (bytes > 0 && bytes + size > bytesMax) {
        return false;
      }
      bytes += size;
      row.ifPresent(rows::add);
      return true;
    }

    ShardView.Rows endingBefore(byte[] next) {
      return new ShardView.Rows(rows, Optional.of(next));
    }
  }
}
