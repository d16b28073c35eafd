package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.http.ConnectFailedException;
import dev.kvorum.client.http.DurationText;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.HttpConnection;
import dev.kvorum.client.http.NoResponseException;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import dev.kvorum.kvnode.cli.admin.AdminClient;
import dev.kvorum.kvnode.cli.admin.AdminTarget;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.RequestFailures;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends the many requests of a backup or a restore to admin ports, over connections that it keeps.
 * Once a node has answered, it repeats requests through restarts and elections. Thread-safe.
 */
final class AdminRequests implements AutoCloseable {

  /** Longer than a node needs for the five attempts of a cut, or for the rows of one request. */
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(45);

  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration SILENCE_MAX = Duration.ofSeconds(3);
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** Jobs set it: some network plugins admit a new pod only after several seconds. */
  private static final String CONNECT_WAIT = "KVORUM_CONNECT_WAIT";

  private final List<Endpoint> endpoints;
  private final Duration timeout;
  private final Duration connectWait;
  private final PrintStream err;
  private final Queue<HttpConnection> idle = new ConcurrentLinkedQueue<>();

  /** Counts through the endpoints, and after each round through the addresses of their hosts. */
  private final AtomicInteger preferred = new AtomicInteger();

  private volatile boolean wasAnswered;

  AdminRequests(AdminTarget target, CommandEnvironment commandEnvironment) {
    err = commandEnvironment.err();
    endpoints = target.endpoints(commandEnvironment);
    timeout = target.timeout().compareTo(TIMEOUT_MIN) > 0 ? target.timeout() : TIMEOUT_MIN;
    connectWait = connectWait(commandEnvironment.environment().getOrDefault(CONNECT_WAIT, ""));
  }

  private static Duration connectWait(String text) {
    return text.isBlank()
        ? Duration.ZERO
        : DurationText.parse(text)
            .orElseThrow(
                () ->
                    CommandFailedException.usage(
                        "%s is '%s', which is not a duration".formatted(CONNECT_WAIT, text),
                        "Write for example 30s."));
  }

  /**
   * @param problem empty only for a node's success
   */
  record HttpReply(Optional<ProblemDetail> problem, byte[] body) {

    boolean isProblem(String type) {
      return problem.filter(found -> found.is(type)).isPresent();
    }

    /** The body of a success. */
    byte[] bytes() {
      if (problem.isPresent()) {
        throw isProblem("keyspace-not-found")
            ? RequestFailures.of(problem.get(), ExitCode.NOT_FOUND)
            : RequestFailures.of(problem.get());
      }
      return body;
    }

    <T> T json(Class<T> type) {
      try {
        return Manifest.JSON.readValue(bytes(), type);
      } catch (IOException e) {
        throw BackupFailures.failed(
            "the answer is not the JSON of a node", "Is this an admin port?");
      }
    }
  }

  static Request request(String method, String target, byte[] body) {
    return new Request(method, target, Map.of(), body);
  }

  static Request request(String method, String target) {
    return request(method, target, new byte[0]);
  }

  static Request post(String target, JsonNode body) {
    return request("POST", target, body.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Sends a request that may be carried out twice, until a node serves or refuses it. */
  HttpReply repeat(Request request) {
    long begun = System.nanoTime();
    boolean hasTold = false;
    while (true) {
      long waited = System.nanoTime() - begun;
      boolean isLast = waited >= RETRY_TIMEOUT.toNanos();
      boolean isFirstContact = !wasAnswered;
      String why;
      try {
        HttpReply answer = exchange(request);
        Optional<ProblemDetail> outage = answer.problem().filter(ProblemDetail::isOutage);
        if (outage.isEmpty() || isLast) {
          return answer;
        }
        why = outage.get().isFromNode() ? outage.get().detail() : outage.get().summary();
        preferNext();
      } catch (IOException e) {
        if (isLast || isFirstContact) {
          throw unreachable(e);
        }
        why = String.valueOf(e.getMessage());
      }
      if (!hasTold && waited >= SILENCE_MAX.toNanos()) {
        hasTold = true;
        reportRetry(RETRY_TIMEOUT, why);
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  /**
   * Sends a request to the first node that takes a connection, and never again.
   *
   * @throws CommandFailedException without an answer, or with one that leaves the outcome unknown
   */
  HttpReply once(Request request) {
    closeIdle(); // a kept connection may be dead
    try {
      HttpReply answer = exchange(request);
      Optional<ProblemDetail> unknown = answer.problem().filter(ProblemDetail::isOutcomeUnknown);
      if (unknown.isPresent()) {
        throw RequestFailures.of(unknown.get());
      }
      return answer;
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  private HttpReply exchange(Request request) throws IOException {
    HttpConnection kept = idle.poll();
    HttpConnection connection = kept != null ? kept : wasAnswered ? connect() : connectFirst();
    try {
      Response response = connection.exchange(request);
      var answer = new HttpReply(response.problem(), response.bytes());
      wasAnswered = true;
      if (connection.reusableAfter(response)) {
        idle.add(connection);
      } else {
        connection.close();
      }
      return answer;
    } catch (NoResponseException e) {
      connection.close();
      preferNext();
      throw e;
    }
  }

  /** Nothing has been sent yet, so this is safe for any request. */
  private HttpConnection connectFirst() throws IOException {
    long begun = System.nanoTime();
    for (int attempt = 1; ; attempt++) {
      try {
        return connect();
      } catch (IOException e) {
        if (Duration.ofNanos(System.nanoTime() - begun).compareTo(connectWait) >= 0) {
          throw e;
        }
        if (attempt == 1) {
          reportRetry(connectWait, String.valueOf(e.getMessage()));
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  private void reportRetry(Duration limit, String why) {
    err.println("trying again for up to %d s: %s".formatted(limit.toSeconds(), why));
  }

  private HttpConnection connect() throws IOException {
    List<String> refusals = new ArrayList<>();
    int first = preferred.get();
    for (int i = first; i < first + endpoints.size(); i++) {
      try {
        HttpConnection connection =
            HttpConnection.open(endpoints.get(i % endpoints.size()), timeout, i / endpoints.size());
        preferred.set(i);
        return connection;
      } catch (ConnectFailedException e) {
        refusals.add(e.getMessage());
      }
    }
    throw new IOException(String.join("; ", refusals));
  }

  private void preferNext() {
    preferred.incrementAndGet();
    closeIdle();
  }

  private static CommandFailedException unreachable(IOException e) {
    return AdminClient.nobodyAnswers("no node answers (" + e.getMessage() + ")");
  }

  private void closeIdle() {
    for (HttpConnection connection = idle.poll(); connection != null; connection = idle.poll()) {
      connection.close();
    }
  }

  @Override
  public void close() {
    closeIdle();
  }
}
