package dev.kvorum.kvnode.engine.buffered;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import java.util.Optional;

/** A snapshot of a table as of one commit. One thread at a time uses it. */
public interface TableSnapshot extends AutoCloseable {

  AppliedPosition position();

  Optional<byte[]> get(byte[] key);

  /**
   * The caller closes the cursor before the snapshot. The cursor may return deleted keys, with the
   * value {@link dev.kvorum.kvnode.engine.MergingCursor#DELETED}.
   */
  Cursor scan(KeyRange range, Direction direction);

  @Override
  void close();
}
