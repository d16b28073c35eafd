package dev.kvorum.kvnode.http.usage;

import dev.kvorum.kvnode.access.RateLimits;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.replica.Clock;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import java.util.Optional;

/**
 * What one user has left of its limits on this node. A request of any size begins while something
 * is left, and later ones wait for what it took too much. Thread-safe.
 */
final class Allowance {
  private final String user;
  private final RateLimits limits;
  private final Clock clock;
  private final TokenBucket requests;
  private final TokenBucket bytes;

  Allowance(String user, RateLimits limits, Clock clock) {
    this.user = user;
    this.limits = limits;
    this.clock = clock;
    requests = new TokenBucket(limits.requestsPerSecond(), clock.nanos());
    bytes = new TokenBucket(limits.bytesPerSecond(), clock.nanos());
  }

  RateLimits limits() {
    return limits;
  }

  /** Takes a request with its body, or takes nothing and returns the 429. */
  Optional<HttpResponse> admit(long bodyBytes) {
    long forRequests;
    long forBytes;
    synchronized (this) {
      long now = clock.nanos();
      forRequests = requests.secondsToWait(now);
      forBytes = bytes.secondsToWait(now);
      if (forRequests == 0 && forBytes == 0) {
        take(1, bodyBytes);
        return Optional.empty();
      }
    }
    return Optional.of(
        forRequests >= forBytes
            ? refusal(Limit.USER_REQUEST_RATE, "requests", limits.requestsPerSecond(), forRequests)
            : refusal(Limit.USER_BYTE_RATE, "bytes", limits.bytesPerSecond(), forBytes));
  }

  synchronized void take(long moreRequests, long moreBytes) {
    long now = clock.nanos();
    requests.take(moreRequests, now);
    bytes.take(moreBytes, now);
  }

  /** What watches may send now. They leave half, or the user's other requests would all get 429. */
  synchronized long spareBytes() {
    return bytes.spare(clock.nanos());
  }

  private HttpResponse refusal(Limit reached, String unit, long limit, long seconds) {
    return Problems.answer(
            Problem.of(
                    ProblemType.RATE_LIMITED,
                    "Nothing was done. The %s of user %s are limited to %d a second on each node: send this request again in %d s. If a KVUser manages the user, its spec.limits changes the limit; otherwise 'kv users limit' does."
                        .formatted(unit, user, limit, seconds))
                .at(reached))
        .with(HeaderValues.create(HeaderNames.RETRY_AFTER, seconds));
  }
}
