package dev.kvorum.kvnode.engine.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Operations on directories whose results survive a power cut. */
public final class Directories {

  /**
   * The mode of a new directory, before the umask. The group is left to the umask, because the pods
   * that use one volume on Kubernetes may share only their group.
   */
  public static final FileAttribute<?> CLOSED_TO_OTHERS =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxrwx---"));

  private static final Path MOUNTS = Path.of("/proc/self/mountinfo");

  private Directories() {}

  /** Creates the directory durably if it is missing. Its parent must exist. */
  public static void make(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectory(directory, CLOSED_TO_OTHERS);
    }
    force(Objects.requireNonNull(directory.toAbsolutePath().getParent()));
  }

  /** Creates the directory and its parents durably, as far as they are missing. */
  public static void makeAll(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      makeAll(Objects.requireNonNull(directory.toAbsolutePath().getParent()));
      make(directory);
    }
  }

  /** Whether no rename may carry files out of this directory. False if it can't be examined. */
  public static boolean isLinkOrMountPoint(Path directory) {
    if (Files.isSymbolicLink(directory)) {
      return true;
    }
    try {
      return !Files.getAttribute(directory, "unix:dev")
              .equals(Files.getAttribute(directory.resolve(".."), "unix:dev"))
          || isListedAsMount(directory.toRealPath());
    } catch (IOException _) {
      return false;
    }
  }

  /** A bind mount has the device of its parent, so only Linux's table of mounts shows it. */
  private static boolean isListedAsMount(Path directory) throws IOException {
    String escaped =
        directory
            .toString()
            .replace("\\", "\\134")
            .replace(" ", "\\040")
            .replace("\t", "\\011")
            .replace("\n", "\\012");
    return new String(Files.readAllBytes(MOUNTS), StandardCharsets.UTF_8)
        .lines()
        .anyMatch(mount -> mount.split(" ", 6)[4].equals(escaped));
  }

  /** Makes added, renamed and deleted names in the directory durable. */
  public static void force(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory)) {
      channel.force(true);
    }
  }

  /** Deletes the directory with its content, if it exists. */
  public static void delete(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> found = Files.walk(directory)) {
      List<Path> deepestFirst = found.sorted(Comparator.reverseOrder()).toList();
      for (Path path : deepestFirst) {
        Files.deleteIfExists(path);
      }
    }
  }
}
