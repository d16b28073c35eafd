package dev.kvorum.kvnode.cli.shell;

/** Arguments that are parts of keys. */
public final class TextArguments {
  private TextArguments() {}

  /** The JVM replaces bytes that it can't decode, and the text would then stand for other keys. */
  public static String checked(String option, String text) {
    if (text.indexOf('\ufffd') >= 0) {
      throw CommandFailedException.usage(
          option + " has bytes that are not UTF-8", "Nothing was done.");
    }
    return text;
  }
}
