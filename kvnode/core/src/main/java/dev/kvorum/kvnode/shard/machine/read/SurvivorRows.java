package dev.kvorum.kvnode.shard.machine.read;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.LockedKey;
import dev.kvorum.kvnode.shard.machine.PartitionLocks;
import dev.kvorum.kvnode.shard.machine.entry.FillPage;
import dev.kvorum.kvnode.shard.machine.entry.FillPosition;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Reads the rows that the successor of a fenced shard takes over from a survivor, as each {@link
 * RowKind.Recovery} says.
 *
 * <p>All values get one new version, which is above any that the lost replicas may have given out.
 * Otherwise a reader sees an ETag, and so a fencing token, go back (safety rule D5).
 *
 * @param survivor which applies no more entries
 * @param range the successor's, a part of the survivor's or all of it
 * @param versionsAbove of the successor's settings
 */
public record SurvivorRows(KeyValueMachine survivor, HashRange range, long versionsAbove) {

  /**
   * @param bytesMax how much to read, with the rows of other hashes; a larger row comes alone
   */
  public FillPage pageAfter(FillPosition before, int bytesMax) {
    List<KeyValue> rows = new ArrayList<>();
    long readBytes = 0;
    var rest = new KeyRange(before.nextKey(), KeyRange.ALL.end());
    try (View view = survivor.engine().view()) {
      for (RowKind kind : RowKind.values()) {
        KeyRange keys = keysToRead(kind).intersect(rest);
        Optional<UnaryOperator<byte[]>> newValue = newValue(kind);
        if (newValue.isEmpty() || keys.isEmpty()) {
          continue;
        }
        try (Cursor cursor = view.scan(keys, Direction.FORWARD)) {
          while (cursor.hasNext()) {
            KeyValue row = cursor.next();
            boolean isFirst = readBytes == 0;
            readBytes += bytesOf(row);
            if (!isFirst && readBytes > bytesMax) {
              return page(before, Optional.of(row.key()), rows);
            }
            byte[] key = newKey(kind, row.key());
            if (RowKind.belongsTo(range, key)) {
              rows.add(new KeyValue(key, newValue.get().apply(row.value())));
            }
          }
        }
      }
    }
    var counters = new Counters(versionsAbove, survivor.stampMillis());
    rows.add(new KeyValue(EngineKeys.COUNTERS, counters.encode()));
    rows.add(
        new KeyValue(EngineKeys.time(range.from()), survivor.time().inheritedBy(range).encode()));
    return page(before, Optional.empty(), rows);
  }

  private static FillPage page(FillPosition before, Optional<byte[]> nextKey, List<KeyValue> rows) {
    long bytes = before.bytes() + rows.stream().mapToLong(SurvivorRows::bytesOf).sum();
    var after = new FillPosition(nextKey.orElse(new byte[0]), bytes, nextKey.isEmpty());
    return new FillPage(before.nextKey(), after, rows);
  }

  private static long bytesOf(KeyValue row) {
    return (long) row.key().length + row.value().length;
  }

  private KeyRange keysToRead(RowKind kind) {
    boolean isOfWholeShard = kind.owner == RowKind.Owner.FIRST_HASH;
    return kind.keysOf(isOfWholeShard ? survivor.shardState().orElseThrow().range() : range);
  }

  private byte[] newKey(RowKind kind, byte[] key) {
    return kind.owner == RowKind.Owner.FIRST_HASH
        ? EngineKeys.withFirstHash(key, range.from())
        : key;
  }

  /** Empty if no rows of the kind are taken over. */
  private Optional<UnaryOperator<byte[]>> newValue(RowKind kind) {
    return switch (kind.recovery) {
      case COPIED -> Optional.of(UnaryOperator.identity());
      case WITH_NEW_VERSION -> Optional.of(this::withNewVersion);
      case WITH_NEW_RESERVATIONS -> Optional.of(this::withNewReservations);
      case WRITTEN_ANEW, LEFT_OUT -> Optional.empty();
    };
  }

  private byte[] withNewVersion(byte[] value) {
    return StoredValue.withVersion(value, versionsAbove - 1);
  }

  /** A prepared write that commits must raise the version of its key. */
  private byte[] withNewReservations(byte[] value) {
    PartitionLocks locks = PartitionLocks.decode(value);
    List<LockedKey> keys =
        locks.keys().stream().map(key -> key.withVersion(versionsAbove)).toList();
    return new PartitionLocks(locks.attempt(), locks.hash(), locks.ticket(), keys).encode();
  }
}
