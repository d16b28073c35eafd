package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** A real file system in an image file, whose power a test can cut. It needs root and xfsprogs. */
final class LoopDisk implements AutoCloseable {

  /** The options leave as much as possible to the syncs of the program. */
  enum FileSystem {
    EXT4("mkfs.ext4", "loop,data=writeback,noauto_da_alloc,commit=600"),
    XFS("mkfs.xfs", "loop");

    private final String formatter;
    private final String options;

    FileSystem(String formatter, String options) {
      this.formatter = formatter;
      this.options = options;
    }
  }

  private static final long IMAGE_BYTES = 1L << 30;
  private static final int PAGE_BYTES = 4096;

  private final Path folder;
  private final Path image;
  private final FileSystem fileSystem;

  /** Creates the folder, and mounts an empty file system on it. */
  LoopDisk(Path folder, FileSystem fileSystem) throws IOException {
    assumeTrue(
        System.getProperty("user.name").equals("root")
            && Files.exists(Path.of("/dev/loop-control")),
        "real file systems are tried only by root, on Linux with loop devices");
    this.folder = Files.createDirectory(folder);
    this.fileSystem = fileSystem;
    image = folder.resolveSibling(folder.getFileName() + ".img");
    try (var file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(IMAGE_BYTES);
    }
    run(fileSystem.formatter, "-q", image.toString());
    mount();
  }

  Path folder() {
    return folder;
  }

  /** Makes all that was written so far durable. */
  void sync() {
    run("sync", "--file-system", folder.toString());
  }

  /**
   * Does what the kernel may do at any time: it writes some of the changed pages, and commits its
   * journal. A cut then leaves torn files. Nothing else may change the files meanwhile.
   */
  void writeSomePages(SplittableRandom random) throws IOException {
    var commands = new StringBuilder();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        commands.append("open -r ").append(folder.relativize(file)).append('\n');
        for (long at = 0, size = Files.size(file); at < size; ) {
          int bytes = PAGE_BYTES * random.nextInt(1, 16);
          if (random.nextBoolean()) {
            commands.append("sync_range -w %d %d\n".formatted(at, bytes));
          }
          at += bytes;
        }
        commands.append("sync_range -a 0 0\nclose\n"); // waits for these writes
      }
    }
    Path script = Files.writeString(image.resolveSibling("xfs_io.txt"), commands);
    run(new ProcessBuilder("xfs_io").directory(folder.toFile()).redirectInput(script.toFile()));
    try (var file =
        FileChannel.open(Files.createTempFile(folder, "commit", ""), StandardOpenOption.WRITE)) {
      file.force(true);
    }
  }

  /** From now on nothing reaches the image, not even the journal. */
  void cutPower() throws IOException {
    assertNotEquals(
        Files.getAttribute(image, "unix:dev"),
        Files.getAttribute(folder, "unix:dev"),
        "the image is not mounted, and no other file system may be shut down");
    run("xfs_io", "-x", "-c", "shutdown", folder.toString());
  }

  /** Mounts the image again, as after a boot. No process may have its files open. */
  void restorePower() {
    unmount();
    mount();
  }

  @Override
  public void close() {
    unmount();
  }

  private void mount() {
    run("mount", "-o", fileSystem.options, image.toString(), folder.toString());
  }

  private void unmount() {
    run("umount", folder.toString());
  }

  static void run(String... command) {
    run(new ProcessBuilder(command));
  }

  private static void run(ProcessBuilder command) {
    try {
      Process process = command.redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(0, process.onExit().join().exitValue(), command.command() + ": " + output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
