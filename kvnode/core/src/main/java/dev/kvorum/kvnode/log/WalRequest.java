package dev.kvorum.kvnode.log;

/** A request in the writer's queue. */
sealed interface WalRequest {

  /** The size of its records. */
  int bytes();

  /** Whether it is forced before {@code done} with any {@link SyncPolicy} (safety rule 12). */
  boolean mustBeForced();

  Runnable done();

  /** An append of a replica. */
  record Append(WalAppend append) implements WalRequest {

    @Override
    public int bytes() {
      int base = append.base().map(RecordBuffer::bytesOf).orElse(0);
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
