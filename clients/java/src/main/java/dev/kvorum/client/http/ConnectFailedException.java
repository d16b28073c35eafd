package dev.kvorum.client.http;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Objects;
import javax.net.ssl.SSLException;

/**
 * No connection could be made, so nothing was sent: another endpoint may be tried without repeating
 * anything.
 */
public final class ConnectFailedException extends IOException {

  private static final long serialVersionUID = 1;

  public ConnectFailedException(Endpoint endpoint, IOException cause) {
    super(endpoint + ": " + reason(cause), cause);
  }

  /** Whether something listens there, and TLS with it has failed. */
  public boolean isOfTls() {
    return getCause() instanceof SSLException;
  }

  /** Whether the time for the connection has run out. */
  public boolean isLate() {
    return getCause() instanceof SocketTimeoutException;
  }

  public String reason() {
    return reason((IOException) Objects.requireNonNull(getCause()));
  }

  private static String reason(IOException cause) {
    if (cause instanceof UnknownHostException) {
      return "no such host";
    }
    if (cause instanceof SocketTimeoutException) {
      return "no connection in time";
    }
    if (cause instanceof SSLException tls) {
      return TlsFailure.reason(tls);
    }
    return cause.getMessage() == null
        ? cause.getClass().getSimpleName()
        : lowerFirst(cause.getMessage());
  }

  private static String lowerFirst(String text) {
    return text.isEmpty() ? text : Character.toLowerCase(text.charAt(0)) + text.substring(1);
  }
}
