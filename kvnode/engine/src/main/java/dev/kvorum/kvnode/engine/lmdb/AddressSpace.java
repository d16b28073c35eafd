package dev.kvorum.kvnode.engine.lmdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The virtual addresses of this process: 128 TiB on most machines, and 512 GiB with some arm64
 * kernels.
 */
final class AddressSpace {
  private static final Path STAT = Path.of("/proc/self/stat");

  /**
   * The fields {@code vsize} and {@code startstack}, counted from the one after the program's name.
   */
  private static final int USED_FIELD = 20;

  private static final int STACK_FIELD = 25;

  private AddressSpace() {}

  /**
   * Whether half of all addresses stay free after a map of this size. False where that is unknown.
   */
  static boolean canSpare(long bytes) throws IOException {
    return Files.isReadable(STAT) && canSpare(bytes, Files.readString(STAT, ISO_8859_1));
  }

  /** The first thread's stack lies at the end of the addresses. */
  static boolean canSpare(long bytes, String stat) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    return Long.parseLong(fields[USED_FIELD]) + bytes <= Long.parseLong(fields[STACK_FIELD]) / 2;
  }
}
