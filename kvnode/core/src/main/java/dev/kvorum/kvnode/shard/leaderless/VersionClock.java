package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.clock.ClusterClock;
import dev.kvorum.kvnode.leaderless.HybridClock;
import dev.kvorum.kvnode.leaderless.Version;
import dev.kvorum.kvnode.log.ChecksummedJson.ChecksumStatus;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.meta.json.OmittedIfDefault;
import dev.kvorum.kvnode.meta.map.MetaFile;
import dev.kvorum.kvnode.shard.route.DateCheck;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives versions to this node's writes. None is given twice, whatever happens to the date: a file
 * has a time that all versions stay below, and the next start of the node begins there (rule L4). A
 * thread of its own writes that file, so that no request hangs with the disk. {@code
 * docs/internals/time.md} says how it follows the date. Thread-safe.
 */
public final class VersionClock implements Runnable {

  /**
   * How far ahead the time in the file is when it is written. A node that starts again sooner is
   * ahead of the others, and its writes replace later ones that it doesn't know of.
   */
  private static final long AHEAD = Version.timeAt(Duration.ofSeconds(2).toMillis());

  private static final System.Logger LOG = System.getLogger(VersionClock.class.getName());

  private static final long IDLE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

  /** A smaller distance from the date comes from restarts, and is gone in seconds. */
  private static final long FAR_AHEAD_MILLIS = 5_000;

  /** The file is written again when its meeting date is wrong by more. */
  private static final long MEETING_ERROR_MILLIS = 500;

  private static final String FILE = "versions.json";

  /**
   * @param below the time that all versions of this node stay below
   * @param meetingMillis the date that catches up with versions that are far ahead; otherwise 0
   */
  record Limit(long below, @OmittedIfDefault long meetingMillis) {}

  private final Clock clock;
  private final Supplier<DateCheck.State> dateCheck;
  private final BooleanSupplier mayStoreMeeting;
  private final MetaFile<Limit> file;
  private final HybridClock hybridClock;
  private volatile long limit;
  private volatile long storedMeetingMillis;
  private volatile boolean stopping;
  private volatile @Nullable Thread writer;

  /** Whether the time in which this node was down has been added by an agreed date. */
  private boolean hasCountedDowntime;

  /** The latest guessed date that was accepted; 0 before the first. */
  private long guessMillis;

  /** When a guess was last looked at, by {@link #uptimeNanos}. */
  private long guessedAtMillis;

  /** The time that the limit has to get above. */
  private final AtomicLong wanted = new AtomicLong();

  private final Set<Thread> waiting = new LinkedHashSet<>();

  /**
   * @param mayStoreMeeting false below the floor of feature levels, where the release that has
   *     written the file must still be able to read it
   */
  public VersionClock(
      Disk disk, Clock clock, Supplier<DateCheck.State> dateCheck, BooleanSupplier mayStoreMeeting)
      throws IOException {
    this.clock = clock;
    this.dateCheck = dateCheck;
    this.mayStoreMeeting = mayStoreMeeting;
    file = new MetaFile<>(disk, FILE, Limit.class, Set.of(ChecksumStatus.WHOLE));
    hybridClock = new HybridClock(uptimeNanos());
    Limit stored = file.read().orElse(new Limit(0, 0));
    if (Version.isValidTime(stored.below())) {
      limit = stored.below();
      storedMeetingMillis = stored.meetingMillis();
      hybridClock.observe(limit, uptimeNanos());
    } else {
      LOG.log(
          System.Logger.Level.WARNING,
          FILE + " has a time after the year 2248, from a wrong date: it is reset");
      wanted.set(1);
    }
  }

  /** The time now, for other nodes. A date that is not agreed reaches them only with a write. */
  synchronized long time() {
    if (!clock.isDateGuessed()) {
      followDate();
    } else if (guessMillis != 0) {
      advanceGuess(date()); // so that idle time doesn't add up to room for a jump
    }
    return hybridClock.read(uptimeNanos());
  }

  /** The milliseconds since 1970 of its time, which may be ahead of the date. */
  public long millis() {
    return Version.millisAt(time());
  }

