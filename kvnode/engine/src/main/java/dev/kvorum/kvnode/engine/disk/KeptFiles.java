package dev.kvorum.kvnode.engine.disk;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;

/**
 * Files that a library would delete when it opens. Usually a crash has left them unfinished, but
 * after damage they may be a last copy. Only the node can tell, by its log, so they stay until all
 * its replicas have their state.
 */
public final class KeptFiles {

  private static final String PREFIX = "kept-";
  private static final OwnFiles KEPT = OwnFiles.named(EngineFileNames.KEPT);

  private KeptFiles() {}

  /** Renames a file. Its library may give the old name to another one. */
  public static void move(Path store, Path file) throws IOException {
    Files.move(
        file,
        store.resolve(nameFor(store, file) + "." + UUID.randomUUID()),
        StandardCopyOption.ATOMIC_MOVE);
  }

  /** Gives a file a second name, unless an earlier attempt has. That needs no room on the disk. */
  public static void link(Path store, Path file) throws IOException {
    Path kept = store.resolve(nameFor(store, file));
    if (!Files.exists(kept)) {
      try {
        Files.createLink(kept, file);
      } catch (FileSystemException | UnsupportedOperationException e) {
        Files.copy(file, kept); // some file systems have no links
      }
      Directories.force(store);
    }
  }

  public static boolean existIn(Path store) throws IOException {
    return !KEPT.list(store).isEmpty();
  }

  /** The space of large ones becomes free afterwards. */
  public static void deleteAll(Path store) throws IOException {
    if (!Files.isDirectory(store)) {
      return;
    }
    long bytes = 0;
    for (Path file : KEPT.list(store)) {
      bytes += file.toFile().length();
      if (bytes > LargeFiles.STEP_BYTES) {
        Trash.DELETIONS.execute(() -> Trash.delete(file));
      } else {
        Files.deleteIfExists(file);
      }
    }
  }

  private static String nameFor(Path store, Path file) {
    return PREFIX + store.relativize(file).toString().replace('/', '-');
  }
}
