package dev.kvorum.kvnode.engine.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Frees the space of large files in steps. Freeing gigabytes at once holds up every sync on the
 * file system, also those of the node's log.
 */
public final class LargeFiles {

  /** The space that one step frees. */
  public static final long STEP_BYTES = 32 << 20;

  private LargeFiles() {}

  /** Whether a file is large, and has no other name under which it must stay whole. */
  public static boolean needsSteps(Path file) throws IOException {
    return file.toFile().length() > STEP_BYTES
        && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
        && Files.getAttribute(file, "unix:nlink").equals(1);
  }

  /** Takes one step; returns false instead if the rest is small. */
  public static boolean shrink(FileChannel file) throws IOException {
    if (file.size() <= STEP_BYTES) {
      return false;
    }
    file.truncate(file.size() - STEP_BYTES);
    file.force(true); // otherwise the journal gathers the steps, and frees all at once
    return true;
  }

  /** Deletes a directory with its content, or a single file, if it exists. */
  public static void deleteDirectory(Path directory) throws IOException {
    long freedBytes = 0;
    for (Path file : filesOf(directory)) {
      if (needsSteps(file)) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
          while (shrink(channel)) {}
        }
      }
      freedBytes += file.toFile().length();
      Files.deleteIfExists(file);
      if (freedBytes >= STEP_BYTES) {
        freedBytes = 0;
        Directories.force(Objects.requireNonNull(file.getParent()));
      }
    }
    Directories.delete(directory);
  }

  private static List<Path> filesOf(Path directory) throws IOException {
    if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
      return Files.isRegularFile(directory) ? List.of(directory) : List.of();
    }
    try (Stream<Path> found = Files.walk(directory)) {
      return found.filter(Files::isRegularFile).toList();
    }
  }
}
