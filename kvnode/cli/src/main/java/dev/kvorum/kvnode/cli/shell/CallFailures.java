package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.client.KvorumException;
import dev.kvorum.client.OutcomeUnknownException;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.http.Failure;
import java.util.Objects;
import java.util.Optional;

/** Chooses the exit code and the message for a failed call of the Java client. */
public final class CallFailures {

  private CallFailures() {}

  /** How the last attempt has ended; empty if there was none. */
  public static Optional<Failure> last(KvorumException failed) {
    return cause(failed).failure();
  }

  /** Why it has failed, without the name of the call. */
  public static String reason(KvorumException failed) {
    return cause(failed).getMessage();
  }

  private static CallFailedException cause(KvorumException failed) {
    return (CallFailedException) Objects.requireNonNull(failed.getCause());
  }

  /** For a call that has changed nothing. */
  public static CommandFailedException notDone(KvorumException failed) {
    return notDone(cause(failed));
  }

  /** As {@link #notDone(KvorumException)}, for a request that a verb has sent itself. */
  public static CommandFailedException notDone(CallFailedException failed) {
    return switch (failed.failure().orElse(null)) {
      case Failure.Unreachable nobody -> EndpointOptions.unreachable(nobody.cause());
      case Failure.Answered answered -> RequestFailures.of(answered.detail());
      case Failure.Lost lost ->
          new CommandFailedException(
              ExitCode.FAILED,
              lost.reason(),
              "Reading changes nothing: try again, or another --endpoints.");
      case null ->
          new CommandFailedException(ExitCode.FAILED, failed.getMessage(), "Nothing was done.");
    };
  }

  /**
   * @param ifUnknown the advice if the write may have been applied
   */
  public static CommandFailedException ofWrite(KvorumException failed, String ifUnknown) {
    return failed instanceof OutcomeUnknownException
        ? unknown(cause(failed), ifUnknown)
        : notDone(failed);
  }

  /** As {@link #ofWrite(KvorumException, String)}, for a request that a verb has sent itself. */
  public static CommandFailedException ofWrite(CallFailedException failed, String ifUnknown) {
    return failed.isOutcomeUnknown() ? unknown(failed, ifUnknown) : notDone(failed);
  }

  private static CommandFailedException unknown(CallFailedException failed, String ifUnknown) {
    if (!(failed.failure().orElse(null) instanceof Failure.Answered answered)) {
      String what = failed.getMessage() + "; it is not known whether the write was applied";
      return new CommandFailedException(ExitCode.UNKNOWN, what, ifUnknown);
    }
    // The advice of a node's 504 names headers, and that of a refusal says that nothing was done.
    boolean isRefusal = answered.detail().isFromNode() && !answered.isOutcomeUnknown();
    return isRefusal || answered.detail().is("outcome-unknown")
        ? new CommandFailedException(ExitCode.UNKNOWN, answered.reason(), ifUnknown)
        : RequestFailures.unknown(answered.detail(), ifUnknown);
  }
}
