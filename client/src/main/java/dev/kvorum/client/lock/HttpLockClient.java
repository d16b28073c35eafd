package dev.kvorum.client.lock;

import dev.kvorum.client.http.BufferedResponse;
import dev.kvorum.client.http.DurationText;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.QueryBuilder;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.RequestFailedException;
import dev.kvorum.client.http.RetryLoop;
import dev.kvorum.client.http.RetryPolicies;
import dev.kvorum.client.http.WriteOutcome;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The requests for one lock. Each may be repeated without harm, and goes to one node after the
 * other until one has answered for good.
 */
public final class HttpLockClient {

  /** How often a request is sent in its time if no node answers. */
  private static final int TRIES = 4;

  private final Endpoints endpoints;
  private final String target;
  private final Duration ttl;

  /**
   * @param target of the key that is the lock
   */
  public HttpLockClient(Endpoints endpoints, String target, Duration ttl) {
    this.endpoints = endpoints;
    this.target = target;
    this.ttl = ttl;
  }

  public Duration ttl() {
    return ttl;
  }

  /**
   * Takes the lock if it is free.
   *
   * @param holder what others may read while it is held
   * @return its token; empty if it isn't free
   */
  Optional<String> acquire(String holder) throws LockRequestException, LockRefusedException {
    Map<String, String> headers =
        Map.of("If-None-Match", "*", "Idempotency-Key", UUID.randomUUID().toString());
    byte[] value = holder.getBytes(StandardCharsets.UTF_8);
    try {
      BufferedResponse taken = send(new Request("PUT", targetWithTtl(), headers, value));
      return Optional.of(taken.version().orElseThrow(() -> etagRemoved(taken)));
    } catch (RequestFailedException failed) {
      if (failed.lastAttempt().hasProblem(ProblemDetail::isFailedCondition)) {
        return Optional.empty();
      }
      if (RetryPolicies.isAnsweredForGood(failed.lastAttempt())) {
        throw new LockRefusedException(failed);
      }
      throw new LockRequestException(failed);
    }
  }

  private static LockRefusedException etagRemoved(BufferedResponse taken) {
    return new LockRefusedException(
        new ProblemDetail(
            taken.status(),
            "",
            "the answer has no ETag, which a lock needs",
            "A proxy must keep that header.",
            WriteOutcome.UNKNOWN));
  }

  /** The holder of the lock; empty if it is free or no node answers. */
  Optional<String> holder() {
    try {
      return Optional.of(new String(send(Request.get(target)).body(), StandardCharsets.UTF_8));
    } catch (RequestFailedException nobodySays) {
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
    try {
      send(request);
      return true;
    } catch (RequestFailedException failed) {
      if (failed.lastAttempt().hasProblem(ProblemDetail::isResult)) {
        return false;
      }
      throw new LockRequestException(failed);
    }
  }

  private BufferedResponse send(Request request) throws RequestFailedException {
    // So that a renewal that begins after a fifth of the TTL ends before the command has to.
    Duration time = Collections.min(List.of(endpoints.timeout(), ttl.multipliedBy(2).dividedBy(5)));
    return new RetryLoop(new Endpoints(endpoints.all(), time.dividedBy(TRIES)))
        .send(request, RetryPolicies.lock(time));
  }
}
