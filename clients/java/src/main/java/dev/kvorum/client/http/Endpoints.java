package dev.kvorum.client.http;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Nodes that can answer the same request. The first that takes a connection gets the request. The
 * next is tried only if no connection could be made, since then nothing was sent.
 *
 * @param timeout for a connection, and for each wait for bytes
 */
public record Endpoints(List<Endpoint> all, Duration timeout) {
  /** No endpoint took a connection, so nothing was sent. */
  public static final class NoneReachable extends IOException {

    private static final long serialVersionUID = 1;

    private final transient List<ConnectFailedException> failures;

    public NoneReachable(List<ConnectFailedException> failures) {
      super(failures.stream().map(Throwable::getMessage).collect(Collectors.joining("; ")));
      this.failures = List.copyOf(failures);
    }

    /** The first failure at an endpoint where something listens, and TLS with it has failed. */
    public Optional<ConnectFailedException> ofTls() {
      return failures.stream().filter(ConnectFailedException::isOfTls).findFirst();
    }

    /** The first failure at an endpoint that has not accepted the connection in time. */
    public Optional<ConnectFailedException> late() {
      return failures.stream().filter(ConnectFailedException::isLate).findFirst();
    }

    /** Returns false if all endpoints were left out, as they have asked the call to wait. */
    public boolean wasAnyTried() {
      return !failures.isEmpty();
    }

    public String summary() {
      return "no node can be reached (" + getMessage() + ")";
    }

    /** For a command that has failed by it. */
    public String advice() {
      return ofTls().isPresent()
          ? "Nothing was sent."
          : "Nothing was sent. Is a cluster running? 'kv local' starts one here; --endpoints or"
              + " KVORUM_ENDPOINTS say where another one is.";
    }

    @Override
    public String getMessage() {
      return String.valueOf(super.getMessage());
    }
  }
}
