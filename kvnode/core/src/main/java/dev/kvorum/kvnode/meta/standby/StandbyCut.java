package dev.kvorum.kvnode.meta.standby;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * The moment of the source that a round brings to a standby.
 *
 * @param atMillis its date in the source's cluster
 * @param earliestMillis the standby's cluster had this date before the cut was made
 * @param latestMillis and at most this date when the cut was made
 * @param shards in the order of their hashes
 * @param settings those of the source
 */
public record StandbyCut(
    long round,
    long atMillis,
    long earliestMillis,
    long latestMillis,
    List<Position> shards,
    Settings settings) {
  public static final StandbyCut NONE =
      new StandbyCut(0, 0, 0, 0, List.of(), new Settings(0, 0, HistoryKeeps.KEYS, 0, 1, false));

  /** A cut is dated before its views are taken, so its deadlines may be so much too early. */
  private static final long DEADLINE_ERROR_MILLIS = 1_000;

  /**
   * A shard's time stands still for up to ten seconds in an election. That is not worth a copy of
   * all its keys with a TTL.
   */
  private static final long DRIFT_MILLIS_MAX = 11_000;

  /**
   * How far one shard of the source has come.
   *
   * @param wallAheadMillis what was added to its deadlines to make dates of them
   * @param driftMillis by so much that has risen since the standby got its deadlines, at most
   */
  public record Position(HashRange range, long version, long wallAheadMillis, long driftMillis) {
    public Position {
      Objects.requireNonNull(range);
      if (driftMillis < 0 || driftMillis > DRIFT_MILLIS_MAX) {
        throw new IllegalArgumentException("a drift is out of range");
      }
    }
  }

  /** The settings that the standby gets when it is promoted. */
  public record Settings(
      long defaultTtlMillis,
      long historyMillis,
      HistoryKeeps historyKeeps,
      long quotaBytes,
      int replicas,
      boolean logWrites) {
    /** A quota counts the files of all replicas. */
    public long quotaFor(int ownReplicas) {
      return replicas == ownReplicas
          ? quotaBytes
          : (long) Math.ceil((double) quotaBytes * ownReplicas / replicas);
    }

    public Settings {
      Objects.requireNonNull(historyKeeps);
      if (defaultTtlMillis < 0 || historyMillis < 0 || quotaBytes < 0 || replicas < 1) {
        throw new IllegalArgumentException("a setting is out of range");
      }
    }
  }

  public StandbyCut {
    shards = List.copyOf(shards);
    Objects.requireNonNull(settings);
  }

  /**
   * The drift of a shard in the next round. Empty if the dates of its deadlines have changed so
   * much that they are copied again (safety rule F13).
   */
  public OptionalLong driftOf(HashRange range, long wallAheadMillis) {
    LongSummaryStatistics drifts =
        shards.stream()
            .filter(before -> before.range().intersect(range).isPresent())
            .mapToLong(before -> before.driftMillis() + wallAheadMillis - before.wallAheadMillis())
            .summaryStatistics();
    return drifts.getMax() > DRIFT_MILLIS_MAX || drifts.getMin() < -DRIFT_MILLIS_MAX
        ? OptionalLong.empty()
        : OptionalLong.of(Math.max(0, drifts.getMax()));
  }

  public long highestVersion() {
    return shards.stream().mapToLong(Position::version).max().orElse(0);
  }

  /**
   * A date that the source's cluster has certainly reached when the standby's has another. By this
   * date no key expires earlier than it would have in the source (safety rule F10).
   */
  public long sourceDateAt(long ownMillis) {
    long driftMillis = shards.stream().mapToLong(Position::driftMillis).max().orElse(0);
    return atMillis + (ownMillis - latestMillis) - driftMillis - DEADLINE_ERROR_MILLIS;
  }

  /** Never less than its true age (safety rule F12). A date that has gone back doesn't hide it. */
  public long ageMillisAt(long ownMillis) {
    return Math.abs(ownMillis - earliestMillis);
  }
}
