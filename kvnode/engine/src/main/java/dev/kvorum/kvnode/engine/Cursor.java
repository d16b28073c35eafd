package dev.kvorum.kvnode.engine;

import java.util.Iterator;

/** Iterates over pairs in order. One thread at a time uses it. */
public interface Cursor extends Iterator<KeyValue>, AutoCloseable {

  /** About how many deleted keys the calls so far have walked over. */
  default long skippedDeletions() {
    return 0;
  }

  @Override
  void close();
}
