package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.shard.machine.time.TimeGap;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/**
 * When keys may have expired, in the order of time. A row never expires its key: the deadline in
 * the key's own row does, which may be later by now. Rows of keys that another shard owns are
 * skipped. Its replica may still copy them from here, and their number differs between replicas.
 */
final class ExpiryIndex {

  private static final byte[] NOTHING = {};

  /** Rows of other shards that a search for the next deadline skips. */
  private static final StepSize SKIPPED_MAX = new StepSize("skipped deadlines", 10_000, 1);

  /** A locked key whose deadline has passed is looked at again after this time. */
  private static final long LOCKED_RETRY_MILLIS = 500;

  /** A step of {@link #shorten} ends when it has read values of this size. */
  private static final int SHORTENED_BYTES_MAX = 1 << 20;

  private final Engine engine;
  private final VersionedValues values;
  private final LongAdder expiredKeys = new LongAdder();

  /**
   * No own row comes before it. Only a hint that saves time: engines are slow where much was
   * deleted.
   */
  private byte[] searchFrom = EngineKeys.ALL_EXPIRY.start();

  ExpiryIndex(Engine engine, VersionedValues values) {
    this.engine = engine;
    this.values = values;
  }

  /** The shard has other hashes, or another engine state. */
  void reload() {
    searchFrom = EngineKeys.ALL_EXPIRY.start();
  }

  /**
   * Removes keys that have expired, and moves the rows of those whose life was prolonged.
   *
   * @param rowsMax rows of own keys to look at; the others wait for the next command
   */
  void expire(HashRange own, long nowMillis, int rowsMax, Batch batch) {
    try (View view = engine.view();
        Cursor due = view.scan(rowsUpTo(EngineKeys.expiryUpTo(nowMillis)), Direction.FORWARD)) {
      for (int taken = 0; taken < rowsMax && due.hasNext(); ) {
        byte[] row = due.next().key();
        byte[] key = EngineKeys.userKeyOfExpiry(row);
        if (own.contains(PartitionKey.hash(key))) {
          taken++;
          searchFrom = row;
          batch.delete(row);
          judge(key, nowMillis, batch);
        }
      }
      if (!due.hasNext()) {
        searchFrom = EngineKeys.expiry(nowMillis, NOTHING);
      }
    }
  }

  /**
   * Takes a gap off the next deadlines that were set before it. Returns the row at which to go on,
   * unless all are done.
   */
  Optional<byte[]> shorten(TimeGap gap, HashRange own, long nowMillis, int rowsMax, Batch batch) {
    var rest = new KeyRange(gap.nextRow(), EngineKeys.ALL_EXPIRY.end());
    try (View view = engine.view();
        Cursor rows = view.scan(rest, Direction.FORWARD)) {
      long bytes = 0;
      for (int taken = 0; rows.hasNext(); ) {
        byte[] row = rows.next().key();
        if (RowKind.belongsTo(own, row) && (taken++ == rowsMax || bytes > SHORTENED_BYTES_MAX)) {
          return Optional.of(row);
        }
        if (RowKind.belongsTo(gap.hashes(), row)) {
          byte[] key = EngineKeys.userKeyOfExpiry(row);
          Optional<byte[]> stored = values.find(EngineKeys.data(key));
          bytes += stored.map(value -> value.length).orElse(0);
          stored.ifPresent(value -> shortenLife(key, value, gap, nowMillis, batch));
        }
      }
      return Optional.empty();
    }
  }

  /** A key whose life is over expires now, and the next removal of expired keys finds its row. */
  private void shortenLife(byte[] key, byte[] stored, TimeGap gap, long nowMillis, Batch batch) {
    long deadline = StoredValue.deadlineOf(stored);
    if (deadline != StoredValue.NEVER
        && !StoredValue.isExpired(deadline, nowMillis)
        && StoredValue.setMillisOf(stored) < gap.stampMillis()) {
      long shortened = Math.max(nowMillis, deadline - gap.millis());
      values.setDeadline(key, stored, shortened, gap.stampMillis(), nowMillis, batch);
    }
  }

