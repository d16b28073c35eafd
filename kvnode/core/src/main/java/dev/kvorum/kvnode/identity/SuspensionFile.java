package dev.kvorum.kvnode.identity;

import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.DiskFile;
import dev.kvorum.kvnode.peer.SuspensionStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.OptionalLong;

/**
 * Stores a suspension as an empty file, whose name has the boot in which another node refused this
 * one. Earlier releases added a file for a later boot. Throws {@link UncheckedIOException} if the
 * disk fails.
 */
record SuspensionFile(Disk disk) implements SuspensionStore {

  private static final String PREFIX = "suspended-";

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
