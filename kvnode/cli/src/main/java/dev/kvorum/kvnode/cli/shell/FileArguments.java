package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.kvnode.text.TildePath;
import java.nio.file.Path;
import java.util.Map;

/** Expands the tilde that shells leave in {@code --rejects=~/x} and {@code @~/x}. */
public final class FileArguments {

  private FileArguments() {}

  /**
   * @throws CommandFailedException if the home folder is unknown
   */
  public static Path path(String text, Map<String, String> environment) {
    return TildePath.expand(text, environment)
        .orElseThrow(
            () ->
                CommandFailedException.usage(
                    "the shell has not expanded " + Path.of(text).getName(0) + " in " + text,
                    "Write the full path, or ./" + text + " for a folder of this name."));
  }
}
