package dev.kvorum.kvnode.engine;

import java.util.Iterator;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * An ordered map from bytes to bytes that holds the state of one replica. Keys are in unsigned byte
 * order.
 *
 * <p>The log provides durability, so an engine need not persist every batch. After a crash at any
 * point it must come back intact and exactly as of some applied index that is at least {@link
 * #durableIndex} (safety rule 13).
 *
 * <p>One thread applies, restores and closes; any thread reads. Closing beside readers is safe:
 * every later call except close throws {@link EngineException.Reason#CLOSED}, and open views stay
 * usable until they are closed.
 *
 * <p>Every method may throw {@link EngineException}. A batch that failed is not applied and may be
 * applied again.
 */
public interface Engine extends AutoCloseable {

  /**
   * The value of a key, as of the last batch applied when the call began or a later one. The array
   * may be the engine's own, so the caller must not change it.
   *
   * <p>Gets are monotonic: once one has seen a batch, all later gets of any key and on any thread
   * see all of that batch. Two gets are not one consistent snapshot, because a batch may be applied
   * between them; use a {@link #view} for that.
   */
  Optional<byte[]> get(byte[] key);

  /** A consistent snapshot of all pairs as of one applied index; the caller closes it. */
  View view();

  /**
   * Applies a batch atomically: a view sees all of it or nothing, and so does the engine after a
   * crash. Its index is not below {@link #appliedIndex}. May block while the engine catches up with
   * its own flushes: call {@link #hasRoom} first where other work waits for the thread.
   */
  void apply(Batch batch);

  /**
   * Whether {@link #apply} would not block. If false, the engine is flushing to make room and the
   * caller asks again later. It stays false while the disk is full; other errors of that flush are
   * thrown.
   */
  default boolean hasRoom() {
    return true;
  }

  /** Index of the log entry that was applied last; 0 when new. */
  long appliedIndex();

  /**
   * Makes everything applied before the call durable, if the engine can, and returns when it is.
   * May be called by another thread beside {@link #apply} and {@link #restore}.
   */
  void flush();

  /**
   * Gives the space of replaced and deleted pairs back, as far as the engine can. May take minutes
   * and as much disk space again. May be called beside {@link #apply}, but not beside {@link
   * #restore}.
   *
   * @param isCancelled whether to end early; asked now and then, by an engine that can
   */
  default void compact(BooleanSupplier isCancelled) {}

  /**
   * After a crash the engine comes back at this applied index or a later one. Always 0 for an
   * engine that keeps nothing on disk.
   */
  long durableIndex();

  /**
   * Replaces the whole state by these pairs, which come in key order, and makes it durable, if the
   * engine can, before it returns. The index may be lower than the current one. Readers, and a
   * start after a crash, see the old state or the new one; if the iterator or the engine throws,
   * the old one stays.
   */
  void restore(Iterator<KeyValue> pairs, long appliedIndex);

  /** About how many bytes the engine holds, in memory or on disk. */
  long sizeBytes();

  /** The heap beyond {@link #sizeBytes} that open views and a running restore hold. */
  default long pinnedHeapBytes() {
    return 0;
  }

  /** Like {@link #sizeBytes}, but with the unused space in the engine's files. */
  default long allocatedBytes() {
    return sizeBytes();
  }

  /**
   * A cheap estimate of {@link #allocatedBytes} after {@link #compact}, and so of the free space
   * that a compaction needs. It may miss what was deleted before the store was opened.
   */
  default long liveBytes() {
    return sizeBytes();
  }

  /** A cheap estimate of the size of all keys and values, as a scan gives them. */
  default long pairBytes() {
    return liveBytes();
  }

  /** About how many replaced values scans have stepped over since the last {@link #compact}. */
  default long skippedVersions() {
    return 0;
  }

  @Override
  void close();
}
