package dev.kvorum.kvnode.text;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** A path that may begin with a tilde, which no shell has expanded. */
public final class TildePath {

  private TildePath() {}

  /**
   * The file that the user means; empty if the home folder is unknown. A file that exists under the
   * literal name wins, since earlier releases have put clusters and backups into folders named
   * {@code ~}.
   */
  public static Optional<Path> expand(String text, Map<String, String> environment) {
    Path literal = Path.of(text);
    if (!text.startsWith("~") || Files.exists(literal)) {
      return Optional.of(literal);
    }
    Path first = literal.getName(0);
    String home = environment.getOrDefault("HOME", "");
    if (first.toString().equals("~") && !home.isEmpty()) {
      return Optional.of(Path.of(home, text.substring(1)));
    }
    boolean isHomeFolder = (text.equals("~") || text.contains("/")) && !Files.exists(first);
    return isHomeFolder ? Optional.empty() : Optional.of(literal);
  }
}
