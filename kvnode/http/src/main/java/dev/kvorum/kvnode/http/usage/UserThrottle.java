package dev.kvorum.kvnode.http.usage;

import dev.kvorum.client.http.DurationText;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.connection.TrackedConnection;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.replica.Clock;
import io.helidon.webserver.http.ServerRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Shares the processors' time. While threads wait for a processor, and a user of keys has little
 * load, those with the most are slowed down to one {@link ThrottleRate}. Thread-safe.
 */
public final class UserThrottle {
  /** A user counts as present for so long after its last request, or the last bytes of a watch. */
  private static final long PRESENT_NANOS = Duration.ofSeconds(30).toNanos();

  /** After so much load of one user, the node looks whether it is overloaded. */
  private static final long CHECK_BYTES = 1 << 20;

  /** A report or a file weighs as much as so many bytes. */
  private static final int REPORT_BYTES = 64 << 10;

  private static final ScopedValue<Long> WAITED_NANOS = ScopedValue.newInstance();

  static final HttpResponse REFUSAL = Problems.busy(Limit.PROCESSOR_TIME);

  private final Map<String, UserLoad> ofKeys = new ConcurrentHashMap<>();

  /** Apart, so that a throttled user can see why, and nobody is throttled for Prometheus' sake. */
  private final Map<String, UserLoad> ofReports = new ConcurrentHashMap<>();

  private final AtomicBoolean isAdjusting = new AtomicBoolean();

  /** The caller must not keep it while it waits for a client. */
  UserLoad of(String user) {
    return loadOf(user, ofKeys, isShared());
  }

  boolean isShared() {
    return ofKeys.size() > 1;
  }

  /** Answers a request for a status, for metrics or for a file when it is the user's turn. */
  public HttpResponse report(String user, ServerRequest request, Supplier<HttpResponse> service) {
    return answer(loadOf(user, ofReports, true), request, REPORT_BYTES, service).orElse(REFUSAL);
  }

  /** Empty if the request didn't get its turn. */
  Optional<HttpResponse> answer(
      UserLoad load, ServerRequest request, long bytes, Supplier<HttpResponse> service) {
    if (isShared() && load.hasManyRequests() && !TrackedConnection.current().isLasting()) {
      return Optional.empty(); // the new connections of other users wait for this one's place
    }
    return load.serve(
        bytes,
        () -> waitNanosMax(request),
        waited ->
            waited == 0
                ? service.get()
                : ScopedValue.where(WAITED_NANOS, waited).call(service::get));
  }

  /** What the current request has left of its timeout after the wait for its turn. */
  public static Duration restOf(Duration timeout) {
    return WAITED_NANOS.isBound() ? timeout.minusNanos(WAITED_NANOS.get()) : timeout;
  }

  private static long waitNanosMax(ServerRequest request) {
    if (!TrackedConnection.current().isLasting()) {
      return 0;
    }
    Duration longest = Duration.ofNanos(2 * UserLoad.WAIT_NANOS_MAX);
    return QueryParameters.peek(request.prologue(), "timeout")
            .flatMap(DurationText::parse)
            .filter(timeout -> timeout.compareTo(longest) < 0)
            .orElse(longest)
            .toNanos()
        / 2;
  }

  private UserLoad loadOf(String user, Map<String, UserLoad> users, boolean hasOthers) {
    UserLoad known = users.get(user);
    UserLoad load =
        known != null ? known : users.computeIfAbsent(user, _ -> new UserLoad(Clock.SYSTEM));

    if ((known == null || (hasOthers && load.bytesInPeriod() > CHECK_BYTES))
        && !isAdjusting.get()
        && isAdjusting.compareAndSet(false, true)) {
      Thread.ofPlatform().daemon().name("kvorum-throttle").start(this::adjustWhileBusy);
    }
    return load;
  }

  /** Those that are slowed down now. */
  public List<String> throttledUsers() {
    return ofKeys.entrySet().stream()
        .filter(user -> user.getValue().hasWaitedLately())
        .map(Map.Entry::getKey)
        .toList();
  }

  private void adjustWhileBusy() {
    try {
      var rate = new ThrottleRate();
      endPeriod(ofKeys);
      endPeriod(ofReports);
      long delayNanos;
      do {
        delayNanos = SchedulerDelay.measureNanos();
      } while (rate.adjust(endPeriod(ofKeys), endPeriod(ofReports), delayNanos));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      isAdjusting.set(false);
    }
  }

  /** Returns those that are present. */
  private static List<UserLoad> endPeriod(Map<String, UserLoad> users) {
    users.values().removeIf(load -> load.idleNanos() > PRESENT_NANOS);
    users.values().forEach(UserLoad::endPeriod);
    return List.copyOf(users.values());
  }
}
