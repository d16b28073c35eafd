package dev.kvorum.kvnode.engine.leveldb;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.disk.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The size of a database's files, kept up to date as they change. The replica thread asks for it,
 * and a large database has thousands of files. Thread-safe.
 */
final class DirectorySize {

  private final Path directory;
  private final Map<String, Long> byName = new ConcurrentHashMap<>();
  private final AtomicLong bytes = new AtomicLong();

  DirectorySize(Path directory) {
    this.directory = directory;
    try (Stream<Path> files = Files.list(directory)) {
      files.forEach(file -> changed(file.getFileName().toString()));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Called after a file was written, renamed or deleted. */
  void changed(String name) {
    byName.compute(
        name,
        (_, before) -> {
          long now = sizeOf(name);
          bytes.addAndGet(now - (before == null ? 0 : before));
          return now == 0 ? null : now;
        });
  }

  /** Throws if the directory is gone: an idle database would not notice that. */
  long bytes() {
    try {
      var _ = Files.size(directory);
      return bytes.get();
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private long sizeOf(String name) {
    try {
      return Files.size(directory.resolve(name));
    } catch (NoSuchFileException _) {
      return 0;
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private EngineException failure(IOException cause) {
    return FileErrors.of("measuring LevelDB in " + directory, cause);
  }
}
