package dev.kvorum.kvnode.engine.buffered;

import java.nio.file.Path;

/** A storage library that implements tables. */
public interface TableLibrary {

  /** The library's name for messages. */
  String name();

  /** Opens a table that {@link #create} has created. */
  Table open(Path directory);

  /** Creates a table in an empty directory. */
  TableBuilder create(Path directory);

  /** Shrinks the caches to their limits. */
  default void trim() {}
}
