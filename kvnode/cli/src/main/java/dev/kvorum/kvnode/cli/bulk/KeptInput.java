package dev.kvorum.kvnode.cli.bulk;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.kvorum.kvnode.cli.format.InputFile;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.FileFailures;
import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Standard input or a pipe, kept in a file so that it can be checked first. Only this user may read
 * the file, and it loses its name at once, so nothing stays behind even after {@code kill -9}.
 */
final class KeptInput implements InputFile.Opening, Closeable {

  private final FileChannel file;

  private KeptInput(FileChannel file) {
    this.file = file;
  }

  /** Reads the stream to its end. */
  static KeptInput of(InputStream stream, Map<String, String> environment) throws IOException {
    String variable = environment.getOrDefault("TMPDIR", "");
    Path folder = Path.of(variable.isEmpty() ? System.getProperty("java.io.tmpdir") : variable);
    KeptInput kept;
    try {
      Path name = Files.createTempFile(folder, "kv-import-", "");
      kept = new KeptInput(FileChannel.open(name, READ, WRITE, DELETE_ON_CLOSE));
    } catch (IOException failed) {
      throw cannotKeep(folder, failed);
    }
    try {
      stream.transferTo(Channels.newOutputStream(kept.file));
      return kept;
    } catch (IOException failed) {
      kept.close();
      throw cannotKeep(folder, failed);
    }
  }

  private static CommandFailedException cannotKeep(Path folder, IOException failed) {
    return CommandFailedException.usage(
        "cannot keep the input in %s to check it: %s"
            .formatted(folder, FileFailures.reason(failed)),
        "Set TMPDIR to a folder with room, or add --stream to write the lines as they come.");
  }

  /** Only the stream that was opened last may be read. */
  @Override
  public InputStream open() throws IOException {
    return new FilterInputStream(Channels.newInputStream(file.position(0))) {
      @Override
      public void close() {} // the file is read again
    };
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
