package dev.kvorum.kvnode.shard.machine.read;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.LockTable;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The rows of a range in one view of a shard, one at a time. One thread at a time uses it. */
public final class ShardRows implements AutoCloseable {

  /** A larger value is read again, rather than held while rows of other shards come first. */
  private static final StepSize HELD_BYTES_MAX = new StepSize("bytes held by a scan", 128 << 10, 2);

  private final View view;
  private final ShardState shard;
  private final long stampMillis;
  private final NavigableMap<byte[], List<LockTable.Holder>> locked;
  private final LongSupplier nowMillis;
  private final ScanRequest request;

  /** Where the next cursor begins; empty while one is open, and at the end. */
  private Optional<KeyRange> rest;

  private @Nullable Cursor cursor;
  private byte[] key = {};
  private ScanResult.@Nullable Row row;

  /**
   * @param view is closed with this
   * @param locked the locks in the range, noted after the stamp and before the view
   */
  ShardRows(
      View view,
      ShardState shard,
      long stampMillis,
      NavigableMap<byte[], List<LockTable.Holder>> locked,
      LongSupplier nowMillis,
      ScanRequest request) {
    this.locked = locked;
    this.view = view;
    this.shard = shard;
    this.stampMillis = stampMillis;
    this.nowMillis = nowMillis;
    this.request = request;
    rest = Optional.of(request.range());
  }

  HashRange covered() {
    return shard.range();
  }

  /** The first key of a page that has an exclusive lock with one of these tickets. */
  public Optional<byte[]> firstLocked(ShardScan.Page page, LongPredicate awaited) {
    if (locked.isEmpty()) {
      return Optional.empty();
    }
    return (request.direction() == Direction.FORWARD ? locked : locked.descendingMap())
        .entrySet().stream()
            .filter(entry -> LockTable.isAwaited(entry.getValue(), awaited))
            .map(Map.Entry::getKey)
            .findFirst()
            .filter(
                first ->
                    page.last()
                        .map(last -> request.order().compare(first, last) <= 0)
                        .orElse(true));
  }

  /** Moves to the next key, past the rest of a folder; false at the end. */
  boolean advance() {
    if (cursor != null && request.projection().folderOf(key).isPresent()) {
      suspend();
    }
    if (cursor == null && rest.isPresent()) {
      cursor = view.scan(EngineKeys.data(rest.get()), request.direction());
      rest = Optional.empty();
    }
    while (cursor != null && cursor.hasNext()) {
      KeyValue pair = cursor.next();
      key = EngineKeys.userKeyOf(pair.key());
      if (shard.range().contains(PartitionKey.hash(key))
          && (!StoredValue.isExpired(StoredValue.deadlineOf(pair.value()), stampMillis)
              || locked.containsKey(key))) {
        row = decode(pair.value());
        return true;
      }
    }
    closeCursor();
    return false;
  }

  byte[] key() {
    return key;
  }

  /** The row of the current key, as the page has it. */
  ScanResult.Row row() {
    return row != null ? row : decode(view.get(EngineKeys.data(key)).orElseThrow());
  }

  private ScanResult.Row decode(byte[] stored) {
    StoredValue value = StoredValue.decode(stored);
    return request
        .projection()
        .of(new ScanResult.Row(key, value.value(), value.version(), value.ttlMillis(nowMillis)));
  }

  /** Lets go of a large current value, which the cursor holds too. */
  void dropLargeValue() {
    if (row != null && row.valueBytes() > HELD_BYTES_MAX.get()) {
      suspend();
      row = row.value().length == 0 ? row : null;
    }
  }

  /** The next move opens another cursor, after the current key and its folder. */
  private void suspend() {
    closeCursor();
    rest = request.afterRow(key);
  }

  private void closeCursor() {
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }

  @Override
  public void close() {
    try (view) {
      closeCursor();
    }
  }
}
