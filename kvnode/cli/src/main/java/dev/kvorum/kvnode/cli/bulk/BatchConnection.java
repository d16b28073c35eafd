package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.RequestFailedException;
import dev.kvorum.client.http.RetryLoop;
import dev.kvorum.client.http.RetryPolicies;
import dev.kvorum.client.http.WriteOutcome;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.RequestFailures;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Map;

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
  private final RetryLoop nodes;

  /**
   * @param first which endpoint to begin with, so that connections are spread over them
   */
  BatchConnection(Endpoints endpoints, String keyspace, int first) {
    this.target =
        KeyTarget.ofKeyspace(keyspace) + "?timeout=" + endpoints.timeout().toMillis() + "ms";
    this.timeout = endpoints.timeout().plus(ANSWER_TIME);
    this.nodes =
        new RetryLoop(
            new Endpoints(endpoints.all(), timeout, first % endpoints.all().size()),
            RetryLoop.Reuse.KEEP_OR_MOVE_ON);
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
    Request request =
        new Request("POST", target, Map.of("Content-Type", "application/x-ndjson"), body);
    try {
      return nodes.send(
          () -> request, RetryPolicies.once(), response -> BatchAnswers.read(response, lines));
    } catch (RequestFailedException failed) {
      return switch (failed.failure()) {
        case Failure.Unreachable nobody ->
            BatchAnswers.all(lines, WriteOutcome.REFUSED, nobody.reason());
        case Failure.Lost lost -> BatchAnswers.all(lines, WriteOutcome.UNKNOWN, lost.reason());
        case Failure.Answered answered -> refusal(answered.detail(), lines);
      };
    }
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
    nodes.close();
  }
}
