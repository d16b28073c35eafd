package dev.kvorum.kvnode.clock;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Decides whether this node was away, from the signs that docs/internals/time.md lists. Each
 * question looks at the clocks first, because after an absence a request may run before the next
 * tick. Thread-safe.
 */
public final class AbsenceWatch implements TimeAway {

  /** A shorter gap between two ticks, or a smaller step of the date, is no absence. */
  private static final long ABSENCE_NANOS_MIN = Duration.ofSeconds(2).toNanos();

  /** The uptime is told in steps of half this length. */
  private static final long SLEEP_NANOS_MIN = Duration.ofMillis(20).toNanos();

  private static final long LOGGED_STEP_MILLIS_MIN = 1_000;

  /** Longer steps count as this much, so that no sum overflows. */
  private static final long STEP_NANOS_MAX = Duration.ofDays(3_650).toNanos();

  /** A tick that comes late proves that the node was awake for no longer than this. */
  private static final long TICK_NANOS_MAX = Duration.ofMillis(100).toNanos();

  private static final int MISSED_MAX = 8;
  private static final int UNLOGGED_MAX = 8;
  private static final int READINGS_MAX = 3;

  /**
   * The clocks at one moment.
   *
   * @param dateLeadMillis how far the machine's date is ahead of the monotonic clock
   */
  private record Reading(long nanos, long dateLeadMillis, long sleptNanos) {}

  /** Time that the monotonic clock has not counted, and when the node noticed that. */
  private record Missed(long noticedNanos, long nanos) {}

  /** Gets what the watch has noticed, for the node's log. */
  public interface Listener {
    void clockJump(long millis);

    void wasAway(long millis, String sign);
  }

  private final Clock clock;
  private final LongSupplier expectedLeadMillis;
  private final List<Consumer<Listener>> unlogged = new ArrayList<>();
  private volatile Reading last;
  private volatile boolean hasTicked;
  private volatile long returnNanos;
  private volatile long sleptNanos;
  private volatile List<Missed> missed = List.of();
  private volatile boolean dropsAllWrites;
  private volatile OptionalLong caughtUpNanos = OptionalLong.empty();

  /** The sum of the absences between which the node has run too briefly to catch up. */
  private long awayNanos;

  /** How long the node was awake since the first of those absences, or since they became long. */
  private long awakeNanos;

  /**
   * @param expectedLeadMillis how far the date that the node expects is ahead of the monotonic
   *     clock
   */
  AbsenceWatch(Clock clock, LongSupplier expectedLeadMillis) {
    this.clock = clock;
    this.expectedLeadMillis = expectedLeadMillis;
    last = readAll();
    returnNanos = last.nanos();
  }

  @Override
  public OptionalLong returnNanos() {
    lookIfDue();
    return OptionalLong.of(hasTicked ? returnNanos : clock.nanos());
  }

  @Override
  public long missedSince(long nanos) {
    lookIfDue();
    long sum = 0;
    for (Missed each : missed) {
      sum += each.noticedNanos() - nanos >= 0 ? each.nanos() : 0;
    }
    return sum;
  }

  @Override
  public boolean dropsAllWrites() {
    lookIfDue();
    return dropsAllWrites;
  }

  @Override
  public boolean dropsWritesOf(long arrivalNanos) {
    return dropsAllWrites()
        || caughtUpNanos.isPresent() && arrivalNanos - caughtUpNanos.getAsLong() < 0;
  }

  /** The sum of the machine's sleeps since the node has started. */
  long sleptNanos() {
    lookIfDue();
    return sleptNanos;
  }

  /** On the replica thread, at every tick. */
  public void tick(Listener log) {
    List<Consumer<Listener>> events;
    synchronized (this) {
      look();
      hasTicked = true;
      events = List.copyOf(unlogged);
      unlogged.clear();
    }
    events.forEach(event -> event.accept(log));
  }

  /**
   * The date of another node shows that so much more time has passed than this node has counted.
   */
  synchronized void isBehindPeer(long millis) {
    addForwardStep(millis, clock.nanos(), "peer");
  }

  private void lookIfDue() {
    long now = clock.nanos();
    if (now - last.nanos() >= ABSENCE_NANOS_MIN || hasDateMoved(dateLead(now))) {
      look();
    }
  }

