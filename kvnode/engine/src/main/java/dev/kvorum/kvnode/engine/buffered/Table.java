package dev.kvorum.kvnode.engine.buffered;

import dev.kvorum.kvnode.engine.Batch.Change;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * An ordered map in its own directory that changes only by atomic, synced commits.
 *
 * <p>One thread commits at a time, any thread reads. Every method may throw {@link
 * dev.kvorum.kvnode.engine.EngineException}. The caller closes it when it has no users left.
 */
public interface Table extends AutoCloseable {

  /** The position of the last commit. */
  AppliedPosition position();

  /** The value as of the last commit when the call began, or as of a later one. */
  Optional<byte[]> get(byte[] key);

  TableSnapshot read();

  /**
   * Makes the changes and the position durable as one atomic commit. The changes come in key order,
   * one per key.
   */
  void commit(Iterator<Change> changes, AppliedPosition appliedPosition);

  /**
   * The share of the library's memory that a commit of this size would take; 1 is all of it. Cheap.
   */
  default double commitLoad(long changes, long bytes) {
    return 0;
  }

  /** Whether {@link #sizeBytes} includes replaced and deleted pairs until they are compacted. */
  default boolean keepsGarbage() {
    return false;
  }

  /** Drops replaced and deleted pairs, if that needs a call. May be called beside a commit. */
  default void compact(BooleanSupplier isCancelled) {}

  long sizeBytes();

  /** Space in the files beside {@link #sizeBytes}, which only a copy of the table gives back. */
  default long unusedBytes() {
    return 0;
  }

  @Override
  void close();
}
