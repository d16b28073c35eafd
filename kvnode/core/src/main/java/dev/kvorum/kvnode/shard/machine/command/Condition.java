package dev.kvorum.kvnode.shard.machine.command;

/** A precondition on the key of a write, checked when the write is applied. */
public sealed interface Condition {

  record Always() implements Condition {}

  /** {@code If-Match: "<version>"}. */
  record VersionIs(long version) implements Condition {}

  /** {@code If-Match: *}. */
  record Present() implements Condition {}

  /** {@code If-None-Match: *}. */
  record Absent() implements Condition {}

  Condition ALWAYS = new Always();
}