  private synchronized void look() {
    Reading before = last;
    long now = clock.nanos();
    long dateLead = dateLead(now);
    // A sleep moves the date too, so the slow clock needn't be read otherwise.
    Reading after =
        hasDateMoved(dateLead) ? readAll() : new Reading(now, dateLead, before.sleptNanos());
    if (hasTicked) {
      compare(before, after);
    } else {
      returnNanos = after.nanos(); // the node is still starting
    }
    last = after; // only now, since other threads don't look while this is recent
  }

  private void compare(Reading before, Reading after) {
    long now = after.nanos();
    long gap = now - before.nanos();
    long slept = after.sleptNanos() - before.sleptNanos();
    long stepMillis = after.dateLeadMillis() - before.dateLeadMillis();
    addTimeAwake(Math.min(gap, TICK_NANOS_MAX), now);
    addAbsence(gap, now, "pause");
    if (slept >= SLEEP_NANOS_MIN) {
      stepMillis -= NANOSECONDS.toMillis(slept);
      sleptNanos = sleptNanos + slept;
      miss(slept, now);
      addAbsence(slept, now, "sleep");
    }
    // A clock that only catches up with the expected date shows no time that the node has missed.
    long beyondExpectedMillis = after.dateLeadMillis() - expectedLeadMillis.getAsLong();
    addForwardStep(Math.min(stepMillis, beyondExpectedMillis), now, "date");
    if (Math.abs(stepMillis) >= LOGGED_STEP_MILLIS_MIN) {
      long millis = stepMillis;
      logLater(log -> log.clockJump(millis));
    }
  }

  /** The clocks of a paused virtual machine may all have stood still, so a step counts as time. */
  private void addForwardStep(long millis, long now, String sign) {
    long nanos = Math.min(MILLISECONDS.toNanos(millis), STEP_NANOS_MAX);
    if (nanos >= ABSENCE_NANOS_MIN) {
      miss(nanos, now);
      addAbsence(nanos, now, sign);
    }
  }

  private void addTimeAwake(long nanos, long now) {
    awakeNanos += nanos;
    if (awakeNanos >= CATCH_UP.toNanos()) {
      awayNanos = 0;
      if (dropsAllWrites) {
        caughtUpNanos = OptionalLong.of(now);
        dropsAllWrites = false;
      }
    }
  }

  private void addAbsence(long nanos, long now, String sign) {
    if (nanos < ABSENCE_NANOS_MIN) {
      return;
    }
    returnNanos = now;
    if (awayNanos == 0 && !dropsAllWrites) {
      awakeNanos = 0;
    }
    awayNanos += nanos;
    if (awayNanos > LONG.toNanos()) {
      long millis = NANOSECONDS.toMillis(awayNanos);
      logLater(log -> log.wasAway(millis, sign));
      dropsAllWrites = true;
      awakeNanos = 0;
      awayNanos = 0;
    }
  }

  private void miss(long nanos, long now) {
    List<Missed> all = new ArrayList<>(missed);
    all.add(new Missed(now, nanos));
    if (all.size() > MISSED_MAX) { // the oldest then counts as if it had come later
      Missed oldest = all.removeFirst();
      Missed next = all.getFirst();
      long sum = Math.min(oldest.nanos() + next.nanos(), STEP_NANOS_MAX);
      all.set(0, new Missed(next.noticedNanos(), sum));
    }
    missed = List.copyOf(all);
  }

  private void logLater(Consumer<Listener> event) {
    if (unlogged.size() < UNLOGGED_MAX) {
      unlogged.add(event);
    }
  }

  private boolean hasDateMoved(long dateLead) {
    return Math.abs(dateLead - last.dateLeadMillis()) >= NANOSECONDS.toMillis(SLEEP_NANOS_MIN);
  }

  private long dateLead(long now) {
    return clock.wallMillis() - NANOSECONDS.toMillis(now);
  }

  /** Reads again if the thread was held up meanwhile: that would look like a step of the date. */
  private Reading readAll() {
    for (int readings = 1; ; readings++) {
      long now = clock.nanos();
      var reading = new Reading(now, dateLead(now), clock.sleptNanos());
      if (clock.nanos() - now < SLEEP_NANOS_MIN / 4 || readings == READINGS_MAX) {
        return reading;
      }
    }
  }
}
