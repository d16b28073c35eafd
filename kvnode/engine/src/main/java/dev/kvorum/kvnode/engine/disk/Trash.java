package dev.kvorum.kvnode.engine.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Deletes large directories on a thread of its own, one at a time. Each first gets a name that no
 * store ever uses, so its store may go on, close or open again meanwhile. Thread-safe.
 */
public final class Trash {

  private static final System.Logger LOG = System.getLogger(Trash.class.getName());

  private static final String SUFFIX = ".trash";

  public static final Executor DELETIONS =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("kvorum-delete").daemon().factory());

  private Trash() {}

  /** The directory's name is free when this returns. */
  public static void take(Path directory) throws IOException {
    Path aside = directory.resolveSibling(UUID.randomUUID() + SUFFIX);
    Files.move(directory, aside, StandardCopyOption.ATOMIC_MOVE);
    DELETIONS.execute(() -> delete(aside));
  }

  /** Deletes an entry of a store's directory if an earlier process has taken it. */
  public static void resume(Path entry) {
    if (String.valueOf(entry.getFileName()).matches(EngineFileNames.TRASH)) {
      DELETIONS.execute(() -> delete(entry));
    }
  }

  static void delete(Path directory) {
    try {
      EngineFileNames.REPLICA.delete(directory);
    } catch (IOException | UncheckedIOException e) {
      LOG.log(
          System.Logger.Level.WARNING, directory + " can't be deleted before the next start: " + e);
    }
  }
}
