package dev.kvorum.kvnode.engine.memory;

/** The value or deletion of a key, with the sequence number of the batch that wrote it. */
sealed interface VersionedCell {

  long sequence();

  record Present(long sequence, byte[] value) implements VersionedCell {}

  /** Stays in the map until its batch is published; then the key is removed. */
  record Deleted(long sequence) implements VersionedCell {}
}
