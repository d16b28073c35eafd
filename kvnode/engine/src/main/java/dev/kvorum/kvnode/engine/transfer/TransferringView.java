package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.MergingCursor;
import dev.kvorum.kvnode.engine.View;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Merges a view of the own engine with one of the source. They need not be of the same moment,
 * because the transferred pairs of the source don't change.
 */
record TransferringView(View own, int generation, View source, Predicate<KeyValue> isTransferred)
    implements View {

  @Override
  public long appliedIndex() {
    return own.appliedIndex();
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    if (LocalKeys.holds(key)) {
      return Optional.empty();
    }
    Optional<byte[]> mine = own.get(key);
    if (mine.isPresent() || own.get(LocalKeys.tombstone(generation, key)).isPresent()) {
      return mine;
    }
    return source.get(key).filter(value -> isTransferred.test(new KeyValue(key, value)));
  }

  @Override
  public Cursor scan(KeyRange range, Direction direction) {
    KeyRange visible = range.intersect(LocalKeys.VISIBLE);
    return new MergingCursor(
        List.of(
            own.scan(visible, direction),
            new TombstoneCursor(own.scan(LocalKeys.tombstones(generation, visible), direction)),
            new TransferredCursor(source.scan(visible, direction), isTransferred)),
        direction);
  }

  @Override
  public void close() {
    try {
      own.close();
    } finally {
      source.close();
    }
  }
}
