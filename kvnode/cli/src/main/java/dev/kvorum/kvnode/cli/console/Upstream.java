package dev.kvorum.kvnode.cli.console;

import dev.kvorum.client.http.AnswerReader;
import dev.kvorum.client.http.ConnectFailedException;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.HttpConnection;
import dev.kvorum.client.http.NoResponseException;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The admin ports behind the proxy. Requests stay with one node until it fails. A read then goes on
 * to the next node; a change does so only if no connection was made. Thread-safe.
 *
 * <p>Connections are aborted: the close of TLS waits for a node that hangs, for another timeout.
 */
final class Upstream implements AutoCloseable {

  /** How long a node may hang while there are others: the page turns grey after 5 s. */
  private static final Duration FAILOVER = Duration.ofSeconds(3);

  private final List<Endpoint> nodes;
  private final Duration timeout;

  /** Counts through the nodes, and after each round through the addresses of their hosts. */
  private final AtomicInteger turn = new AtomicInteger();

  /** At most one for each request that was in flight at the same time. */
  private final Queue<HttpConnection> idle = new ConcurrentLinkedQueue<>();

  Upstream(List<Endpoint> nodes, Duration timeout) {
    this.nodes = nodes;
    this.timeout = timeout;
  }

  static boolean isRead(String method) {
    return method.equals("GET") || method.equals("HEAD");
  }

  /**
   * Gives the reader one response, whatever its status.
   *
   * @throws Endpoints.NoneReachable if nothing was sent
   * @throws NoResponseException if the request may have been carried out
   */
  <T> T send(Request request, AnswerReader<T> reader) throws IOException {
    Response response = exchange(request);
    HttpConnection connection = response.connection();
    boolean isKept = false;
    try {
      connection.limit(timeout);
      T value = reader.read(response);
      isKept = isRead(request.method()) && connection.reusableAfter(response);
      return value;
    } finally {
      if (isKept) {
        idle.add(connection);
      } else {
        connection.abort();
      }
    }
  }

  private Response exchange(Request request) throws IOException {
    List<ConnectFailedException> unreachable = new ArrayList<>();
    List<NoResponseException> lost = new ArrayList<>();
    List<Response> unfit = new ArrayList<>();
    try {
      int first = turn.get();
      for (int next = first; next < first + nodes.size(); next++) {
        boolean isLast = next == first + nodes.size() - 1;
        try {
          Response response = attempt(request, next, isLast ? timeout : min(timeout, FAILOVER));
          if (!isUnfit(request, response.status())) {
            return response;
          }
          unfit.add(response);
        } catch (ConnectFailedException nothingSent) {
          unreachable.add(nothingSent);
        } catch (NoResponseException unknown) {
          lost.add(unknown);
        }
        turn.compareAndSet(next, next + 1);
        if (!lost.isEmpty() && !isRead(request.method())) {
          break;
        }
      }
      if (!unfit.isEmpty()) {
        return unfit.removeLast();
      }
      throw lost.isEmpty() ? new Endpoints.NoneReachable(unreachable) : lost.getFirst();
    } finally {
      unfit.forEach(response -> response.connection().abort());
    }
  }

  private Response attempt(Request request, int at, Duration shortTimeout)
      throws ConnectFailedException, NoResponseException {
    Endpoint node = nodes.get(at % nodes.size());
    // A change gets a new connection: on a kept one that has just ended its outcome is unknown.
    HttpConnection connection = isRead(request.method()) ? idle.poll() : null;
    if (connection != null
        && !(connection.endpoint().equals(node) && connection.probe() && connection.isAlive())) {
      connection.abort();
      connection = null;
    }
    if (connection == null) {
      connection = HttpConnection.open(node, shortTimeout, at / nodes.size());
    }
    try {
      connection.limit(needsNoMajority(request) ? shortTimeout : timeout);
      return connection.exchange(request);
    } catch (NoResponseException lost) {
      connection.abort();
      throw lost;
    }
  }

  /** A node that has left the cluster answers 503. */
  private static boolean isUnfit(Request request, int status) {
    return needsNoMajority(request) && status == 503;
  }

  private static boolean needsNoMajority(Request request) {
    return isRead(request.method()) && !request.target().startsWith("/kv");
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  @Override
  public void close() {
    idle.forEach(HttpConnection::abort);
  }
}
