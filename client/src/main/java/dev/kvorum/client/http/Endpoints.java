package dev.kvorum.client.http;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Nodes that can answer the same request. The first that takes a connection gets the request. The
 * next is tried only if no connection could be made, since then nothing was sent.
 */
public record Endpoints(List<Endpoint> all, Duration timeout) {

  /** The caller closes the connection. */
  public HttpConnection connect() throws NoneReachable {
    List<ConnectFailedException> failures = new ArrayList<>();
    for (Endpoint endpoint : all) {
      try {
        return HttpConnection.open(endpoint, timeout);
      } catch (ConnectFailedException nothingSent) {
        failures.add(nothingSent);
      }
    }
    throw new NoneReachable(failures);
  }

  /** The endpoints after this one. */
  public Endpoints after(Endpoint one) {
    return new Endpoints(all.subList(all.indexOf(one) + 1, all.size()), timeout);
  }

  /** No endpoint took a connection, so nothing was sent. */
  public static final class NoneReachable extends IOException {

    private static final long serialVersionUID = 1;

    private final boolean isOfTls;

    NoneReachable(List<ConnectFailedException> failures) {
      super(failures.stream().map(Throwable::getMessage).collect(Collectors.joining("; ")));
      isOfTls = failures.stream().anyMatch(ConnectFailedException::isOfTls);
    }

    /** For a command that has failed by it. */
    public String advice() {
      return isOfTls
          ? "Nothing was sent."
          : "Nothing was sent. Is a cluster running? 'kv local' starts one here; --endpoints or"
              + " KVORUM_ENDPOINTS say where another one is.";
    }
  }
}
