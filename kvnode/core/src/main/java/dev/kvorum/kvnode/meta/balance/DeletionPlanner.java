package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.leaderless.Version;
import dev.kvorum.kvnode.meta.MemberCommand.SettleDeletions;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.LeaderlessReport;
import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.Optional;

/**
 * Lets leaderless shards forget their deletions after a while, in two steps. The first closes old
 * versions for new writes. When every replica on the map has compared its keys with all others
 * since, none has an older value left, and the second step lets them forget (rule L9). A replica
 * that is away holds that up: otherwise it comes back after a month with the value that was
 * deleted. The times are those of the versions, which may be ahead of the date.
 */
final class DeletionPlanner {

  /** A shard with so many deletions doesn't wait for its time. */
  private static final long DELETIONS_MAX = 100_000;

  /** The part of the time for which deletions are kept that a write may be on its way. */
  private static final int PART_OPEN = 12;

  private DeletionPlanner() {}

  static Optional<BalancerStep> next(BalancerContext balancerContext) {
    return balancerContext.serving().stream()
        .filter(balancerContext.state()::isLeaderless)
        .filter(balancerContext::isFree)
        .flatMap(shard -> next(balancerContext, shard).stream())
        .findFirst();
  }

  private static Optional<BalancerStep> next(
      BalancerContext balancerContext, ShardDescriptor shard) {
    DeletionBounds now = shard.deletions();
    if (now.forgotten() < now.closed()) {
      return haveAll(balancerContext, shard)
          ? settle(
              balancerContext,
              shard,
              new DeletionBounds(now.closed(), now.closed()),
              "all replicas have its old deletions")
          : Optional.empty();
    }
    List<LeaderlessReport> reports =
        balancerContext.ownReports(shard).flatMap(report -> report.leaderless().stream()).toList();
    long deletions = reports.stream().mapToLong(LeaderlessReport::deletions).max().orElse(0);
    long time = reports.stream().mapToLong(LeaderlessReport::clockMillis).min().orElse(0);
    long kept = balancerContext.limits().deletionsKeptMillis();
    long open = kept / PART_OPEN;
    long pause = deletions > DELETIONS_MAX ? 2 * open : kept; // the bound has to move on
    long closed = Version.firstAt(time - open);
    return deletions > 0 && time >= Version.millisOf(now.closed()) + pause
        ? settle(
            balancerContext,
            shard,
            new DeletionBounds(closed, now.forgotten()),
            "it has %d deletions".formatted(deletions))
        : Optional.empty();
  }

  private static boolean haveAll(BalancerContext balancerContext, ShardDescriptor shard) {
    return shard.replicas().stream()
        .allMatch(
            place ->
                balancerContext
                    .ownReport(shard, place)
                    .filter(report -> report.isWhole(shard.epoch()))
                    .isPresent());
  }

  private static Optional<BalancerStep> settle(
      BalancerContext balancerContext, ShardDescriptor shard, DeletionBounds next, String because) {
    return balancerContext.commit(
        new SettleDeletions(shard.id(), shard.epoch(), next, balancerContext.now()), because);
  }
}
