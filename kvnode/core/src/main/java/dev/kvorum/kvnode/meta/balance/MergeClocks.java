package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardClock;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Compares the times of two shards that are to merge below feature level 6 (safety rule A9). If the
 * donor has keys with a TTL, the merged shard goes on with the later time, and the keys of the
 * other shard lose the difference.
 */
final class MergeClocks {

  private static final long TIME_LOST_MAX_MILLIS = 200;

  private MergeClocks() {}

  /** A receiver without deadlines may be behind: it jumps to the donor's time. */
  static boolean agree(BalancerContext context, ShardDescriptor receiver, ShardDescriptor donor) {
    return holds(
        context, receiver, donor, (own, other) -> !losesTime(own, other) && !losesTime(other, own));
  }

  private static boolean losesTime(ShardClock shard, ShardClock other) {
    return shard.hasDeadlines() && other.millis() - shard.millis() > TIME_LOST_MAX_MILLIS;
  }

  /**
   * Whether the receiver's log has come close to the time of a frozen donor. Otherwise the receiver
   * gets its first key with a TTL after the decision, or its nodes restart and its time goes back.
   */
  static boolean isLogged(
      BalancerContext context, ShardDescriptor receiver, ShardDescriptor donor) {
    return holds(
        context,
        receiver,
        donor,
        (own, other) -> other.loggedMillis() - own.loggedMillis() <= TIME_LOST_MAX_MILLIS);
  }

  private static boolean holds(
      BalancerContext context,
      ShardDescriptor receiver,
      ShardDescriptor donor,
      BiPredicate<ShardClock, ShardClock> ofReceiverAndDonor) {
    Optional<ShardClock> other = clock(context, donor).filter(ShardClock::hasDeadlines);
    return context.state().level() >= FeatureLevel.LOGGED_DATES
        || other.isEmpty()
        || clock(context, receiver)
            .filter(own -> ofReceiverAndDonor.test(own, other.get()))
            .isPresent();
  }

  private static Optional<ShardClock> clock(BalancerContext context, ShardDescriptor shard) {
    return context.seenOf(shard).flatMap(ShardSeen::clock);
  }
}
