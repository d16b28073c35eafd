package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.FileArguments;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the value of a {@code put}. */
final class ValueSource {

  /**
   * Nodes refuse values over 1 MiB; this limit only keeps a mistaken {@code @/dev/zero} from
   * filling the memory.
   */
  private static final int READ_BYTES_MAX = 8 * 1024 * 1024;

  /** An empty variable without quotes does this. Scripts may also mean it, so it is no error. */
  private static final String EMPTY_BY_MISTAKE =
      "kv put: warning: no value is given and standard input is empty, so the value is empty."
          + " Give \"\" or - as the value to store an empty one without this warning.";

  private final CommandEnvironment commandEnvironment;

  ValueSource(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  /**
   * @param word text, {@code -} or {@code @file}; standard input where it is missing
   */
  byte[] read(Optional<String> word) {
    String source = word.orElse("-");
    if (source.equals("-")) {
      if (commandEnvironment.inIsClosed()) {
        throw CommandFailedException.usage(
            "standard input is closed",
            "Give the value as text, or as @FILE, or open it: </dev/null");
      }
      byte[] value = readAll("standard input", commandEnvironment.in());
      if (word.isEmpty() && value.length == 0) {
        commandEnvironment.err().println(EMPTY_BY_MISTAKE);
      }
      return value;
    }
    if (source.startsWith("@")) {
      return readFile(FileArguments.path(source.substring(1), commandEnvironment.environment()));
    }
    if (source.indexOf('\ufffd') >= 0) {
      throw CommandFailedException.usage(
          "the value has bytes that are not UTF-8",
          "Give it as @FILE, or on standard input with -.");
    }
    return source.getBytes(StandardCharsets.UTF_8);
  }

  private byte[] readFile(Path file) {
    String advice =
        "@ reads a file; a value that begins with @ goes through standard input: printf @x | kv put"
            + " key -";
    try (InputStream content = Files.newInputStream(file)) {
      return readAll(file.toString(), content);
    } catch (IOException broken) {
      throw FileArguments.unreadable(file.toString(), broken, advice);
    }
  }

  private static byte[] readAll(String name, InputStream source) {
    try {
      byte[] value = source.readNBytes(READ_BYTES_MAX + 1);
      if (value.length > READ_BYTES_MAX) {
        throw CommandFailedException.usage(
            name + " has more than " + READ_BYTES_MAX + " bytes", "A value may have up to 1 MiB.");
      }
      return value;
    } catch (IOException broken) {
      throw CommandFailedException.usage("cannot read " + name + ": " + broken.getMessage(), "");
    }
  }
}
