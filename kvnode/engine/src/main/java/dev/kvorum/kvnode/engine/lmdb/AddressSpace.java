package dev.kvorum.kvnode.engine.lmdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The virtual addresses of a process: 128 TiB on most machines, and 512 GiB with some arm64
 * kernels. Thread-safe.
 */
final class AddressSpace {
  static final AddressSpace OF_PROCESS = new AddressSpace(Path.of("/proc/self"));

  /** The field {@code vsize} of {@code stat}, counted from the one after the program's name. */
  private static final int USED_FIELD = 20;

  private final Path folder;

  /** 0 until it is needed. It is read only once, because a node may have thousands of maps. */
  private long sizeBytes;

  /**
   * @param folder that of the process in {@code /proc}
   */
  AddressSpace(Path folder) {
    this.folder = folder;
  }

  /**
   * Whether half of all addresses stay free after a map of this size. False where that is unknown.
   */
  boolean canSpare(long bytes) throws IOException {
    return Files.isReadable(folder.resolve("maps")) && usedBytes() + bytes <= sizeBytes() / 2;
  }

  private long usedBytes() throws IOException {
    String stat = Files.readString(folder.resolve("stat"), ISO_8859_1);
    return Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ")[USED_FIELD]);
  }

  /**
   * The stack and the libraries lie at the end of the addresses. {@code stat} has a field for the
   * stack too, but the sandbox gVisor leaves it 0.
   */
  private synchronized long sizeBytes() throws IOException {
    if (sizeBytes == 0) {
      // The kernel's page [vsyscall] lies beyond the end. As a long, its address is negative.
      sizeBytes =
          Files.readAllLines(folder.resolve("maps"), ISO_8859_1).stream()
              .mapToLong(line -> Long.parseUnsignedLong(line.substring(0, line.indexOf('-')), 16))
              .reduce(0, Math::max);
    }
    return sizeBytes;
  }
}
