package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import java.time.Duration;
import java.util.Optional;

/**
 * Refuses the lines of a batch that lack their right. A batch may last a minute, so it goes by the
 * rights that its caller has when a line begins (safety rule S9). For the thread of the request.
 */
final class BatchRights {

  private static final long RENEW_AFTER_NANOS = Duration.ofMillis(100).toNanos();

  private static final HttpResponse.Whole REVOKED =
      Problems.answer(
          ProblemType.UNAUTHENTICATED,
          "The credential was revoked or has expired during the batch.");

  private final String keyspace;

  /** Empty once the credential is refused. */
  private Optional<Caller> caller;

  /** The response to every line that lacks its right. */
  private Optional<HttpResponse.Whole> forbidden = Optional.empty();

  private long renewedNanos = System.nanoTime();

  BatchRights(Caller caller, String keyspace) {
    this.caller = Optional.of(caller);
    this.keyspace = keyspace;
  }

  /** Checks the credential again, unless that was done a moment ago. */
  void renew() {
    long now = System.nanoTime();
    if (now - renewedNanos >= RENEW_AFTER_NANOS) {
      renewedNanos = now;
      caller = caller.flatMap(Caller::renewed);
      forbidden = Optional.empty();
    }
  }

  /** The line itself, or one that stands for its refusal. */
  BatchLine permitted(BatchLine line) {
    if (caller.isEmpty()) {
      return new BatchLine.Refused(line, REVOKED);
    }
    if (!line.isRefused(caller.get(), keyspace)) {
      return line;
    }
    forbidden = forbidden.or(() -> caller.map(own -> Problems.answer(own.forbidden(""))));
    return new BatchLine.Refused(line, forbidden.orElseThrow());
  }
}
