package dev.kvorum.kvnode.cli.format;

import java.util.OptionalLong;

/** A row of a file that is neither blank nor a header. */
public sealed interface Row {

  /** The line of the file in which it begins, from 1. */
  long line();

  /**
   * A key and its value, within the limits of the store.
   *
   * @param ttlMillis how long the key is to live, 0 for ever; empty if the row says nothing about
   *     it
   */
  record Pair(long line, Content key, Content value, OptionalLong ttlMillis) implements Row {

    /** For ever. */
    public Pair(long line, Content key, Content value) {
      this(line, key, value, OptionalLong.empty());
    }
  }

  /**
   * A row that can't be written. The rows after it can be read.
   *
   * @param reason what is wrong, and what would be allowed
   * @param content a JSON object with its members, or with its cells by the numbers of their
   *     columns
   */
  record Malformed(long line, String reason, String content) implements Row {}

  /** Throws {@link IllegalArgumentException} for a pair that the store would refuse. */
  static Pair of(long line, Content key, Content value, OptionalLong ttlMillis) {
    if (key.isEmpty()) {
      throw new IllegalArgumentException("the key is empty; it needs at least one byte");
    }
    if (key.exceeds(Content.KEY_BYTES_MAX)) {
      throw new IllegalArgumentException(
          "the key is too long; it may have " + Content.KEY_BYTES_MAX + " bytes");
    }
    if (value.exceeds(Content.VALUE_BYTES_MAX)) {
      throw new IllegalArgumentException(
          "the value is too large; it may have " + Content.VALUE_BYTES_MAX + " bytes");
    }
    return new Pair(line, key, value, ttlMillis);
  }
}
