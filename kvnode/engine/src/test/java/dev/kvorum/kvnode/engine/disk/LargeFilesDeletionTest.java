package dev.kvorum.kvnode.engine.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeFilesDeletionTest {

  private static final long BYTES = 3 * LargeFiles.STEP_BYTES;

  @TempDir private Path root;

  @Test
  void aDirectoryIsFreedInStepsButFilesWithAnotherNameStayWhole() throws IOException {
    Path directory = Files.createDirectory(root.resolve("table"));
    try (var own = sparse(directory.resolve("own"));
        var linked = sparse(directory.resolve("linked"));
        var outside = sparse(root.resolve("outside"))) {
      Files.createLink(root.resolve("copy"), directory.resolve("linked"));
      Files.createSymbolicLink(directory.resolve("pointer"), root.resolve("outside"));

      LargeFiles.deleteDirectory(directory);

      assertFalse(Files.exists(directory));
      assertTrue(own.length() <= LargeFiles.STEP_BYTES);
      assertEquals(BYTES, linked.length());
      assertEquals(BYTES, outside.length());
    }
  }

  private static RandomAccessFile sparse(Path path) throws IOException {
    var file = new RandomAccessFile(path.toFile(), "rw");
    file.setLength(BYTES);
    return file;
  }
}
