package dev.kvorum.kvnode.identity;

import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.DiskFile;
import dev.kvorum.kvnode.peer.SuspensionStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.OptionalLong;

/**
 * Stores a suspension in the names of empty files: the boot in which another node refused this one,
 * and the last boot that started suspended. Throws {@link UncheckedIOException} if the disk fails.
 */
record SuspensionFile(Disk disk) implements SuspensionStore {

  private static final String PREFIX = "suspended-";

  /**
   * Carries a suspension over to this boot. It is dropped if the cluster knows of a later boot that
   * left no file, as 0.1.0 leaves none. Otherwise:
   *
   * <ol>
   *   <li>A node is suspended in its 5th start.
   *   <li>0.1.0 runs on its disk for a while, and shows other nodes the 6th to the 8th.
   *   <li>This build runs again, shows the 5th, and all refuse it as an old copy.
   * </ol>
   *
   * @param boot the current one
   * @param known the last boot that the cluster knows of, by this disk's map; if it is later than
   *     the current one, this disk is an old copy
   */
  void carryOver(long boot, long known) {
    long[] before = boots();
    if (before.length == 0) {
      return;
    }
    long last = before[before.length - 1];
    if (last < known && known < boot) {
      clear();
    } else {
      set(boot);
      Arrays.stream(before).skip(1).forEach(this::delete);
    }
  }

  @Override
  public OptionalLong boot() {
    return Arrays.stream(boots()).findFirst();
  }

  @Override
  public void set(long boot) {
    try {
      try (DiskFile file = disk.create(PREFIX + boot)) {
        file.force();
      }
      disk.forceDirectory("");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void clear() {
    try {
      Arrays.stream(boots()).forEach(this::delete);
      disk.forceDirectory("");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** In ascending order; the first is the boot of the refusal. */
  private long[] boots() {
    try {
      return disk.list("").stream()
          .filter(name -> name.matches(PREFIX + "\\d{1,18}"))
          .mapToLong(name -> Long.parseLong(name.substring(PREFIX.length())))
          .sorted()
          .toArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void delete(long boot) {
    try {
      disk.delete(PREFIX + boot);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
