package dev.kvorum.kvnode.http.usage;

import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.connection.TrackedConnection;
import dev.kvorum.kvnode.shard.replica.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Shares the processors' time. While threads wait for a processor, and a user of keys has little
 * load, those with the most are slowed down to one {@link ThrottleRate}. Thread-safe.
 */
public final class UserThrottle {
  /** A user counts as present for so long after its last request. */
  private static final long PRESENT_NANOS = Duration.ofSeconds(30).toNanos();

  /** After so much load of one user, the node looks whether it is overloaded. */
  private static final long CHECK_BYTES = 1 << 20;

  /** A report or a file weighs as much as so many bytes. */
  private static final int REPORT_BYTES = 64 << 10;

  private static final HttpResponse REFUSAL =
      Problems.answer(
          ProblemType.BUSY,
          "Nothing was done. The node is overloaded, and this user has more load than others: send"
              + " fewer requests at a time, and this one again a little later.");

  private final Map<String, UserLoad> ofKeys = new ConcurrentHashMap<>();

  /** Apart, so that a throttled user can see why, and nobody is throttled for Prometheus' sake. */
  private final Map<String, UserLoad> ofReports = new ConcurrentHashMap<>();

  private final AtomicBoolean isAdjusting = new AtomicBoolean();

  /** The caller must not keep it while it waits for a client. */
  UserLoad of(String user) {
    return loadOf(user, ofKeys, ofKeys.size() > 1);
  }

  /** Answers a request for a status, for metrics or for a file when it is the user's turn. */
  public HttpResponse report(String user, Supplier<HttpResponse> service) {
    return answer(loadOf(user, ofReports, true), REPORT_BYTES, service);
  }

  static HttpResponse answer(UserLoad load, long bytes, Supplier<HttpResponse> service) {
    return load.serve(bytes, TrackedConnection.current().isLasting(), service).orElse(REFUSAL);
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
        .filter(user -> user.getValue().isThrottled())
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
