package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.system.OptionalThreads;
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
public final class ProcessorThrottle {
  /** A user counts as present for so long after its last request, or the last bytes of a watch. */
  private static final long PRESENT_NANOS = Duration.ofSeconds(30).toNanos();

  /** After so much load of one user, the node looks whether it is overloaded. */
  private static final long CHECK_BYTES = 1 << 20;

  /** A request for a status, for metrics or for a file adds this many bytes to its user's load. */
  private static final int REPORT_BYTES = 64 << 10;

  private final Sharing sharing;
  private final Map<String, UserLoad> ofKeys = new ConcurrentHashMap<>();

  /**
   * Requests for reports are counted separately. So a throttled user can still read the status, and
   * nobody is throttled to make room for the scrapes of Prometheus.
   */
  private final Map<String, UserLoad> ofReports = new ConcurrentHashMap<>();

  private final AtomicBoolean isAdjusting = new AtomicBoolean();

  public ProcessorThrottle(Sharing sharing) {
    this.sharing = sharing;
  }

  /**
   * The load of a user's keys and watches. The caller must not keep it while it waits for a client.
   */
  public UserLoad of(String user) {
    sharing.noteUse(user);
    return loadOf(user, ofKeys, isActive());
  }

  /**
   * While the throttle is not active, no request for keys waits here, and the caller only charges
   * its load.
   */
  public boolean isActive() {
    return sharing.isShared();
  }

  /** As {@link #serve}, for a request for a status, for metrics or for a file. */
  public <T> Optional<T> serveReport(
      String user, ConnectionMemory.Place connection, Supplier<T> service) {
    return serve(loadOf(user, ofReports, true), connection, REPORT_BYTES, service);
  }

  /**
   * Serves a request when it is its user's turn; empty if that takes too long. A request on a spare
   * connection never waits, because the new connections of other users need its place.
   */
  public <T> Optional<T> serve(
      UserLoad load, ConnectionMemory.Place connection, long bytes, Supplier<T> service) {
    if (isActive() && load.hasManyRequests() && !connection.isLasting()) {
      return Optional.empty();
    }
    WaitBudget budget = WaitBudget.current(Clock.SYSTEM);
    return load.serve(
        bytes,
        () -> connection.isLasting() ? budget.entryWaitMax().toNanos() : 0,
        waitedNanos -> {
          budget.addWait(waitedNanos);
          return service.get();
        });
  }

  private UserLoad loadOf(String user, Map<String, UserLoad> users, boolean hasOthers) {
    UserLoad known = users.get(user);
    UserLoad load =
        known != null ? known : users.computeIfAbsent(user, _ -> new UserLoad(Clock.SYSTEM));

    if ((known == null || (hasOthers && load.bytesInPeriod() > CHECK_BYTES))
        && !isAdjusting.get()
        && isAdjusting.compareAndSet(false, true)
        && !OptionalThreads.tryStart("kvorum-throttle", this::adjustWhileBusy)) {
      isAdjusting.set(false); // a later request tries again
    }
    return load;
  }

  /** The users that are slowed down now. */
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
      boolean isUneven;
      do {
        long delayNanos = SchedulerDelay.measureNanos();
        isUneven = rate.adjust(endPeriod(ofKeys), endPeriod(ofReports), delayNanos);
        sharing.setUneven(isUneven);
      } while (isUneven);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      sharing.setUneven(false);
      isAdjusting.set(false);
    }
  }

  /** Returns the loads of the users that are present. */
  private static List<UserLoad> endPeriod(Map<String, UserLoad> users) {
    users.values().removeIf(load -> load.idleNanos() > PRESENT_NANOS);
    users.values().forEach(UserLoad::endPeriod);
    return List.copyOf(users.values());
  }
}
