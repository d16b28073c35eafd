package dev.kvorum.client.lock;

import dev.kvorum.client.http.RequestFailedException;
import java.io.IOException;

/** The lock was not taken, renewed or released in time, as far as is known. */
public final class LockRequestException extends IOException {

  private static final long serialVersionUID = 1;

  private final Kind kind;

  /** Why the request has no result. */
  public enum Kind {
    /** Another holds the lock. */
    HELD,
    /** No node has carried it out. */
    NOT_DONE,
    /** A node may have carried it out. */
    UNKNOWN
  }

  LockRequestException(Kind kind, String why) {
    super(why);
    this.kind = kind;
  }

  LockRequestException(RequestFailedException failed) {
    super(failed.getMessage(), failed);
    this.kind = failed.isOutcomeUnknown() ? Kind.UNKNOWN : Kind.NOT_DONE;
  }

  public Kind kind() {
    return kind;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
