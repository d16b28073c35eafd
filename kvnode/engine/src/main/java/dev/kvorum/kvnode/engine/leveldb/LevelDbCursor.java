package dev.kvorum.kvnode.engine.leveldb;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.MergingCursor;
import dev.kvorum.kvnode.engine.disk.LibraryCursor;
import dev.kvorum.kvnode.engine.disk.StoredKey;
import java.util.Arrays;
import java.util.Optional;
import org.iq80.leveldb.impl.InternalKey;
import org.iq80.leveldb.impl.SequenceNumber;
import org.iq80.leveldb.impl.ValueType;
import org.iq80.leveldb.iterator.InternalIterator;
import org.iq80.leveldb.util.Slice;

/**
 * Scans a range with the iterator of its snapshot, and returns deletions, too. The library's public
 * iterator would walk over them up to the next pair, however far beyond the range that is. If a get
 * or another cursor has moved the iterator, this one seeks its position again.
 */
final class LevelDbCursor extends LibraryCursor {

  private final LevelDbSnapshot view;
  private final KeyRange range;
  private final Direction direction;
  private Optional<KeyValue> next = Optional.empty();

  LevelDbCursor(LevelDbSnapshot view, KeyRange range, Direction direction) {
    super(view);
    this.view = view;
    this.range = range;
    this.direction = direction;
    if (range.isEmpty()) {
      return;
    }
    InternalIterator entries = view.iteratorFor(this);
    if (direction == Direction.FORWARD) {
      entries.seek(before(range.start()));
    } else if (range.openEnded()) {
      entries.seekToLast();
    } else {
      seekBehind(entries, range.end());
    }
    next = read(entries);
  }

  @Override
  protected boolean isOnPair() {
    return next.isPresent();
  }

  @Override
  protected KeyValue take() {
    KeyValue pair = next.orElseThrow();
    try {
      if (!view.wasLeftBy(this)) {
        seekBehind(view.iteratorFor(this), pair.key());
      }
      next = read(view.iteratorFor(this));
    } catch (RuntimeException e) {
      throw LevelDbErrors.of("scanning " + view, e);
    }
    return pair;
  }

  /** Does nothing: the snapshot owns the iterator. */
  @Override
  protected void release() {}

  /** Moves to the first entry that follows those of a key in the direction of the scan. */
  private void seekBehind(InternalIterator entries, byte[] key) {
    if (direction == Direction.FORWARD) {
      entries.seek(before(KeyRange.successor(key)));
    } else if (entries.seek(before(key))) {
      entries.prev();
    } else {
      entries.seekToLast();
    }
  }

  private Optional<KeyValue> read(InternalIterator entries) {
    while (entries.valid()) {
      byte[] stored = entries.key().getUserKey().getBytes();
      if (Arrays.equals(stored, StoredKey.APPLIED_INDEX)) {
        break; // below all keys: the end of a reverse scan
      }
      byte[] key = StoredKey.original(stored);
      if (!range.contains(key)) {
        break;
      }
      Optional<byte[]> value = newestValue(entries);
      if (value.isPresent()) {
        return Optional.of(new KeyValue(key, value.get()));
      }
    }
    return Optional.empty();
  }

  /** Passes all entries of one key. Empty if all are newer than the snapshot. */
  private Optional<byte[]> newestValue(InternalIterator entries) {
    Slice key = entries.key().getUserKey();
    Optional<byte[]> value = Optional.empty();
    long newest = -1;
    do {
      InternalKey entry = entries.key();
      if (view.sees(entry) && entry.getSequenceNumber() > newest) {
        newest = entry.getSequenceNumber();
        value =
            Optional.of(
                entry.getValueType() == ValueType.VALUE
                    ? entries.value().getBytes()
                    : MergingCursor.DELETED);
      }
    } while ((direction == Direction.FORWARD ? entries.next() : entries.prev())
        && entries.key().getUserKey().equals(key));
    return value;
  }

  private static InternalKey before(byte[] key) {
    return new InternalKey(
        new Slice(StoredKey.of(key)), SequenceNumber.MAX_SEQUENCE_NUMBER, ValueType.VALUE);
  }
}
