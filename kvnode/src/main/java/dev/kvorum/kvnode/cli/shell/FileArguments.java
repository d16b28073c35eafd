package dev.kvorum.kvnode.cli.shell;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Expands the tilde that shells leave in {@code --rejects=~/x} and {@code @~/x}. */
public final class FileArguments {

  private FileArguments() {}

  /**
   * The file that the user means. A file that exists under the literal name wins, since earlier
   * releases have put clusters and backups into folders named {@code ~}.
   *
   * @throws CommandFailedException if the home folder is unknown
   */
  public static Path path(String text, Map<String, String> environment) {
    Path literal = Path.of(text);
    if (!text.startsWith("~") || Files.exists(literal)) {
      return literal;
    }
    Path first = literal.getName(0);
    String home = environment.getOrDefault("HOME", "");
    if (first.toString().equals("~") && !home.isEmpty()) {
      return Path.of(home, text.substring(1));
    }
    if ((text.equals("~") || text.contains("/")) && !Files.exists(first)) {
      throw CommandFailedException.usage(
          "the shell has not expanded " + first + " in " + text,
          "Write the full path, or ./" + text + " for a folder of this name.");
    }
    return literal;
  }
}
