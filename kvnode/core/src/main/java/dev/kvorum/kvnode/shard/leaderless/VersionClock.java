package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.leaderless.HybridClock;
import dev.kvorum.kvnode.leaderless.Version;
import dev.kvorum.kvnode.log.ChecksummedJson.ChecksumStatus;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.meta.MetaFile;
import dev.kvorum.kvnode.shard.replica.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Gives versions to this node's writes. None is given twice, whatever happens to the date: a file
 * has a time that all versions stay below, and the next start of the node begins there (rule L4). A
 * thread of its own writes that file, so that no request hangs with the disk. Thread-safe.
 */
public final class VersionClock implements Runnable {

  /**
   * How far ahead the time in the file is when it is written. A node that starts again sooner is
   * ahead of the others, and its writes replace later ones that it doesn't know of.
   */
  private static final long AHEAD = Version.timeAt(Duration.ofSeconds(2).toMillis());

  private static final System.Logger LOG = System.getLogger(VersionClock.class.getName());

  private static final long IDLE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final String FILE = "versions.json";

  /**
   * @param below the time that all versions of this node stay below
   */
  record Limit(long below) {}

  private final Clock clock;
  private final MetaFile<Limit> file;
  private final HybridClock hybridClock;
  private volatile long limit;
  private volatile boolean stopping;
  private volatile @Nullable Thread writer;

  /** The time that the limit has to get above. */
  private final AtomicLong wanted = new AtomicLong();

  private final Set<Thread> waiting = new LinkedHashSet<>();

  public VersionClock(Disk disk, Clock clock) throws IOException {
    this.clock = clock;
    file = new MetaFile<>(disk, FILE, Limit.class, Set.of(ChecksumStatus.WHOLE));
    limit = file.read().map(Limit::below).orElse(0L);
    hybridClock =
        new HybridClock(Math.max(limit, Version.timeAt(clock.wallMillis())), clock.nanos());
  }

  /** The time now, for other nodes. */
  synchronized long time() {
    return hybridClock.read(clock.wallMillis(), clock.nanos());
  }

  /** The milliseconds since 1970 of its time, which may be ahead of the date. */
  public long millis() {
    return Version.millisAt(time());
  }

  /**
   * A new version, above all those that this node has given. Empty if the disk hasn't taken the
   * limit by the deadline.
   *
   * @param above a time that others have shown
   */
  OptionalLong next(long above, long nodeNumber, long deadlineNanos) {
    long time = nextTime(above);
    if (time >= limit - AHEAD / 2) { // early, so that no write has to wait
      wanted.accumulateAndGet(Math.max(time, limit), Math::max);
      LockSupport.unpark(writer);
    }
    return time < limit || awaitLimitAbove(time, deadlineNanos)
        ? OptionalLong.of(Version.of(time, nodeNumber))
        : OptionalLong.empty();
  }

  /** A replica here has this version, which may be ahead of the date. */
  synchronized void observe(long version) {
    hybridClock.observe(Version.timeOf(version));
  }

  private synchronized long nextTime(long above) {
    hybridClock.observe(above);
    return hybridClock.next(clock.wallMillis(), clock.nanos());
  }

  private boolean awaitLimitAbove(long time, long deadlineNanos) {
    synchronized (waiting) {
      waiting.add(Thread.currentThread());
    }
    while (time >= limit
        && clock.nanos() - deadlineNanos < 0
        && !Thread.currentThread().isInterrupted()) {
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
      if (time == 0 || time < limit || !raiseLimitAbove(time)) {
        clock.parkNanos(this, IDLE_NANOS);
      }
    }
  }

  public void stop() {
    stopping = true;
    LockSupport.unpark(writer);
  }

  private boolean raiseLimitAbove(long time) {
    long next = time + AHEAD;
    try {
      file.write(new Limit(next));
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.WARNING, "the limit of versions can't be written: " + e.getMessage());
      return false;
    }
    limit = next;
    synchronized (waiting) {
      waiting.forEach(LockSupport::unpark);
    }
    return true;
  }
}
