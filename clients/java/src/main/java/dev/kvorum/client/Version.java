package dev.kvorum.client;

/**
 * The version of a key: its {@code ETag} in HTTP. Each write but a touch gives the key a higher
 * one. Versions of different keys say nothing about the order of their writes.
 *
 * @param unsigned all 64 bits count, so it may look negative: use {@link #compareTo} and {@link
 *     #toString}
 */
public record Version(long unsigned) implements Comparable<Version> {
  /** Stands for the version where a proxy has removed the {@code ETag} of an answer. */
  public static final Version UNKNOWN = new Version(0);

  /**
   * Reads what {@link #toString} has written, or an {@code ETag} in quotes.
   *
   * @throws NumberFormatException for any other text
   */
  public static Version parse(String text) {
    boolean isQuoted = text.length() > 2 && text.startsWith("\"") && text.endsWith("\"");
    return new Version(
        Long.parseUnsignedLong(isQuoted ? text.substring(1, text.length() - 1) : text));
  }

  /** Returns false for {@link #UNKNOWN}. */
  public boolean isKnown() {
    return unsigned != 0;
  }

  @Override
  public int compareTo(Version other) {
    return Long.compareUnsigned(unsigned, other.unsigned);
  }

  /** Returns the number in decimal. */
  @Override
  public String toString() {
    return Long.toUnsignedString(unsigned);
  }
}
