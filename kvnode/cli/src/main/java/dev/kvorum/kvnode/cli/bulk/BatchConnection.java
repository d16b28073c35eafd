package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.HttpConnection;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.NoResponseException;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import dev.kvorum.client.http.WriteOutcome;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.RequestFailures;
import java.io.Closeable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One connection to a node for requests with many lines. After a failure the next request goes to
 * another node.
 */
final class BatchConnection implements Closeable {

  static final String MAY_BE_WRITTEN =
      "It is not known whether the lines that were sent last are written.";

  /** A node answers all lines in the time of a request; the answer gets this much longer. */
  private static final Duration ANSWER_TIME = Duration.ofSeconds(1);

  private static final int TOO_LARGE = 413;

  private final String target;
  private final Duration timeout;
  private final List<Endpoint> endpoints;
  private Optional<HttpConnection> connection = Optional.empty();

  /**
   * @param first which endpoint to begin with, so that connections are spread over them
   */
  BatchConnection(Endpoints endpoints, String keyspace, int first) {
    this.target =
        KeyTarget.ofKeyspace(keyspace) + "?timeout=" + endpoints.timeout().toMillis() + "ms";
    this.timeout = endpoints.timeout().plus(ANSWER_TIME);
    this.endpoints = new ArrayList<>(endpoints.all());
    Collections.rotate(this.endpoints, -first);
  }

  /** How long a node may carry out lines of a request, once it has all of it. */
  Duration requestTime() {
    return timeout;
  }

  /**
   * Sends the lines once.
   *
   * @throws CommandFailedException where the store refuses requests like this one for good
   */
  List<LineAnswer> send(byte[] body, int lines) {
    try {
      HttpConnection open = connection.isPresent() ? connection.get() : connect();
      Response response =
          open.exchange(
              new Request("POST", target, Map.of("Content-Type", "application/x-ndjson"), body));
      Optional<ProblemDetail> problem = response.problem();
      List<LineAnswer> answers =
          problem.isEmpty() ? BatchAnswers.read(response, lines) : refusal(problem.get(), lines);
      if (problem.isPresent() || !open.reusableAfter(response)) {
        leave();
      }
      return answers;
    } catch (Endpoints.NoneReachable nothingSent) {
      return BatchAnswers.all(
          lines, WriteOutcome.REFUSED, "no node can be reached (" + nothingSent.getMessage() + ")");
    } catch (NoResponseException lost) {
      leave();
      return BatchAnswers.all(lines, WriteOutcome.UNKNOWN, lost.getMessage());
    }
  }

  private HttpConnection connect() throws Endpoints.NoneReachable {
    HttpConnection open = new Endpoints(endpoints, timeout).connect();
    connection = Optional.of(open);
    return open;
  }

  private void leave() {
    close();
    Collections.rotate(endpoints, -1);
  }

  private static List<LineAnswer> refusal(ProblemDetail problem, int lines) {
    boolean single = lines == 1 && problem.status() == TOO_LARGE;
    if (!problem.isTransient() && !single) {
      throw RequestFailures.ofWrite(problem, MAY_BE_WRITTEN);
    }
    return BatchAnswers.all(lines, problem.outcome(), problem.summary());
  }

  @Override
  public void close() {
    connection.ifPresent(HttpConnection::close);
    connection = Optional.empty();
  }
}
