package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.engine.disk.Directories;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Moves a node's files into a subdirectory and keeps them there, so that a new node can use the
 * data directory. A note exists from before the first rename until after the last: after a crash in
 * between, the next start completes the move before anything else reads the disk.
 */
final class DataQuarantine {

  private static final System.Logger LOG = System.getLogger(DataQuarantine.class.getName());
  private static final String NOTE = "setting-aside";
  private static final String UNNAMED = "removed-unnamed-";

  /**
   * A file that tells the administrator what the subdirectory is. Releases before 0.7.0 leave a
   * subdirectory alone only if it has this file.
   */
  private static final String LABEL = "set-aside";

  private final Path folder;
  private final Disk disk;

  DataQuarantine(Path folder) {
    this.folder = folder;
    disk = new RealDisk(folder);
  }

  /**
   * Writes the note durably; moves nothing yet.
   *
   * @param name of the subdirectory, which must not exist
   */
  void begin(String name) throws IOException {
    new AtomicFile(disk, NOTE).replace(name);
  }

  /**
   * Moves the remaining files, if a quarantine was begun.
   *
   * @throws DataDirectoryException if one of them can't be moved
   */
  void finish() throws IOException {
    Optional<String> note = new AtomicFile(disk, NOTE).read();
    if (note.isEmpty()) {
      return;
    }
    String name = note.get().matches("[\\w-]+") ? note.get() : beginAgain();
    try {
      moveTo(name);
    } catch (IOException e) {
      throw new DataDirectoryException(
          "the data of the removed node can't be set aside in %s: %s%s. Correct that and start the node again; it then moves the rest"
              .formatted(
                  folder.resolve(name),
                  e.getMessage(),
                  e instanceof AccessDeniedException ? ": this user has no permission" : ""));
    }
    disk.delete(NOTE);
    disk.forceDirectory("");
  }

  /** Replaces a damaged note, whose text may be no path, or one outside the data directory. */
  private String beginAgain() throws IOException {
    int number = 1;
    while (disk.exists(UNNAMED + number)) {
      number++;
    }
    begin(UNNAMED + number);
    return UNNAMED + number;
  }

  private void moveTo(String name) throws IOException {
    AtomicFile.write(
        disk, name + "/" + LABEL, "what the node had here before it joined as a new one\n");
    Directories.force(folder.resolve(name));
    for (Path other : DataFiles.SET_ASIDE.move(folder, folder.resolve(name))) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the removed node's files behind a link or a mount point are set aside in " + other);
    }
  }
}
