package dev.kvorum.kvnode.cli.format;

import java.io.IOException;

/** A file, or its rest, can't be understood; the message is for the user. */
public final class UnreadableFileException extends IOException {

  private static final long serialVersionUID = 1;

  private final long line;
  private final String advice;

  /**
   * @param line from 1
   * @param what is wrong, one sentence without its period
   * @param advice what would be allowed
   */
  public UnreadableFileException(long line, String what, String advice) {
    super("line " + line + ": " + what);
    this.line = line;
    this.advice = advice;
  }

  UnreadableFileException(UnreadableFileException cause, String moreAdvice) {
    super(cause.getMessage(), cause);
    this.line = cause.line;
    this.advice = cause.advice + " " + moreAdvice;
  }

  public long line() {
    return line;
  }

  public String advice() {
    return advice;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
