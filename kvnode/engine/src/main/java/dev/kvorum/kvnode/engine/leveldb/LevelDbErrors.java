package dev.kvorum.kvnode.engine.leveldb;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineException.Reason;
import dev.kvorum.kvnode.engine.disk.FileErrors;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.FileSystemException;

/** Translates errors of LevelDB into {@link EngineException}s. */
final class LevelDbErrors {

  private LevelDbErrors() {}

  /**
   * LevelDB has no exception of its own for damage: a wrong checksum or a missing file is an {@code
   * IllegalStateException} or {@code IllegalArgumentException} of some check. Errors of the file
   * system are {@link IOException}s.
   *
   * @param deed the failed action with its replica and path, as the begin of the message
   */
  static EngineException of(String deed, Exception e) {
    if (FileErrors.isNoSpace(e) || isOfFileSystem(e)) {
      return FileErrors.of(deed, e);
    }
    return new EngineException(Reason.DAMAGED, deed + ": " + FileErrors.firstCause(e), e);
  }

  private static boolean isOfFileSystem(Throwable failure) {
    return FileErrors.causes(failure)
            .anyMatch(
                cause ->
                    cause instanceof FileSystemException
                        || cause instanceof ClosedByInterruptException)
        || isOfReading(FileErrors.firstCause(failure));
  }

  /**
   * Recognizes read errors by their text, because the library reads files itself and passes on the
   * system's message.
   */
  private static boolean isOfReading(Throwable first) {
    return first instanceof IOException
        && first.getMessage() != null
        && first.getMessage().contains("Input/output error");
  }
}
