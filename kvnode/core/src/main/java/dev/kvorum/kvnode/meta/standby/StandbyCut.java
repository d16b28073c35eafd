package dev.kvorum.kvnode.meta.standby;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import java.util.List;
import java.util.Objects;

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
      new StandbyCut(0, 0, 0, 0, List.of(), new Settings(0, 0, HistoryKeeps.KEYS, 0, false));

  /** A cut is dated before its views are taken, so its deadlines may be so much too early. */
  private static final long DEADLINE_ERROR_MILLIS = 1_000;

  /**
   * How far one shard of the source has come.
   *
   * @param wallAheadMillis what was added to its deadlines to make dates of them
   */
  public record Position(HashRange range, long version, long wallAheadMillis) {
    public Position {
      Objects.requireNonNull(range);
    }
  }

  /** The settings that the standby gets when it is promoted. */
  public record Settings(
      long defaultTtlMillis,
      long historyMillis,
      HistoryKeeps historyKeeps,
      long quotaBytes,
      boolean logWrites) {
    public Settings {
      Objects.requireNonNull(historyKeeps);
      if (defaultTtlMillis < 0 || historyMillis < 0 || quotaBytes < 0) {
        throw new IllegalArgumentException("a setting is negative");
      }
    }
  }

  public StandbyCut {
    shards = List.copyOf(shards);
    Objects.requireNonNull(settings);
  }

  public long highestVersion() {
    return shards.stream().mapToLong(Position::version).max().orElse(0);
  }

  /**
   * A date that the source's cluster has certainly reached when the standby's has another. By this
   * date no key expires earlier than it would have in the source (safety rule F10).
   */
  public long sourceDateAt(long ownMillis) {
    return atMillis + (ownMillis - latestMillis) - DEADLINE_ERROR_MILLIS;
  }

  /** Never less than its true age (safety rule F12). A date that has gone back doesn't hide it. */
  public long ageMillisAt(long ownMillis) {
    return Math.abs(ownMillis - earliestMillis);
  }
}
