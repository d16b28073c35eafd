package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.meta.shards.ShardTiles;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Says from which survivors the fenced shards of a keyspace are to be filled, in place of an
 * earlier choice. A shard is cut in two where a survivor has only a part of its range, as one from
 * before a merge has.
 */
public record ChooseSurvivors(long keyspace, List<Choice> choices)
    implements MetaCommand.StateChange {

  /**
   * @param range within one fenced shard for which no successor has been asked yet
   * @param index of the last entry in the survivor's log
   */
  public record Choice(HashRange range, long replica, long index) {}

  public ChooseSurvivors {
    choices = List.copyOf(choices);
  }

  @Override
  public ClusterState applyUnversioned(ClusterState before) {
    return before.keyspace(keyspace).flatMap(found -> chooseAll(before, found)).orElse(before);
  }

  /** Whether it has been applied to a state, and nothing has changed the choice since. */
  public boolean isRecordedIn(ClusterState state) {
    return state
        .keyspace(keyspace)
        .flatMap(found -> chooseAll(state, found))
        .filter(
            again ->
                Set.copyOf(again.recoveries().sources())
                    .equals(Set.copyOf(state.recoveries().sources())))
        .isPresent();
  }

  private Optional<ClusterState> chooseAll(ClusterState before, Keyspace found) {
    List<ShardDescriptor> open = LossCommand.awaitingSuccessor(before, found.name());
    ClusterState after = before.with(before.recoveries().withoutSourcesOf(open));
    for (Choice choice : choices) {
      if (!fits(after, found, choice)) {
        return Optional.empty();
      }
      after = cut(cut(after, found, choice.range().from()), found, choice.range().to());
      long shard = shardAt(after, found, choice.range().from()).id();
      var source = new Recoveries.Source(shard, choice.replica(), choice.index());
      after = after.with(after.recoveries().with(source));
    }
    return Optional.of(after);
  }

  private static boolean fits(ClusterState state, Keyspace found, Choice choice) {
    ShardDescriptor shard = shardAt(state, found, choice.range().from());
    return shard.phase() == ShardPhase.LOST
        && choice.range().to() <= shard.range().to()
        && state.recoveries().sourceOf(shard).isEmpty()
        && state.recoveries().survivorsOf(found).stream()
            .anyMatch(survivor -> survivor.replica() == choice.replica());
  }

  /** Makes a shard begin at a hash, unless one does. */
  private static ClusterState cut(ClusterState state, Keyspace found, long hash) {
    if (hash == HashRange.END) {
      return state;
    }
    ShardDescriptor whole = shardAt(state, found, hash);
    if (whole.range().from() == hash) {
      return state;
    }
    ShardDescriptor upper =
        ShardDescriptor.first(
            state.next().shard(),
            found.name(),
            new HashRange(hash, whole.range().to()),
            List.of(),
            ShardPhase.LOST);
    return state
        .with(
            whole
                .withReplacedStep(ShardChange.NONE)
                .with(new HashRange(whole.range().from(), hash)))
        .with(upper.with(whole.settings()))
        .with(state.next().afterShard());
  }

  private static ShardDescriptor shardAt(ClusterState state, Keyspace found, long hash) {
    return ShardTiles.of(state.shardsOf(found.name())).at((int) hash);
  }
}
