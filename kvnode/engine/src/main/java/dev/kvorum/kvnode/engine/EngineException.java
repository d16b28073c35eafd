package dev.kvorum.kvnode.engine;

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
        case DAMAGED -> "; drop this replica here and copy it from the others again";
        case CLOSED, NATIVE_LIBRARY, FAILED -> "";
      };
    }
  }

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

  /** For callers that wait for room and try again. */
  public void throwUnlessDiskFull() {
    if (!isDiskFull()) {
      throw this;
    }
  }
}
