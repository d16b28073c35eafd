package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.system.ProcessLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StartFailuresTest {

  private static final Path DATA = Path.of("/data");

  @Test
  void aFailureOfAFileSaysWhatCouldNotBeDoneAndWhy() {
    Map<IOException, String> cases =
        Map.of(
            new AccessDeniedException("/a", "/b", null), "move or link /a to /b: Permission denied",
            new NoSuchFileException("/a"), "use /a: No such file or directory",
            new FileAlreadyExistsException("/a"), "use /a: File exists",
            new NotDirectoryException("/a"), "use /a: Not a directory",
            new DirectoryNotEmptyException("/a"), "use /a: Directory not empty",
            new FileSystemException("/a", null, "Read-only file system"),
                "use /a: Read-only file system",
            new IOException("Input/output error"),
                "start with the data directory /data: Input/output error");

    cases.forEach(
        (failure, words) -> {
          String line = "the node can't " + words;
          assertEquals(line, StartFailures.describe(failure, DATA));
          assertEquals(line, StartFailures.describe(new UncheckedIOException(failure), DATA));
          assertEquals(
              "no id: " + line,
              StartFailures.describe(new UncheckedIOException("no id", failure), DATA));
        });
  }

  @Test
  void aShortageIsNamedWhateverHasWrappedIt() {
    Map<Throwable, String> cases =
        Map.of(
            new FileSystemException("/a", null, "Too many open files"), ProcessLimits.MORE_FILES,
            new OutOfMemoryError("unable to create native thread"), ProcessLimits.MORE_THREADS);

    cases.forEach(
        (shortage, advice) -> {
          String line =
              StartFailures.describe(new IllegalStateException("no space?", shortage), DATA);
          assertTrue(line.endsWith(advice), line);
        });
  }
}
