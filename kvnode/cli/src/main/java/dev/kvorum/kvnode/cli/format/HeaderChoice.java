package dev.kvorum.kvnode.cli.format;

/** The user's choice of the line with the names of the columns. */
public sealed interface HeaderChoice {

  /** Nothing: look for it. */
  record Find() implements HeaderChoice {}

  /** There is none. */
  record None() implements HeaderChoice {}

  /**
   * @param line from 1
   */
  record At(long line) implements HeaderChoice {}

  /**
   * @param text {@code none} or a line
   * @throws IllegalArgumentException where it is neither
   */
  static HeaderChoice parse(String text) {
    if (text.equalsIgnoreCase("none")) {
      return new None();
    }
    if (text.matches("[1-9][0-9]{0,8}")) {
      return new At(Long.parseLong(text));
    }
    throw new IllegalArgumentException("'" + text + "' is no line; write a number, or none");
  }
}
