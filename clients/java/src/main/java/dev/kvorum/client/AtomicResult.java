package dev.kvorum.client;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The result of an {@link AtomicBatch}. */
public sealed interface AtomicResult {
  /** Returns whether this is {@link Committed}. */
  default boolean isCommitted() {
    return this instanceof Committed;
  }

  /** All writes were applied. Its methods throw for a key that the batch doesn't write. */
  final class Committed implements AtomicResult {
    private final List<Operation> operations;
    private final List<Reply> replies;

    Committed(List<Operation> operations, List<Reply> replies) {
      this.operations = operations;
      this.replies = replies;
    }

    /** Returns the new version of a key; empty for the deletion of a key that did not exist. */
    public Optional<Version> version(String key) {
      return version(Operation.utf8(key));
    }

    /** As {@link #version(String)}. */
    public Optional<Version> version(byte[] key) {
      return replies.get(indexOfWrite(key)).version();
    }

    /** Returns the new number of a key to which the batch has added. */
    public long number(String key) {
      return number(Operation.utf8(key));
    }

    /** As {@link #number(String)}. */
    public long number(byte[] key) {
      int index = indexOfWrite(key);
      if (operations.get(index).type() != Operation.Type.ADD) {
        throw new IllegalArgumentException("the batch doesn't add to this key");
      }
      return replies.get(index).number();
    }

    private int indexOfWrite(byte[] key) {
      for (int i = 0; i < operations.size(); i++) {
        if (operations.get(i).isWrite() && Arrays.equals(operations.get(i).key(), key)) {
          return i;
        }
      }
      throw new IllegalArgumentException(
          "the batch doesn't write '" + new String(key, StandardCharsets.UTF_8) + "'");
    }
  }

  /**
   * Nothing was changed, as one step of the batch has failed.
   *
   * @param step its place in the batch, from 0. A check of {@link Condition#always} is no step.
   * @param key its key, as text
   * @param problem {@code precondition-failed}, also for the touch of a missing key; {@code
   *     not-a-number}, {@code out-of-range} or {@code body-too-large}
   * @param current the version of the key, if it exists and a check of it has failed
   */
  record Aborted(int step, String key, Problem problem, Optional<Version> current)
      implements AtomicResult {}
}
