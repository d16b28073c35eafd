package dev.kvorum.client.call;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A credential that is loaded again when its files have changed, so that a program survives a
 * rotation. While the files are missing or half written, the last credential stays in use.
 * Thread-safe.
 */
final class ReloadingCredential<T> implements Supplier<T> {
  private static final int COMPARED_BYTES_MAX = 1 << 20;

  private final List<Path> files;
  private final Supplier<T> loader;
  private final long intervalNanos;
  private final Consumer<String> warnings;
  private final ReentrantLock reloading = new ReentrantLock();
  private List<Optional<String>> contents;
  private volatile long readAtNanos = System.nanoTime();
  private volatile T credential;

  private ReloadingCredential(
      List<Path> files, Supplier<T> loader, Duration interval, Consumer<String> warnings) {
    this.files = files;
    this.loader = loader;
    this.intervalNanos = interval.toNanos();
    this.warnings = warnings;
    contents = readFiles();
    credential = loader.get();
  }

  /**
   * Loads the credential for the first time, and for the only time if one of the files is a pipe.
   *
   * @param loader throws {@link CredentialException} if the files are unusable
   * @param interval after which a use of the credential reads the files again
   */
  static <T> Supplier<T> load(
      List<Path> files, Supplier<T> loader, Duration interval, Consumer<String> warnings) {
    for (Path file : files) {
      // On macOS, /dev/stdin and /dev/fd/N can be read only once, even if they are regular files.
      if (!Files.isRegularFile(file)
          || file.startsWith("/dev/fd")
          || file.startsWith("/dev/stdin")) {
        T fixed = loader.get();
        return () -> fixed;
      }
    }
    return new ReloadingCredential<>(files, loader, interval, warnings);
  }

  @Override
  public T get() {
    if (System.nanoTime() - readAtNanos >= intervalNanos) {
      reload();
    }
    return credential;
  }

  /** Reads the files now, as when a node has rejected the credential. */
  void reload() {
    reloading.lock();
    try {
      readAtNanos = System.nanoTime();
      List<Optional<String>> now = readFiles();
      if (!now.equals(contents)) {
        contents = now;
        credential = loader.get();
      }
    } catch (CredentialException unusable) {
      warnings.accept(unusable.summary() + "; the previous content stays in use");
    } finally {
      reloading.unlock();
    }
  }

  /** Sizes and dates would miss a change: all tokens have one length, and dates may be coarse. */
  private List<Optional<String>> readFiles() {
    List<Optional<String>> texts = new ArrayList<>();
    for (Path file : files) {
      try (InputStream in = Files.newInputStream(file)) {
        byte[] bytes = in.readNBytes(COMPARED_BYTES_MAX);
        texts.add(Optional.of(new String(bytes, StandardCharsets.ISO_8859_1)));
      } catch (IOException unreadable) {
        texts.add(Optional.empty()); // the loader reports why
      }
    }
    return texts;
  }
}
