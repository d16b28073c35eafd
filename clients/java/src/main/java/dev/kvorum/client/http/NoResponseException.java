package dev.kvorum.client.http;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;

/** The request may have been sent, but no complete response came: its outcome is unknown. */
public final class NoResponseException extends IOException {

  private static final long serialVersionUID = 1;

  private final Kind kind;

  /** Why there is no complete response. */
  public enum Kind {
    LATE("no answer in time"),
    CLOSED("the connection was closed before the answer was complete"),
    BROKEN("the connection broke");

    private final String description;

    Kind(String words) {
      this.description = words;
    }

    public String description() {
      return description;
    }
  }

  public NoResponseException(Endpoint endpoint, IOException cause) {
    this(endpoint, kindOf(cause), cause);
  }

  private NoResponseException(Endpoint endpoint, Kind kind, IOException cause) {
    super(
        endpoint
            + ": "
            + kind.description()
            + (kind == Kind.BROKEN ? " (" + cause.getMessage() + ")" : ""),
        cause);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  private static Kind kindOf(IOException cause) {
    if (cause instanceof SocketTimeoutException) {
      return Kind.LATE;
    }
    return cause instanceof EOFException ? Kind.CLOSED : Kind.BROKEN;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
