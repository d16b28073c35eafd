package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Puts the failures of {@code kv backup} into words. */
final class BackupFailures {

  private BackupFailures() {}

  static CommandFailedException failed(String what, String advice) {
    return new CommandFailedException(ExitCode.FAILED, what, advice);
  }

  /**
   * The JDK's exceptions for files have the path as their message, and the cause as their class.
   */
  static String describe(IOException e) {
    return switch (e) {
      case NoSuchFileException _ -> e.getMessage() + " doesn't exist";
      case AccessDeniedException _ -> e.getMessage() + ": permission denied";
      case FileAlreadyExistsException _, NotDirectoryException _ ->
          e.getMessage() + " is no folder";
      default -> String.valueOf(e.getMessage());
    };
  }
}
