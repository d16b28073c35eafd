package dev.kvorum.kvnode.log;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Moves the content of a data directory into a subdirectory and keeps it there, so that a new node
 * can use the directory. A note exists from before the first rename until after the last: after a
 * crash in between, the next start completes the move before anything else reads the disk.
 */
final class DataQuarantine {

  private static final String NOTE = "setting-aside";
  private static final String UNNAMED = "removed-unnamed-";

  /**
   * A file that marks the subdirectories with quarantined data; directories without it belong to
   * the node.
   */
  private static final String LABEL = "set-aside";

  private DataQuarantine() {}

  /**
   * Writes the note durably; moves nothing yet.
   *
   * @param name of the subdirectory, which must not exist
   */
  static void begin(Disk disk, String name) throws IOException {
    new AtomicFile(disk, NOTE).replace(name);
  }

  /** Moves the remaining files, if a quarantine was begun. */
  static void finish(Disk disk, List<String> staying) throws IOException {
    Optional<String> note = new AtomicFile(disk, NOTE).read();
    if (note.isEmpty()) {
      return;
    }
    String name = note.get().matches("[\\w-]+") ? note.get() : beginAgain(disk);
    AtomicFile.write(
        disk, name + "/" + LABEL, "what the node had here before it joined as a new one\n");
    disk.forceDirectory(name);
    for (String entry : disk.list("")) {
      boolean stays = entry.equals(NOTE) || staying.contains(entry) || isAside(disk, entry);
      if (!stays) {
        disk.rename(entry, name + "/" + entry);
      }
    }
    disk.forceDirectory(name);
    disk.forceDirectory("");
    disk.delete(NOTE);
    disk.forceDirectory("");
  }

  /** Replaces a damaged note, whose text may be no path, or one outside the data directory. */
  private static String beginAgain(Disk disk) throws IOException {
    int number = 1;
    while (isAside(disk, UNNAMED + number)) {
      number++;
    }
    begin(disk, UNNAMED + number);
    return UNNAMED + number;
  }

  private static boolean isAside(Disk disk, String entry) throws IOException {
    return disk.exists(entry + "/" + LABEL);
  }
}
