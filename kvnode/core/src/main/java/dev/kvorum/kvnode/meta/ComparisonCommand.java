package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.meta.shards.DifferingKey;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.function.UnaryOperator;

/** Commands that ask for comparisons of replicas, and record how they end. */
public sealed interface ComparisonCommand extends MetaCommand.StateChange {
  /**
   * Asks to compare all shards once more. It builds on nothing: a node with an old map would name a
   * round that is over, and a repeat only costs another comparison.
   */
  record Requested() implements ComparisonCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before.withComparisonRound(before.comparisonRound() + 1);
    }
  }

  /**
   * What a comparison began with. Its end changes nothing once the shard has had another step or
   * another comparison, so that a late result never clears a suspect that was found since.
   */
  record Attempt(long shard, long epoch, long round, ShardComparison before) {
    public static Attempt of(ClusterState state, ShardDescriptor shard) {
      return new Attempt(shard.id(), shard.epoch(), state.comparisonRound(), shard.comparison());
    }

    /** Whether its end would still count. */
    public boolean isCurrent(ShardDescriptor now) {
      return now.epoch() == epoch && now.comparison().equals(before);
    }

    private ClusterState end(ClusterState state, UnaryOperator<ShardComparison> change) {
      return state
          .shard(shard)
          .filter(this::isCurrent)
          .map(found -> state.with(found.with(change.apply(before))))
          .orElse(state);
    }
  }

  /** Every voter has answered for every page of the shard. */
  record Compared(Attempt attempt, long atMillis, List<Long> suspects, List<DifferingKey> keys)
      implements ComparisonCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return attempt.end(
          before, _ -> ShardComparison.of(attempt.round(), atMillis, suspects, keys));
    }
  }

  /** A voter has not answered, so the last result stays (safety rule C9). */
  record Failed(Attempt attempt, long atMillis, String why) implements ComparisonCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return attempt.end(before, last -> last.failed(attempt.round(), atMillis, why));
    }
  }
}