  /**
   * A new version, above all those that this node has given. Empty if, at the deadline, the check
   * of the date is still pending or the disk hasn't taken the limit.
   *
   * @param above a time that others have shown
   */
  OptionalLong next(long above, long nodeNumber, long deadlineNanos) {
    while (dateCheck.get() == DateCheck.State.PENDING) {
      if (!mayWait(deadlineNanos)) {
        return OptionalLong.empty();
      }
      clock.parkNanos(this, Math.min(POLL_NANOS, deadlineNanos - clock.nanos()));
    }
    long time = nextTime(above);
    if (time >= limit - AHEAD / 2) { // early, so that no write has to wait
      wanted.accumulateAndGet(Math.max(time, limit), Math::max);
      LockSupport.unpark(writer);
    }
    return time < limit || awaitLimitAbove(time, deadlineNanos)
        ? OptionalLong.of(Version.of(time, nodeNumber))
        : OptionalLong.empty();
  }

  /** A version or another node has this time, which may be ahead of the date. */
  synchronized void observe(long time) {
    hybridClock.observe(time, uptimeNanos());
  }

  private synchronized long nextTime(long above) {
    observe(above);
    followDate();
    return hybridClock.next(uptimeNanos());
  }

  /** Clocks that are ahead run at half speed, so they are midway to the meeting date. */
  private void followDate() {
    boolean isAgreed = !clock.isDateGuessed();
    long date = date();
    if (ClusterClock.isPlausible(date)) {
      // A node that has been alone since its start takes a corrected date at once.
      if (!isAgreed && dateCheck.get() == DateCheck.State.CHECKED) {
        advanceGuess(date);
        date = Math.min(date, guessMillis);
      }
      long midway = hasCountedDowntime ? date : (date + storedMeetingMillis) / 2;
      hybridClock.observeDate(Math.max(date, midway), uptimeNanos());
      hasCountedDowntime = isAgreed;
    }
  }

  /** Of conflicting dates the earliest does least harm, because versions never go back. */
  private long date() {
    List<Long> conflicting = clock.conflictingDates();
    return conflicting.isEmpty() ? clock.wallMillis() : conflicting.getFirst();
  }

  /** Takes the first guess whole, and later ones at up to double speed, so no jump spreads. */
  private void advanceGuess(long date) {
    long now = TimeUnit.NANOSECONDS.toMillis(uptimeNanos());
    long elapsed = Math.max(0, now - guessedAtMillis);
    guessMillis =
        guessMillis == 0 ? date : Math.clamp(date, guessMillis, guessMillis + 2 * elapsed);
    guessedAtMillis = now;
  }

  /** The clocks of the other nodes go on while this machine sleeps (rule A32). */
  private long uptimeNanos() {
    return clock.nanos() + clock.sleptNanos();
  }

  private boolean mayWait(long deadlineNanos) {
    return clock.nanos() - deadlineNanos < 0 && !Thread.currentThread().isInterrupted();
  }

  private boolean awaitLimitAbove(long time, long deadlineNanos) {
    synchronized (waiting) {
      waiting.add(Thread.currentThread());
    }
    while (time >= limit && mayWait(deadlineNanos)) {
      clock.parkNanos(this, deadlineNanos - clock.nanos());
    }
    synchronized (waiting) {
      waiting.remove(Thread.currentThread());
    }
    return time < limit;
  }

  @Override
  public void run() {
    writer = Thread.currentThread();
    while (!stopping) {
      long time = wanted.get();
      var next = new Limit(time == 0 || time < limit ? limit : time + AHEAD, meetingMillis());
      boolean isDue =
          next.below() > limit
              || Math.abs(next.meetingMillis() - storedMeetingMillis) > MEETING_ERROR_MILLIS;
      if (!isDue || !write(next)) {
        clock.parkNanos(this, IDLE_NANOS);
      }
    }
  }

  public void stop() {
    stopping = true;
    LockSupport.unpark(writer);
  }

  private long meetingMillis() {
    if (!mayStoreMeeting.getAsBoolean() || clock.isDateGuessed()) {
      return storedMeetingMillis;
    }
    long millis = millis();
    long aheadMillis = millis - clock.wallMillis();
    return aheadMillis > FAR_AHEAD_MILLIS ? millis + aheadMillis : 0;
  }

  private boolean write(Limit next) {
    try {
      file.write(next);
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.WARNING, "the limit of versions can't be written: " + e.getMessage());
      return false;
    }
    limit = next.below();
    storedMeetingMillis = next.meetingMillis();
    synchronized (waiting) {
      waiting.forEach(LockSupport::unpark);
    }
    return true;
  }
}
