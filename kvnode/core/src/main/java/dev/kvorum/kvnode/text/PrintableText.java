package dev.kvorum.kvnode.text;

/**
 * Makes text from outside safe for logs and terminals. Otherwise any client could write a line of
 * its own into the log, or an escape sequence that changes what the reader's terminal shows.
 */
public final class PrintableText {

  private PrintableText() {}

  /** At most {@code charsMax} characters of the text, with control characters as {@code \x1b}. */
  public static String of(String text, int charsMax) {
    return escaped(shortened(text, charsMax));
  }

  /** Says how many characters were left out. */
  public static String shortened(String text, int charsMax) {
    return text.length() <= charsMax
        ? text
        : text.substring(0, charsMax) + "… (" + (text.length() - charsMax) + " more)";
  }

  /** Characters that reorder or end a line are escaped, too. */
  public static String escaped(String text) {
    if (text.chars().noneMatch(PrintableText::isControl)) {
      return text;
    }
    var safe = new StringBuilder(text.length() + 16);
    text.chars()
        .forEach(
            unit -> {
              if (isControl(unit)) {
                safe.append((unit < 0x100 ? "\\x%02x" : "\\u%04x").formatted(unit));
              } else {
                safe.append((char) unit);
              }
            });
    return safe.toString();
  }

  /** Whether it controls the terminal or the line instead of being shown. */
  private static boolean isControl(int unit) {
    return switch (Character.getType(unit)) {
      case Character.CONTROL, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
      default -> unit >= 0x202a && unit <= 0x202e || unit >= 0x2066 && unit <= 0x2069;
    };
  }
}
