package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.RequestFailures;

/** Turns the failure of a write into a {@link CommandFailedException}. */
final class WriteFailure {

  private WriteFailure() {}

  static CommandFailedException ofWrite(Failure failure, WriteOptions writeOptions) {
    return switch (failure) {
      case Failure.Unreachable nobody -> EndpointOptions.unreachable(nobody.cause());
      case Failure.Answered answered -> ofAnswer(answered, writeOptions);
      case Failure.Lost lost ->
          new CommandFailedException(
              ExitCode.UNKNOWN,
              lost.reason() + "; it is not known whether the write was applied",
              adviceIfUnknown(writeOptions));
    };
  }

  private static CommandFailedException ofAnswer(
      Failure.Answered answered, WriteOptions writeOptions) {
    ProblemDetail problem = answered.detail();
    if (problem.is("outcome-unknown")) { // the node's advice names headers, not options
      return new CommandFailedException(
          ExitCode.UNKNOWN, problem.summary(), adviceIfUnknown(writeOptions));
    }
    return problem.isFailedCondition()
        ? conditionFailed(answered)
        : RequestFailures.ofWrite(problem, adviceIfUnknown(writeOptions));
  }

  private static String adviceIfUnknown(WriteOptions writeOptions) {
    return "It may have been applied, may still be applied later, or never will be.\n"
        + (writeOptions.repeatable()
            ? "Repeat the same command: with its --idempotency-key it is applied once."
            : "Read the key to see. With --idempotency-key NAME a write can be repeated safely.");
  }

  private static CommandFailedException conditionFailed(Failure.Answered answered) {
    return answered
        .version()
        .map(
            tag ->
                new CommandFailedException(
                    ExitCode.NOT_FOUND, "the key exists with etag " + tag, "Nothing was changed."))
        .orElseGet(
            () ->
                new CommandFailedException(
                    ExitCode.NOT_FOUND, "there is no such key", "Nothing was changed."));
  }
}
