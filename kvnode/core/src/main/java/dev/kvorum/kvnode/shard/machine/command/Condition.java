package dev.kvorum.kvnode.shard.machine.command;

/** A precondition on the key of a write, checked when the write is applied. */
public sealed interface Condition {

  record Always() implements Condition {}

  /** {@code If-Match: "<version>"}. */
  record VersionIs(long version) implements Condition {}

  /**
   * The key has this version and this deadline, which a touch changes alone. Only in transactions.
   *
   * @param deadlineMillis {@link Long#MAX_VALUE} for a key that doesn't expire
   */
  record Untouched(long version, long deadlineMillis) implements Condition {}

  /** {@code If-Match: *}. */
  record Present() implements Condition {}

  /** {@code If-None-Match: *}. */
  record Absent() implements Condition {}

  Condition ALWAYS = new Always();
}
