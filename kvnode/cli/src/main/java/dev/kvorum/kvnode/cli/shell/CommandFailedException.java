package dev.kvorum.kvnode.cli.shell;

/** A command has failed; the message is for the user. */
public final class CommandFailedException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final ExitCode exitCode;
  private final String advice;

  /**
   * @param what went wrong, one sentence without its period
   * @param advice what to do now; may be empty
   */
  public CommandFailedException(ExitCode exitCode, String what, String advice) {
    super(what);
    this.exitCode = exitCode;
    this.advice = advice;
  }

  public static CommandFailedException usage(String what, String advice) {
    return new CommandFailedException(ExitCode.USAGE, what, advice);
  }

  public ExitCode exitCode() {
    return exitCode;
  }

  public String advice() {
    return advice;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
