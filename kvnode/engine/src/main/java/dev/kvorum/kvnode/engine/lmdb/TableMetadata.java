package dev.kvorum.kvnode.engine.lmdb;

import dev.kvorum.kvnode.engine.buffered.AppliedPosition;
import java.nio.ByteBuffer;

/**
 * The metadata of a table, written in the same transaction as its pairs.
 *
 * @param nextSpace number for the key space of the next new branch
 */
record TableMetadata(AppliedPosition position, long nextSpace) {

  static final int BYTES = 3 * Long.BYTES;

  static final TableMetadata NEW = new TableMetadata(AppliedPosition.NEW, 0);

  static TableMetadata read(ByteBuffer bytes) {
    return new TableMetadata(
        new AppliedPosition(bytes.getLong(), bytes.getLong()), bytes.getLong());
  }

  void write(ByteBuffer bytes) {
    bytes.putLong(position.sequence()).putLong(position.appliedIndex()).putLong(nextSpace);
  }
}
