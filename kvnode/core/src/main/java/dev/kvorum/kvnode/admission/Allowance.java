package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.access.RateLimits;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import java.util.Optional;

/**
 * What one user has left of its limits on this node. A request of any size begins while something
 * is left, so a large request may exceed the limit. Later requests are then refused until the
 * excess is paid off. Thread-safe.
 */
public final class Allowance {

  /**
   * @param perSecond the user's limit
   * @param secondsToWait until a request would be admitted
   */
  public record Exceeded(Limit limit, long perSecond, long secondsToWait) {}

  private final RateLimits limits;
  private final Clock clock;
  private final TokenBucket requests;
  private final TokenBucket bytes;

  /** The requests of lock holders that may pass while the user is beyond its limits. */
  private final TokenBucket holdersReserve;

  public Allowance(RateLimits limits, Clock clock) {
    this.limits = limits;
    this.clock = clock;
    requests = new TokenBucket(limits.requestsPerSecond(), clock.nanos());
    bytes = new TokenBucket(limits.bytesPerSecond(), clock.nanos());
    holdersReserve = new TokenBucket(Math.ceilDiv(limits.requestsPerSecond(), 2), clock.nanos());
  }

  RateLimits limits() {
    return limits;
  }

  /** Takes a request with its body, or takes nothing and says which limit is exceeded. */
  public Optional<Exceeded> admit(long bodyBytes) {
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
            ? new Exceeded(Limit.USER_REQUEST_RATE, limits.requestsPerSecond(), forRequests)
            : new Exceeded(Limit.USER_BYTE_RATE, limits.bytesPerSecond(), forBytes));
  }

  /**
   * As {@link #admit}, for a request without a body that renews or frees a lock. Beyond the limits,
   * such requests may still take half of the limit of requests, rounded up. Otherwise the user's
   * other requests, even those that wait for this lock, would cost the holder its lock. They count
   * as all others do, so they don't raise the limit.
   */
  public synchronized Optional<Exceeded> admitHolder() {
    Optional<Exceeded> exceeded = admit(0);
    if (exceeded.isEmpty()) {
      return exceeded;
    }
    long now = clock.nanos();
    long forReserve = holdersReserve.secondsToWait(now);
    if (forReserve > 0) {
      // The user's whole excess may take longer to pay off than the lock lives.
      return exceeded.map(over -> new Exceeded(over.limit(), over.perSecond(), forReserve));
    }
    holdersReserve.take(1, now);
    requests.take(1, now);
    return Optional.empty();
  }

  public synchronized void take(long moreRequests, long moreBytes) {
    long now = clock.nanos();
    requests.take(moreRequests, now);
    bytes.take(moreBytes, now);
  }

  /** What watches may send now. They leave half, or the user's other requests would all get 429. */
  public synchronized long spareBytes() {
    return bytes.spare(clock.nanos());
  }
}
