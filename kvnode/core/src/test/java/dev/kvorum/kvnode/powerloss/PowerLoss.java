package dev.kvorum.kvnode.powerloss;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Simulates a power failure. Of unsynced changes, a disk may have written any sector of 512 bytes
 * but not its neighbour, the length of a file without its content, and the changes of each
 * directory up to any one of them.
 */
public final class PowerLoss {

  /** How much of the unsynced changes is lost. */
  public enum Extent {
    /** All unsynced changes. */
    EVERYTHING,
    /** A random part: all changes of one file, some sectors of another, nothing of a third. */
    SOMETHING
  }

  /**
   * @param sectors number of lost sectors of 512 bytes
   * @param names number of lost changes of directories
   */
  public record Losses(int sectors, int names) {}

  private final Path folder;
  private final Path journal;
  private final Extent extent;
  private final SplittableRandom random;

  PowerLoss(Path folder, Path journal, Extent extent, SplittableRandom random) {
    this.folder = folder;
    this.journal = journal;
    this.extent = extent;
    this.random = random;
  }

  /**
   * @param known inodes of the files that existed when the watch began
   */
  Losses happen(Set<Long> known) throws IOException {
    Path file = journal.resolve("journal");
    if (!Files.exists(file)) {
      return new Losses(0, 0);
    }
    Journal read = Journal.read(file);
    List<NameChange> lost = lost(read.names());
    refuseStrangers(read, known);
    Set<Path> again = new HashSet<>();
    for (NameChange change : lost.reversed()) {
      if (isStillIn(change, again)) {
        change.undo(journal.resolve("graves"));
        if (change instanceof NameChange.RemoveDirectory removed) {
          again.add(removed.path());
        }
      }
    }
    int sectors = 0;
    for (Map.Entry<Long, Path> each : WatchedFolder.inodes(folder).entrySet()) {
      UnsyncedContent content = read.contents().get(each.getKey());
      if (content != null) {
        sectors += content.undo(each.getValue(), fate());
      }
    }
    return new Losses(sectors, lost.size());
  }

  /**
   * Whether the directory of a change still exists. If its removal was synced, the changes in it
   * are gone too, although they were never synced.
   *
   * @param again directories whose removal is undone
   */
  private static boolean isStillIn(NameChange change, Set<Path> again) throws IOException {
    Path directory = change.path().getParent();
    return again.contains(directory)
        || (Files.isDirectory(directory) && WatchedFolder.inode(directory) == change.directory());
  }

  /**
   * Fails if a file was created by a call that the library doesn't record, because its changes
   * could not be undone.
   */
  private void refuseStrangers(Journal read, Set<Long> known) throws IOException {
    for (Map.Entry<Long, Path> each : WatchedFolder.inodes(folder).entrySet()) {
      boolean pending =
          read.names().stream()
              .anyMatch(
                  change ->
                      change instanceof NameChange.Create create
                          && create.path().equals(each.getValue()));
      assertTrue(
          pending || known.contains(each.getKey()) || read.created().contains(each.getKey()),
          () -> each.getValue() + " was made by a call that powerloss.c doesn't see");
    }
  }

  /** Chooses the lost changes: for each directory, all from a certain one on. */
  private List<NameChange> lost(List<NameChange> changes) {
    Map<Long, Integer> left = new HashMap<>();
    changes.forEach(change -> left.merge(change.directory(), 1, Integer::sum));
    if (extent == Extent.SOMETHING) {
      left.replaceAll((_, count) -> random.nextInt(count + 1));
    }
    var lost = new ArrayList<NameChange>();
    for (NameChange change : changes.reversed()) {
      if (left.merge(change.directory(), -1, Integer::sum) >= 0) {
        lost.addFirst(change);
      }
    }
    return lost;
  }

  private BooleanSupplier fate() {
    if (extent == Extent.EVERYTHING) {
      return () -> true;
    }
    return switch (random.nextInt(3)) {
      case 0 -> () -> true;
      case 1 -> () -> false;
      default -> random::nextBoolean;
    };
  }
}
