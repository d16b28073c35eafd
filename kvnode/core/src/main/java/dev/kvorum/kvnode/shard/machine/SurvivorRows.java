package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.HashRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads the rows that the successor of a fenced shard takes over from a survivor: values,
 * deadlines, records of requests, locks, decisions and fences, and in the end the shard's time. The
 * history of changes is left out, as no watch may go on over a loss.
 *
 * <p>All values get one new version, which is above any that the lost replicas may have given out.
 * Otherwise a reader sees an ETag, and so a fencing token, go back (safety rule D5).
 *
 * @param survivor which applies no more entries
 * @param range the successor's, a part of the survivor's or all of it
 * @param versionsAbove of the successor's settings
 */
public record SurvivorRows(KeyValueMachine survivor, HashRange range, long versionsAbove) {

  /** One kind of rows, and what the successor gets for each. */
  private record Space(KeyRange keys, Function<KeyValue, Optional<KeyValue>> copy) {}

  /**
   * @param bytesMax how much to read, with the rows of other hashes; a larger row comes alone
   */
  public FillPage pageAfter(FillPosition before, int bytesMax) {
    List<KeyValue> rows = new ArrayList<>();
    long readBytes = 0;
    var rest = new KeyRange(before.nextKey(), KeyRange.ALL.end());
    try (View view = survivor.engine().view()) {
      for (Space space : spaces()) {
        if (space.keys().intersect(rest).isEmpty()) {
          continue;
        }
        try (Cursor cursor = view.scan(space.keys().intersect(rest), Direction.FORWARD)) {
          while (cursor.hasNext()) {
            KeyValue row = cursor.next();
            boolean isFirst = readBytes == 0;
            readBytes += bytesOf(row);
            if (!isFirst && readBytes > bytesMax) {
              return page(before, Optional.of(row.key()), rows);
            }
            space.copy().apply(row).ifPresent(rows::add);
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

  /** In the order of their keys. */
  private List<Space> spaces() {
    long firstHash = survivor.shardState().orElseThrow().range().from();
    return List.of(
        new Space(EngineKeys.ALL_DATA, row -> ifOwn(row).map(this::withNewVersion)),
        new Space(EngineKeys.dedupe(range), Optional::of),
        new Space(EngineKeys.ALL_EXPIRY, this::ifOwn),
        new Space(EngineKeys.writers(firstHash), row -> Optional.of(underOwnHash(row))),
        new Space(EngineKeys.locks(range), row -> Optional.of(withNewReservations(row))),
        new Space(EngineKeys.decisions(range), Optional::of),
        new Space(EngineKeys.fences(firstHash), row -> Optional.of(underOwnHash(row))));
  }

  private Optional<KeyValue> ifOwn(KeyValue row) {
    return EngineKeys.belongsTo(range, row.key()) ? Optional.of(row) : Optional.empty();
  }

  private KeyValue underOwnHash(KeyValue row) {
    return new KeyValue(EngineKeys.withFirstHash(row.key(), range.from()), row.value());
  }

  private KeyValue withNewVersion(KeyValue row) {
    return new KeyValue(row.key(), StoredValue.withVersion(row.value(), versionsAbove - 1));
  }

  /** A prepared write that commits must raise the version of its key. */
  private KeyValue withNewReservations(KeyValue row) {
    PartitionLocks locks = PartitionLocks.decode(row.value());
    List<LockedKey> keys =
        locks.keys().stream().map(key -> key.withVersion(versionsAbove)).toList();
    return new KeyValue(
        row.key(),
        new PartitionLocks(locks.attempt(), locks.hash(), locks.ticket(), keys).encode());
  }
}
