package dev.kvorum.kvnode.meta.status;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Whether the replicas of all shards are equal, as far as meta knows.
 *
 * @param reason why they aren't known to be equal; empty if they are
 * @param running whether shards still wait for a comparison that was asked for, or that follows the
 *     replacement of a replica
 * @param shards those that can be compared, and all others that have a suspect
 * @param shardsCompared how many of them have a result, and wait for no other
 * @param overdue the ids of the shards that the schedule should have compared by now
 * @param oldestAtMillis of the results; empty while a shard has none
 */
public record ComparisonSummary(
    Verdict verdict,
    String reason,
    long round,
    boolean running,
    List<ShardDescriptor> shards,
    int shardsCompared,
    List<Long> overdue,
    OptionalLong oldestAtMillis) {
  /** Stands for the interval where comparisons are only made on demand. */
  private static final Duration INTERVAL_IF_OFF = Duration.ofDays(1);

  public enum Verdict {
    EQUAL,
    DIFFERENT,
    UNKNOWN
  }

  /**
   * @param interval between scheduled comparisons; a result counts for two of them
   */
  public static ComparisonSummary of(
      ClusterState state, Optional<Duration> interval, long nowMillis) {
    List<ShardDescriptor> shards =
        state.shards().stream()
            .filter(
                shard ->
                    isComparable(state, shard)
                        || shard.phase().owns() && !shard.suspects().isEmpty())
            .toList();
    long suspects = shards.stream().mapToLong(shard -> shard.suspects().size()).sum();
    long validMillis = 2 * interval.orElse(INTERVAL_IF_OFF).toMillis();
    Optional<String> reason =
        suspects > 0
            ? Optional.of(
                suspects == 1
                    ? "1 replica differs from the others"
                    : suspects + " replicas differ from the others")
            : doubt(shards, nowMillis, validMillis);
    return new ComparisonSummary(
        suspects > 0 ? Verdict.DIFFERENT : reason.isPresent() ? Verdict.UNKNOWN : Verdict.EQUAL,
        reason.orElse(""),
        state.comparisonRound(),
        shards.stream().anyMatch(shard -> isComparable(state, shard) && isAwaited(state, shard)),
        shards,
        (int)
            shards.stream()
                .filter(shard -> shard.comparison().hasResult() && !isAwaited(state, shard))
                .count(),
        shards.stream()
            .filter(shard -> interval.isPresent() && isComparable(state, shard))
            .filter(shard -> isOverdue(shard.comparison(), nowMillis, validMillis))
            .map(ShardDescriptor::id)
            .toList(),
        shards.stream().allMatch(shard -> shard.comparison().hasResult())
            ? shards.stream().mapToLong(shard -> shard.comparison().atMillis()).min()
            : OptionalLong.empty());
  }

  /**
   * Meta's JSON depends on the build that wrote it, and leaderless replicas may differ. A shard
   * whose second voter is being replaced still counts.
   */
  public static boolean isComparable(ClusterState state, ShardDescriptor shard) {
    return !shard.isMeta()
        && shard.phase().owns()
        && shard.settings().isOpen()
        && (shard.voters().size() > 1 || shard.comparison().outdated())
        && !state.isLeaderless(shard);
  }

  /** Whether a comparison is due whatever the schedule says. */
  public static boolean isAwaited(ClusterState state, ShardDescriptor shard) {
    ShardComparison last = shard.comparison();
    return last.triedRound() < state.comparisonRound() || last.outdated() && !last.hasFailed();
  }

  private static Optional<String> doubt(
      List<ShardDescriptor> shards, long nowMillis, long validMillis) {
    if (shards.isEmpty()) {
      return Optional.of("no shard of a serving Raft keyspace has two replicas to compare");
    }
    return shards.stream()
        .flatMap(shard -> doubt(shard, nowMillis, validMillis).stream())
        .findFirst();
  }

  /** A failed attempt of the schedule leaves a recent result valid; one on request doesn't. */
  private static Optional<String> doubt(ShardDescriptor shard, long nowMillis, long validMillis) {
    ShardComparison last = shard.comparison();
    String what;
    if (!last.hasResult()) {
      what = "has not been compared yet";
    } else if (last.outdated()) {
      what = "has not been compared since a replica was replaced";
    } else if (isOverdue(last, nowMillis, validMillis)) {
      what = "has not been compared for more than two intervals";
    } else if (last.failure().round() > last.round()) {
      what = "could not be compared";
    } else {
      return Optional.empty();
    }
    return Optional.of(
        "shard " + shard.id() + " " + what + (last.hasFailed() ? ": " + last.failure().why() : ""));
  }

  /** A shard without any result may be new, so it counts only once two attempts have failed. */
  private static boolean isOverdue(ShardComparison last, long nowMillis, long validMillis) {
    return last.hasResult()
        ? Math.abs(nowMillis - last.atMillis()) > validMillis
        : last.failure().count() > 1;
  }
}
