package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.http.BufferedResponse;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.RequestFailures;

/** Turns an unsuccessful response to a write into a {@link CommandFailedException}. */
final class WriteFailure {

  private WriteFailure() {}

  static CommandFailedException ofWrite(
      BufferedResponse bufferedResponse, WriteOptions writeOptions) {
    ProblemDetail problem = bufferedResponse.problem().orElseThrow();
    if (problem.is("outcome-unknown")) { // the node's advice names headers, not options
      return new CommandFailedException(
          ExitCode.UNKNOWN, problem.summary(), adviceIfUnknown(writeOptions));
    }
    return problem.isFailedCondition()
        ? conditionFailed(bufferedResponse)
        : RequestFailures.ofWrite(problem, adviceIfUnknown(writeOptions));
  }

  static String adviceIfUnknown(WriteOptions writeOptions) {
    return "It may have been applied, may still be applied later, or never will be.\n"
        + (writeOptions.repeatable()
            ? "Repeat the same command: with its --idempotency-key it is applied once."
            : "Read the key to see. With --idempotency-key NAME a write can be repeated safely.");
  }

  private static CommandFailedException conditionFailed(BufferedResponse bufferedResponse) {
    return bufferedResponse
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
