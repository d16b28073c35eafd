package dev.kvorum.kvnode.engine;

import java.util.regex.Pattern;

/** A failure of an engine; the message names the replica and the place and says what to do. */
public final class EngineException extends RuntimeException {

  /** The reason, for code that reacts to it; the message is for people. */
  public enum Reason {
    /** The disk is full. Nothing is lost; the message says how to make writes possible again. */
    DISK_FULL,
    /** The data on disk is corrupt: this replica has to be copied from the others again. */
    DAMAGED,
    /** The engine was closed before or during the call. */
    CLOSED,
    /** The engine's native code can't be loaded in this environment. */
    NATIVE_LIBRARY,
    /** Any other failure of the file system or of the engine's library. */
    FAILED;

    /** General advice for the end of a message; empty where there is none that always helps. */
    public String advice() {
      return switch (this) {
        case DISK_FULL -> "; free space or grow the volume, nothing is lost";
        case DAMAGED, CLOSED, NATIVE_LIBRARY, FAILED -> "";
      };
    }
  }

  /**
   * The texts of EIO, ENOENT, and EUCLEAN and EBADMSG, by which ext4 and XFS report their own
   * damage: neither the JDK nor the libraries pass on an error code.
   */
  private static final Pattern LOST_DATA =
      Pattern.compile(
          "Input/output error|No such file or directory|NoSuchFileException|Structure needs cleaning|Bad message");

  private final Reason reason;

  public EngineException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public EngineException(Reason reason, String message, Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  public boolean isDiskFull() {
    return reason == Reason.DISK_FULL;
  }

  /** Whether the disk has changed or lost the engine's files, or can't read them any more. */
  public boolean isDamage() {
    if (Shortages.isOfFiles(this) || Shortages.isOfThreads(this)) {
      return false; // A shortage says nothing about the data, whatever a library has made of it.
    }
    return reason == Reason.DAMAGED
        || (reason == Reason.FAILED && LOST_DATA.matcher(String.valueOf(getMessage())).find());
  }

  public void throwUnlessDamage() {
    if (!isDamage()) {
      throw this;
    }
  }

  /** For callers that wait for room and try again. */
  public void throwUnlessDiskFull() {
    if (!isDiskFull()) {
      throw this;
    }
  }

  /** The same failure, for another thread to throw. */
  public EngineException again() {
    return new EngineException(reason, String.valueOf(getMessage()), this);
  }
}
