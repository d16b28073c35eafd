package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.PlainTransport;
import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.call.Writer;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Request;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One connection to a node for requests with many lines. After a failure the next request goes to
 * another node. Its requests have a writer, until one is refused.
 */
final class BatchConnection implements Closeable {

  static final String MAY_BE_WRITTEN =
      "It is not known whether the lines that were sent last are written.";

  /** A node answers all lines in the time of a request; the answer gets this much longer. */
  private static final Duration ANSWER_TIME = Duration.ofSeconds(1);

  private static final int TOO_LARGE = 413;

  private static final Pattern BAD_LINE = Pattern.compile("(?s)Line ([1-9][0-9]{0,4}): (.*)");

  private final String target;
  private final Duration timeout;
  private final PlainTransport nodes;
  private final Writer writer = new Writer();

  /** The {@code ID.N} of the open request; empty once a node has refused it. */
  private Optional<String> requestId = Optional.of(writer.next());

  /** A node has refused a whole request for one line, as it may if its limits are not ours. */
  static final class BadLineException extends Exception {
    private static final long serialVersionUID = 1;

    /** Among the lines of the request, from 0. */
    final int index;

    BadLineException(int index, String reason) {
      super(reason);
      this.index = index;
    }
  }

  /**
   * @param first which endpoint to begin with, so that connections are spread over them
   */
  BatchConnection(Endpoints endpoints, String keyspace, int first) {
    this.target =
        KeyTarget.ofKeyspace(keyspace) + "?timeout=" + endpoints.timeout().toMillis() + "ms";
    this.timeout = endpoints.timeout().plus(ANSWER_TIME);
    List<Endpoint> inOrder = new ArrayList<>(endpoints.all());
    Collections.rotate(inOrder, -first);
    this.nodes = PlainTransport.rotating(new Endpoints(inOrder, timeout));
  }

  /** How long a node may carry out lines of a request, once it has all of it. */
  Duration requestTime() {
    return timeout;
  }

  boolean hasWriter() {
    return requestId.isPresent();
  }

  /** What is sent from now on is no repeat of what was sent so far. */
  void endRequest() {
    requestId = requestId.map(_ -> writer.next());
  }

  /**
   * Sends the lines once.
   *
   * @throws CommandFailedException where the store refuses requests like this one for good
   */
  List<LineAnswer> send(byte[] body, int lines) throws BadLineException {
    Request plain =
        new Request("POST", target, Map.of("Content-Type", "application/x-ndjson"), body);
    List<LineAnswer> answers =
        send(requestId.map(id -> plain.withParameter("writer=" + id)).orElse(plain), lines);
    if (answers.contains(LineAnswer.WRITER_REFUSED)) {
      requestId = Optional.empty();
    }
    return answers;
  }

  private List<LineAnswer> send(Request request, int lines) throws BadLineException {
    try {
      return nodes.send(
          request,
          Repetition.NEVER,
          _ -> false,
          response -> BatchAnswers.read(response, lines, requestId));
    } catch (CallFailedException failed) {
      nodes.closeIdleConnections();
      return switch (failed.failure().orElseThrow()) {
        case Failure.Unreachable nobody ->
            BatchAnswers.all(lines, WriteOutcome.REFUSED, nobody.reason());
        case Failure.Lost lost -> BatchAnswers.all(lines, WriteOutcome.UNKNOWN, lost.reason());
        case Failure.Answered answered -> refusal(answered.detail(), lines);
      };
    }
  }

  private List<LineAnswer> refusal(ProblemDetail problem, int lines) throws BadLineException {
    if (hasWriter()
        && problem.isFromNode()
        && LineAnswer.refusesWriter(problem.status(), problem.type())) {
      return Collections.nCopies(lines, LineAnswer.WRITER_REFUSED);
    }
    if (problem.is("rate-limited")) {
      return Collections.nCopies(lines, LineAnswer.RATE_LIMITED);
    }
    Matcher badLine = BAD_LINE.matcher(problem.detail());
    if (problem.is("bad-body")
        && badLine.matches()
        && Integer.parseInt(badLine.group(1)) <= lines) {
      throw new BadLineException(Integer.parseInt(badLine.group(1)) - 1, badLine.group(2));
    }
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
