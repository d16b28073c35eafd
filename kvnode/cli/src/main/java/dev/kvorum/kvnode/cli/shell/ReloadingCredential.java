package dev.kvorum.kvnode.cli.shell;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A credential that is loaded again when its files have changed, so that a long-running command
 * survives a rotation. While the files are missing or half written, the last credential stays in
 * use. Thread-safe.
 */
final class ReloadingCredential<T> implements Supplier<T> {

  private static final int COMPARED_BYTES_MAX = 1 << 20;

  private final List<Path> files;
  private final Supplier<T> loader;
  private final PrintStream err;
  private List<Optional<String>> contents;
  private T credential;

  private ReloadingCredential(List<Path> files, Supplier<T> loader, PrintStream err) {
    this.files = files;
    this.loader = loader;
    this.err = err;
    contents = readFiles();
    credential = loader.get();
  }

  /**
   * Loads the credential for the first time, and for the only time if one of the files is a pipe.
   *
   * @param loader throws {@link CommandFailedException} if the files are unusable
   */
  static <T> Supplier<T> load(List<Path> files, Supplier<T> loader, PrintStream err) {
    // On macOS, /dev/stdin and /dev/fd/N can be read only once, even if they are regular files.
    if (files.stream()
        .allMatch(
            file ->
                Files.isRegularFile(file)
                    && !file.startsWith("/dev/fd")
                    && !file.startsWith("/dev/stdin"))) {
      return new ReloadingCredential<>(files, loader, err);
    }
    T fixed = loader.get();
    return () -> fixed;
  }

  @Override
  public synchronized T get() {
    List<Optional<String>> now = readFiles();
    if (!now.equals(contents)) {
      contents = now;
      try {
        credential = loader.get();
      } catch (CommandFailedException unusable) {
        err.println("kv: " + unusable.getMessage() + "; the previous content stays in use");
      }
    }
    return credential;
  }

  /** Sizes and dates would miss a change: all tokens have one length, and dates may be coarse. */
  private List<Optional<String>> readFiles() {
    return files.stream().map(ReloadingCredential::read).toList();
  }

  private static Optional<String> read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return Optional.of(
          new String(in.readNBytes(COMPARED_BYTES_MAX), StandardCharsets.ISO_8859_1));
    } catch (IOException unreadable) {
      return Optional.empty(); // the loader reports why
    }
  }
}
