package dev.kvorum.kvnode.cli.lock;

import dev.kvorum.client.http.BufferedResponse;
import dev.kvorum.client.http.DurationText;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.HttpConnection;
import dev.kvorum.client.http.NoResponseException;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.QueryBuilder;
import dev.kvorum.client.http.Request;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.RequestFailures;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

/**
 * The requests for one lock. Each may be repeated without harm, and goes to one node after the
 * other until one has answered for good.
 */
final class HttpLockClient {

  private static final String MAY_BE_TAKEN =
      "The command was not run. The lock may have been taken; then it is free after its --ttl.";

  /** How often a request is sent in its time if no node answers. */
  private static final int TRIES = 4;

  private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();

  private final Endpoints endpoints;
  private final String target;
  private final Duration ttl;

  /**
   * @param target of the key that is the lock
   */
  HttpLockClient(Endpoints endpoints, String target, Duration ttl) {
    this.endpoints = endpoints;
    this.target = target;
    this.ttl = ttl;
  }

  Duration ttl() {
    return ttl;
  }

  /**
   * Takes the lock if it is free.
   *
   * @param holder what others may read while it is held
   * @return its token; empty if it isn't free
   */
  Optional<String> acquire(String holder) throws LockRequestException {
    Map<String, String> headers =
        Map.of("If-None-Match", "*", "Idempotency-Key", UUID.randomUUID().toString());
    byte[] value = holder.getBytes(StandardCharsets.UTF_8);
    Answer answer = send(new Request("PUT", targetWithTtl(), headers, value));
    Optional<ProblemDetail> problem = answer.response().problem();
    if (problem.isEmpty()) {
      return Optional.of(answer.response().version().orElseThrow(HttpLockClient::etagRemoved));
    }
    if (problem.get().isFailedCondition()) {
      return Optional.empty();
    }
    throw answer.ifFailed() == ExitCode.UNKNOWN
        ? RequestFailures.unknown(problem.get(), MAY_BE_TAKEN)
        : RequestFailures.of(problem.get());
  }

  private static CommandFailedException etagRemoved() {
    return new CommandFailedException(
        ExitCode.UNKNOWN,
        "the answer has no ETag, which a lock needs",
        "A proxy must keep that header.\n" + MAY_BE_TAKEN);
  }

  /** The holder of the lock; empty if it is free or no node answers. */
  Optional<String> holder() {
    try {
      BufferedResponse response = send(Request.get(target)).response();
      return response.problem().isEmpty()
          ? Optional.of(new String(response.body(), StandardCharsets.UTF_8))
          : Optional.empty();
    } catch (LockRequestException nobodySays) {
      return Optional.empty();
    }
  }

  /** Gives a held lock its whole TTL again. Returns false if it was lost. */
  boolean renew(String token) throws LockRequestException {
    return isHeld(new Request("PATCH", targetWithTtl(), ifMatch(token), new byte[0]));
  }

  /** Frees a held lock. Returns false if it was lost before. */
  boolean release(String token) throws LockRequestException {
    return isHeld(
        new Request("DELETE", target, ifMatch(token), new byte[0])
            .with("Idempotency-Key", UUID.randomUUID().toString()));
  }

  private String targetWithTtl() {
    return QueryBuilder.append(target, List.of("ttl=" + DurationText.of(ttl)));
  }

  private static Map<String, String> ifMatch(String token) {
    return Map.of("If-Match", '"' + token + '"');
  }

  private boolean isHeld(Request request) throws LockRequestException {
    Answer answer = send(request);
    Optional<ProblemDetail> problem = answer.response().problem();
    if (problem.isEmpty()) {
      return true;
    }
    if (problem.get().isFailedCondition() || problem.get().isMissingKey()) {
      return false;
    }
    throw new LockRequestException(answer.ifFailed(), problem.get().summary());
  }

  /**
   * @param ifFailed {@link ExitCode#UNKNOWN} if the outcome of any attempt is unknown
   */
  private record Answer(BufferedResponse response, ExitCode ifFailed) {}

  private Answer send(Request request) throws LockRequestException {
    // So that a renewal that begins after a fifth of the TTL ends before the command has to.
    Duration time = Collections.min(List.of(endpoints.timeout(), ttl.multipliedBy(2).dividedBy(5)));
    long deadline = System.nanoTime() + time.toNanos();
    List<Endpoint> nodes = new ArrayList<>(endpoints.all());
    ExitCode unanswered = ExitCode.FAILED;
    while (true) {
      String why;
      try (HttpConnection connection = new Endpoints(nodes, time.dividedBy(TRIES)).connect()) {
        Collections.rotate(nodes, -1 - nodes.indexOf(connection.endpoint()));
        BufferedResponse response = BufferedResponse.of(connection.exchange(request));
        if (response.problem().isEmpty()) {
          return new Answer(response, unanswered);
        }
        ProblemDetail problem = response.problem().get();
        unanswered = problem.isOutcomeUnknown() ? ExitCode.UNKNOWN : unanswered;
        if (!problem.isTransient()) {
          if (problem.isFromNode() || nodes.size() == 1) {
            return new Answer(response, unanswered);
          }
          nodes.removeLast(); // this endpoint is no node, but the others may be
        }
        why = problem.summary();
      } catch (Endpoints.NoneReachable nothingSent) {
        why = "no node can be reached (" + nothingSent.getMessage() + ")";
      } catch (NoResponseException lost) {
        unanswered = ExitCode.UNKNOWN;
        why = lost.getMessage();
      }
      if (System.nanoTime() - deadline >= 0) {
        throw new LockRequestException(unanswered, why);
      }
      LockSupport.parkNanos(this, PAUSE_NANOS);
    }
  }
}