  private KeyRange rowsUpTo(KeyRange range) {
    return new KeyRange(searchFrom, range.end());
  }

  /** How many keys it has removed. Thread-safe. */
  long expiredKeys() {
    return expiredKeys.sum();
  }

  /** Adds a row for a key. */
  static void add(byte[] key, long deadlineMillis, Batch batch) {
    batch.put(EngineKeys.expiry(deadlineMillis, key), NOTHING);
  }

  /** Rows were added from this deadline on. */
  void added(long earliestMillis) {
    byte[] first = EngineKeys.expiry(earliestMillis, NOTHING);
    if (Arrays.compareUnsigned(first, searchFrom) < 0) {
      searchFrom = first;
    }
  }

  /** Removes a row that its key doesn't need, or moves it to the time that the key's value has. */
  void repair(byte[] row, long nowMillis, Batch batch) {
    byte[] key = EngineKeys.userKeyOfExpiry(row);
    long wanted =
        values
            .find(EngineKeys.data(key))
            .map(stored -> rowMillis(stored, nowMillis))
            .orElse(StoredValue.NEVER);
    if (wanted != EngineKeys.deadlineOfExpiry(row)) {
      batch.delete(row);
      judge(key, nowMillis, batch);
    }
  }

  private static long rowMillis(byte[] stored, long nowMillis) {
    long indexed = StoredValue.indexedMillisOf(stored);
    return indexed > nowMillis ? indexed : StoredValue.deadlineOf(stored);
  }

  private void judge(byte[] key, long nowMillis, Batch batch) {
    Optional<byte[]> stored = values.find(EngineKeys.data(key));
    Optional<Long> deadline = stored.map(StoredValue::deadlineOf);
    if (deadline.isEmpty() || deadline.get() == StoredValue.NEVER) {
      return;
    }
    if (values.isExpired(key, stored.orElseThrow(), nowMillis)) {
      remove(key, nowMillis, batch);
    } else if (StoredValue.isExpired(deadline.get(), nowMillis)) {
      add(key, nowMillis + LOCKED_RETRY_MILLIS, batch);
    } else {
      add(key, rowMillis(stored.orElseThrow(), nowMillis), batch);
    }
  }

  /** Removes an expired key ahead of its row. The key has no lock, or is not overdue. */
  void removeIfExpired(byte[] key, long nowMillis, Batch batch) {
    if (values.isOverdue(key, nowMillis)) {
      remove(key, nowMillis, batch);
    }
  }

  private void remove(byte[] key, long nowMillis, Batch batch) {
    values.delete(key, KeyChange.Type.EXPIRE, nowMillis, batch);
    expiredKeys.increment();
  }

  /** The stamp at which the first row of an own key is due, or an earlier one. */
  long nextMillis(HashRange own) {
    return nextMillis(own, SKIPPED_MAX.get());
  }

  /** Whether any own key has a row. All replicas give the same answer. */
  boolean hasRows(HashRange own) {
    return earliestMillis(own) != StoredValue.NEVER;
  }

  /** The stamp at which the first row of an own key is due. All replicas give the same answer. */
  long earliestMillis(HashRange own) {
    return nextMillis(own, Long.MAX_VALUE);
  }

  private long nextMillis(HashRange own, long skippedMax) {
    try (View view = engine.view();
        Cursor rows = view.scan(rowsUpTo(EngineKeys.ALL_EXPIRY), Direction.FORWARD)) {
      for (long skipped = 0; rows.hasNext(); skipped++) {
        byte[] row = rows.next().key();
        if (skipped == skippedMax
            || own.contains(PartitionKey.hash(EngineKeys.userKeyOfExpiry(row)))) {
          return EngineKeys.deadlineOfExpiry(row);
        }
      }
      return StoredValue.NEVER;
    }
  }
}
