package dev.kvorum.kvnode.engine.buffered;

/**
 * How far a state has been applied.
 *
 * @param sequence number of batches since the table was created; tells apart two states with the
 *     same index
 * @param appliedIndex index of the last applied log entry
 */
public record AppliedPosition(long sequence, long appliedIndex) {

  /** The position of a table without any batch. */
  public static final AppliedPosition NEW = new AppliedPosition(0, 0);

  AppliedPosition next(long index) {
    return new AppliedPosition(sequence + 1, index);
  }
}
