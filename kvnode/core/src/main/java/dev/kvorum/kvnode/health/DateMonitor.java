package dev.kvorum.kvnode.health;

import dev.kvorum.kvnode.clock.ClusterClock;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import java.time.Duration;

/** Finds out whether this node's date is wrong, or the nodes agree on none, and logs it. */
public final class DateMonitor {

  /** When all clocks are set at once, the nodes need some seconds to agree on the new date. */
  private static final long LASTS_NANOS = Duration.ofSeconds(10).toNanos();

  /** One late answer to a ping doesn't end a warning. */
  private static final long ENDS_NANOS = Duration.ofSeconds(3).toNanos();

  private final ClusterClock clock;
  private final EventLog log;
  private final Debouncer wrong;
  private final Debouncer disputed;

  public DateMonitor(ClusterClock clock, EventLog log) {
    this.clock = clock;
    this.log = log;
    wrong = new Debouncer(LASTS_NANOS, ENDS_NANOS, clock.nanos());
    disputed = new Debouncer(LASTS_NANOS, ENDS_NANOS, clock.nanos());
  }

  /**
   * Called about once a second. Nodes that are down or tell no date cause no finding.
   *
   * @param nodes how many the map has; 0 before this node has joined a cluster
   */
  public synchronized void check(int nodes) {
    long now = clock.nanos();
    boolean isAgreed = clock.agreedDate().isPresent();
    boolean hearsMajority = nodes > 0 && clock.heardClocks() > nodes / 2;
    long aheadMillis = aheadMillis();
    boolean wasWrong = wrong.counts();
    if (wrong.update(isAgreed && isFar(aheadMillis), now) && !wasWrong) {
      log.wrongDate(aheadMillis);
    }
    boolean wasDisputed = disputed.counts();
    if (disputed.update(hearsMajority && !isAgreed, now) && !wasDisputed) {
      log.noAgreedDate();
    }
  }

  /** Any thread. A finding is left out as soon as its cause is corrected. */
  public synchronized TimeStatus.OwnDate ownDate() {
    long aheadMillis = aheadMillis();
    return new TimeStatus.OwnDate(
        clock.ownWallMillis(),
        aheadMillis,
        wrong.counts() && isFar(aheadMillis),
        disputed.counts() && clock.agreedDate().isEmpty());
  }

  private long aheadMillis() {
    return clock.ownWallMillis() - clock.wallMillis();
  }

  private static boolean isFar(long aheadMillis) {
    return Math.abs(aheadMillis) > ClusterClock.TOLERANCE_MILLIS;
  }
}
