package dev.kvorum.kvnode.engine;

import java.util.Optional;

/**
 * A consistent snapshot of an engine. It is cheap to take and pins memory or files until it is
 * closed, even if its engine and store are closed before. One thread at a time uses it and its
 * cursors.
 */
public interface View extends AutoCloseable {

  /** The applied index of this snapshot. */
  long appliedIndex();

  Optional<byte[]> get(byte[] key);

  /** The pairs of a range; the caller closes the cursor before the view. */
  Cursor scan(KeyRange range, Direction direction);

  @Override
  void close();
}
