package dev.kvorum.kvnode.shard.machine.read;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.MergingCursor;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.shard.machine.LockedKey;
import dev.kvorum.kvnode.shard.machine.PartitionLocks;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A view of an engine in which the locks of a shard have taken effect: their committed writes lie
 * over its rows (safety rule T11), and no locked key has expired (T8). Closing it leaves the view
 * below open.
 *
 * @param locked by engine key; a write that isn't committed counts as a read
 * @param stampMillis of the view below
 */
record CommittedView(View below, NavigableMap<byte[], LockedKey> locked, long stampMillis)
    implements View {

  static CommittedView of(
      View below, List<PartitionLocks> all, Map<AttemptId, Tickets> commits, long stampMillis) {
    NavigableMap<byte[], LockedKey> locked = new TreeMap<>(Arrays::compareUnsigned);
    for (PartitionLocks locks : all) {
      boolean isCommitted =
          commits.getOrDefault(locks.attempt(), Tickets.NONE).commits(locks.hash(), locks.ticket());
      for (LockedKey key : locks.keys()) {
        locked.put(EngineKeys.data(key.key()), isCommitted ? key : LockedKey.read(key.key()));
      }
    }
    return new CommittedView(below, locked, stampMillis);
  }

  @Override
  public long appliedIndex() {
    return below.appliedIndex();
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    LockedKey lock = locked.get(key);
    return lock == null ? below.get(key) : after(lock, below.get(key));
  }

  private Optional<byte[]> after(LockedKey lock, Optional<byte[]> stored) {
    Optional<StoredValue> value =
        switch (lock.intent()) {
          case PUT -> Optional.of(new StoredValue(lock.version(), lock.value()));
          case DELETE -> Optional.empty();
          case READ, KEEP, TOUCH -> stored.map(StoredValue::decode);
        };
    return value.map(
        found -> {
          long deadline = Math.max(lock.deadline(stored, stampMillis), stampMillis + 1);
          return new StoredValue(found.version(), deadline, found.value()).encode();
        });
  }

  @Override
  public Cursor scan(KeyRange range, Direction direction) {
    NavigableMap<byte[], LockedKey> inRange = within(locked, range);
    if (inRange.isEmpty()) {
      return below.scan(range, direction);
    }
    Iterator<byte[]> keys =
        (direction == Direction.FORWARD ? inRange : inRange.descendingMap()).keySet().iterator();
    var upper =
        new Cursor() {
          @Override
          public boolean hasNext() {
            return keys.hasNext();
          }

          @Override
          public KeyValue next() {
            byte[] key = keys.next();
            return new KeyValue(key, get(key).orElse(MergingCursor.DELETED));
          }

          @Override
          public void close() {}
        };
    return new MergingCursor(List.of(upper, below.scan(range, direction)), direction);
  }

  @Override
  public void close() {}

  private static <V> NavigableMap<byte[], V> within(NavigableMap<byte[], V> byKey, KeyRange range) {
    return range.openEnded()
        ? byKey.tailMap(range.start(), true)
        : byKey.subMap(range.start(), true, range.isEmpty() ? range.start() : range.end(), false);
  }
}
