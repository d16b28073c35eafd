package dev.kvorum.kvnode.cli.lock;

import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;

/** No node has carried out a request in time, as far as is known. */
final class LockRequestException extends IOException {

  private static final long serialVersionUID = 1;

  private final ExitCode exitCode;

  /**
   * @param exitCode {@link ExitCode#UNKNOWN} if a node may have carried it out
   */
  LockRequestException(ExitCode exitCode, String why) {
    super(why);
    this.exitCode = exitCode;
  }

  ExitCode exitCode() {
    return exitCode;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
