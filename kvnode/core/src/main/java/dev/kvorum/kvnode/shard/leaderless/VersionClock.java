package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.leaderless.HybridClock;
import dev.kvorum.kvnode.leaderless.Version;
import dev.kvorum.kvnode.log.ChecksummedJson.ChecksumStatus;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.meta.MetaFile;
import dev.kvorum.kvnode.shard.replica.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Gives versions to this node's writes. None is given twice, whatever happens to the date: a file
 * has a time that all versions stay below, and the next start of the node begins there (rule L4).
 * Thread-safe.
 */
public final class VersionClock {

  /**
   * How far ahead the time in the file is when it is written. A node that starts again sooner is
   * ahead of the others, and its writes replace later ones that it doesn't know of.
   */
  private static final long AHEAD = Version.timeAt(Duration.ofSeconds(2).toMillis());

  private static final System.Logger LOG = System.getLogger(VersionClock.class.getName());

  private static final String FILE = "versions.json";

  /**
   * @param below the time that all versions of this node stay below
   */
  record Limit(long below) {}

  private final Clock clock;
  private final MetaFile<Limit> file;
  private final HybridClock hybridClock;
  private volatile long limit;
  private volatile long lastGiven;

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
   * A new version, above all those that this node has given. Empty if the disk doesn't take the
   * limit.
   *
   * @param above a time that others have shown
   */
  OptionalLong next(long above, long nodeNumber) {
    long time = nextTime(above);
    return time < limit || raiseLimitAbove(time)
        ? OptionalLong.of(Version.of(time, nodeNumber))
        : OptionalLong.empty();
  }

  /** A replica here has this version, which may be ahead of the date. */
  synchronized void observe(long version) {
    hybridClock.observe(Version.timeOf(version));
  }

  private synchronized long nextTime(long above) {
    hybridClock.observe(above);
    long next = hybridClock.next(clock.wallMillis(), clock.nanos());
    lastGiven = next;
    return next;
  }

  /** Raises the limit early while there are writes, so that none has to wait for it. */
  void prepare() {
    long before = limit;
    if (lastGiven < before && lastGiven >= before - AHEAD / 2) {
      boolean _ = raiseLimitAbove(before);
    }
  }

  /** Other requests go on meanwhile. */
  private boolean raiseLimitAbove(long time) {
    synchronized (file) {
      if (time < limit) {
        return true;
      }
      long next = time + AHEAD;
      try {
        file.write(new Limit(next));
      } catch (IOException e) {
        LOG.log(System.Logger.Level.WARNING, "the limit of versions can't be written", e);
        return false;
      }
      limit = next;
      return true;
    }
  }
}
