package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.kvnode.cli.admin.AdminClient;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.RequestFailures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Optional;

/** Puts the failures of {@code kv backup} into words. */
public final class BackupFailures {

  private BackupFailures() {}

  static CommandFailedException failed(String what, String advice) {
    return new CommandFailedException(ExitCode.FAILED, what, advice);
  }

  /** For a request whose outcome changes nothing about that of the command. */
  public static CommandFailedException of(CallFailedException failed) {
    Optional<ProblemDetail> problem = failed.problem();
    if (problem.isPresent()) {
      return failed.is("keyspace-not-found")
          ? RequestFailures.of(problem.get(), ExitCode.NOT_FOUND)
          : RequestFailures.of(problem.get());
    }
    return AdminClient.nobodyAnswers("no node answers (" + describe(failed) + ")");
  }

  static String describe(CallFailedException failed) {
    return failed.failure().map(BackupFailures::describe).orElseGet(failed::getMessage);
  }

  static String describe(Failure failure) {
    return switch (failure) {
      case Failure.Unreachable nobody -> nobody.cause().getMessage();
      case Failure.Answered answered when answered.detail().isFromNode() ->
          answered.detail().detail();
      case Failure.Answered _, Failure.Lost _ -> failure.reason();
    };
  }

  /**
   * The JDK's exceptions for files have the path as their message, and the cause as their class.
   */
  static String describe(Exception e) {
    return switch (e) {
      case UncheckedIOException _ when e.getCause() instanceof IOException cause -> describe(cause);
      case NoSuchFileException _ -> e.getMessage() + " doesn't exist";
      case AccessDeniedException _ -> e.getMessage() + ": permission denied";
      case FileAlreadyExistsException _, NotDirectoryException _ ->
          e.getMessage() + " is no folder";
      default -> String.valueOf(e.getMessage());
    };
  }
}
