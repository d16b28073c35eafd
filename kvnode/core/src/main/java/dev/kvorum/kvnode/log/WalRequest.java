package dev.kvorum.kvnode.log;

import java.util.Optional;

/** A request in the writer's queue. */
sealed interface WalRequest {

  /** The size of its records, or a little more. */
  int bytes();

  /** Whether it is forced before {@code done} with any {@link SyncPolicy} (safety rule 12). */
  boolean mustBeForced();

  Runnable done();

  /** An append of a replica. */
  record Append(WalAppend append) implements WalRequest {

    @Override
    public int bytes() {
      int base = append.base().map(RecordBuffer::mostBytesOf).orElse(0);
      int state = append.hardState().isPresent() ? RecordBuffer.HARD_STATE_BYTES : 0;
      return Math.addExact(base + state, EntryChunks.bytes(append.entries()));
    }

    @Override
    public boolean mustBeForced() {
      return append.mustBeForced();
    }

    @Override
    public Runnable done() {
      return append.done();
    }
  }

  /** Records or removes the dependency of a replica. */
  record SetDependency(long replica, Optional<Dependency> dependency, Runnable done)
      implements WalRequest {

    /** Only the writer knows the base. This is enough for one with a hundred members. */
    private static final int BASE_BYTES_MAX = 1 << 10;

    @Override
    public int bytes() {
      return BASE_BYTES_MAX;
    }

    @Override
    public boolean mustBeForced() {
      return true;
    }
  }

  /** Replaces single tombstones by a range. */
  record MergeTombstones(RangeTombstone range, Runnable done) implements WalRequest {
    @Override
    public int bytes() {
      return RecordBuffer.bytesOf(range);
    }

    @Override
    public boolean mustBeForced() {
      return true;
    }
  }

  /** Deletes a replica's log for good. */
  record DeleteLog(long replica, Runnable done) implements WalRequest {

    @Override
    public int bytes() {
      return RecordBuffer.bytesOfTombstones(1);
    }

    @Override
    public boolean mustBeForced() {
      return true;
    }
  }
}
