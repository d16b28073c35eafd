package dev.kvorum.kvnode.shard.replica.line;

import java.util.OptionalLong;

/** What a request waits for. */
public sealed interface Awaited {

  byte[] key();

  /**
   * The key is free, and no other put has waited longer.
   *
   * @param waitedNanos how long its client has waited so far, which gives it its place in the line
   */
  record Turn(byte[] key, long waitedNanos) implements Awaited {}

  /**
   * The key has another version.
   *
   * @param version empty for a key that is missing
   */
  record Change(byte[] key, OptionalLong version) implements Awaited {}
}
