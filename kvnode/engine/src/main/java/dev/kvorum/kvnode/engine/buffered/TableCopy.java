package dev.kvorum.kvnode.engine.buffered;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.MergingCursor;
import dev.kvorum.kvnode.engine.StepSize;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Copies a table into the next generation, which has no unused space. The copy grows in slices, and
 * gets the commits between them, too, so a flush waits for one slice at most. It is void until it
 * equals the table, so a crash leaves one of two equal states.
 *
 * <p>The caller keeps commits to the table out while it calls a method.
 */
final class TableCopy implements AutoCloseable {

  private static final StepSize SLICE_BYTES =
      new StepSize("bytes of a slice of a table", 1 << 20, 64);
  private static final int PAIR_OVERHEAD_BYTES = 64;

  /** So a part of the keys never passes for the table, even if its void mark is lost. */
  private static final AppliedPosition UNFINISHED = AppliedPosition.NEW;

  private final TableLibrary tableLibrary;
  private final GenerationDirectory directory;

  /** Empty when the copy is finished. */
  private Optional<Generation> copy;

  /** The first key that is not copied yet. */
  private byte[] nextKey = {};

  private Optional<EngineException> failure = Optional.empty();

  TableCopy(TableLibrary tableLibrary, GenerationDirectory directory) {
    this.tableLibrary = tableLibrary;
    this.directory = directory;
    directory.makeVoid(tableLibrary, Collections.emptyIterator(), 0);
    copy = Optional.of(directory.openNew(tableLibrary));
  }

  /** Returns whether the copy equals the table now. */
  boolean copySlice(Generation source) {
    if (failure.isPresent()) {
      throw failure.get();
    }
    try (TableSnapshot snapshot = source.read();
        Cursor pairs =
            new MergingCursor(
                List.of(snapshot.scan(new KeyRange(nextKey, new byte[0]), Direction.FORWARD)),
                Direction.FORWARD)) {
      List<Batch.Change> slice = new ArrayList<>();
      for (long bytes = 0; bytes < SLICE_BYTES.get() && pairs.hasNext(); ) {
        KeyValue pair = pairs.next();
        slice.add(new Batch.Put(pair.key(), pair.value()));
        bytes += PAIR_OVERHEAD_BYTES + pair.key().length + pair.value().length;
      }
      boolean isLast = !pairs.hasNext();
      copy.orElseThrow().commit(slice.iterator(), isLast ? snapshot.position() : UNFINISHED);
      if (isLast) {
        return true;
      }
      nextKey = pairs.next().key();
      return false;
    }
  }

  /**
   * Repeats a commit of the table. A failure ends the copy at its next slice, and not the flush.
   */
  void follow(MemtableLayer committed) {
    if (nextKey.length == 0 || failure.isPresent()) {
      return;
    }
    try {
      copy.orElseThrow().commit(committed.inOrder(new KeyRange(new byte[0], nextKey)), UNFINISHED);
    } catch (EngineException e) {
      failure = Optional.of(e);
    }
  }

  /** Makes the complete copy the generation that a start opens. */
  Generation finish() {
    Generation written = copy.orElseThrow();
    copy = Optional.empty();
    written.release(); // frees the memory that the library keeps from its largest commit
    Generation finished = directory.openNew(tableLibrary);
    copy = Optional.of(finished);
    try {
      directory.markValid();
    } catch (IOException e) {
      // Never DISK_FULL: nobody knows which generation a start finds, so the caller must not go on.
      throw new EngineException(
          EngineException.Reason.FAILED, "compacting " + directory + ": " + e, e);
    }
    copy = Optional.empty();
    return finished;
  }

  /** Deletes the copy unless it is finished. */
  @Override
  public void close() {
    copy.ifPresent(unused -> unused.discard(GenerationDirectory::delete));
  }
}
