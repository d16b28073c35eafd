package dev.kvorum.kvnode.process;

import dev.kvorum.kvnode.cli.shell.FileFailures;
import dev.kvorum.kvnode.engine.Shortages;
import dev.kvorum.kvnode.engine.disk.FileErrors;
import dev.kvorum.kvnode.system.ProcessLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Objects;

/** Says in one line why a node can't start. The JDK's messages often have nothing but a path. */
final class StartFailures {

  private StartFailures() {}

  /**
   * @param data the node's data directory
   */
  static String describe(Throwable failure, Path data) {
    // Other layers may have wrapped a shortage, with advice that doesn't fit it.
    if (FileErrors.causes(failure).anyMatch(OutOfMemoryError.class::isInstance)) {
      return "the node can't start a thread (%s): %s"
          .formatted(FileErrors.firstCause(failure).getMessage(), ProcessLimits.MORE_THREADS);
    }
    if (Shortages.isOfFiles(failure)) {
      return "the node can't start, as too many files are open: " + ProcessLimits.MORE_FILES;
    }
    return switch (failure) {
      case IOException file -> describeFile(file, data);
      case UncheckedIOException unchecked -> describeUnchecked(unchecked, data);
      default -> Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    };
  }

  /** Without a message of its own, the exception repeats the class and the text of its cause. */
  private static String describeUnchecked(UncheckedIOException failure, Path data) {
    IOException cause = Objects.requireNonNull(failure.getCause());
    String why = describeFile(cause, data);
    return cause.toString().equals(failure.getMessage()) ? why : failure.getMessage() + ": " + why;
  }

  private static String describeFile(IOException failure, Path data) {
    String deed = "start with the data directory " + data.toAbsolutePath();
    if (failure instanceof FileSystemException file && file.getFile() != null) {
      deed =
          file.getOtherFile() == null
              ? "use " + file.getFile()
              : "move or link %s to %s".formatted(file.getFile(), file.getOtherFile());
    }
    return "the node can't %s: %s".formatted(deed, FileFailures.reason(failure));
  }
}
