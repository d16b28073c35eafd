package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.kvnode.text.TildePath;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;

/** Files that a user names on the command line. */
public final class FileArguments {

  private FileArguments() {}

  /** The failure of a command that can't read its file. */
  public static CommandFailedException unreadable(String file, IOException cause, String advice) {
    return CommandFailedException.usage(
        switch (cause) {
          case NoSuchFileException _ -> "there is no file " + file;
          case AccessDeniedException _ -> "no permission to read " + file;
          default -> "cannot read " + file + ": " + cause.getMessage();
        },
        advice);
  }

  /**
   * Expands the tilde that shells leave in {@code --rejects=~/x} and {@code @~/x}.
   *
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
