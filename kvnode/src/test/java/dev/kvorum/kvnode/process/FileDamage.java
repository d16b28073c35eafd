package dev.kvorum.kvnode.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Optional;

/** What disks, file systems and people do to a file. */
enum FileDamage {
  DELETED,
  EMPTIED,
  HALVED,
  ZEROED,
  FLIPPED,
  OLDER;

  private static final int BLOCK_BYTES = 4096;

  /** Whether it would change the file. */
  boolean fits(Path file, Optional<Path> older) {
    return this == OLDER ? older.isPresent() : this == DELETED || file.toFile().length() > 0;
  }

  void strike(Path file, Optional<Path> older) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int middle = middleOfContent(bytes);
    switch (this) {
      case DELETED -> Files.delete(file);
      case EMPTIED -> Files.write(file, new byte[0]);
      case HALVED -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
      case ZEROED -> {
        int block = middle - middle % BLOCK_BYTES;
        Arrays.fill(bytes, block, Math.min(bytes.length, block + BLOCK_BYTES), (byte) 0);
        Files.write(file, bytes);
      }
      case FLIPPED -> {
        bytes[middle] ^= 1;
        Files.write(file, bytes);
      }
      case OLDER -> Files.copy(older.orElseThrow(), file, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /** Some files are allocated ahead. */
  private static int middleOfContent(byte[] bytes) {
    int end = bytes.length;
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    return end / 2;
  }
}
