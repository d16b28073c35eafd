package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.meta.Operation.Merge;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;

/**
 * The replicas of a shard have carried out what its epoch asked for, and the next step may be
 * given.
 */
public record StepCompleted(long shard, long epoch, long atMillis)
    implements MetaCommand.StateChange {

  @Override
  public ClusterState applyUnversioned(ClusterState before) {
    return before
        .shard(shard)
        .filter(found -> found.epoch() == epoch)
        .map(found -> settle(before, found))
        .orElse(before);
  }

  private ClusterState settle(ClusterState before, ShardDescriptor found) {
    return switch (found.change()) {
      case ShardChange.None _ -> before;
      case ShardChange.Learn _, ShardChange.Promote _ -> before.with(found.settled());
      case ShardChange.Leave _ ->
          before.with(before.isLeaderless(found) ? found.settled() : withoutLeaving(before, found));
      case ShardChange.Split split -> settle(before, found, split);
      // The next command is the merge's decision, which has the index of the freeze.
      case ShardChange.Freeze _ -> before;
      case ShardChange.Unfreeze(long operation) ->
          enter(before.with(found.settled()), operation, OperationPhase.UNFROZEN);
      case ShardChange.Absorb absorb -> settle(before, found, absorb);
      // A new shard serves from now on.
      case ShardChange.Configure _ ->
          withoutPredecessor(before, found).with(found.settled().with(ShardPhase.ACTIVE));
    };
  }

  private static ClusterState withoutPredecessor(ClusterState before, ShardDescriptor found) {
    return before
        .withSameRange(found)
        .filter(other -> other.phase().isFenced())
        .map(lost -> before.withoutShard(lost.id()))
        .orElse(before);
  }

  private static ShardDescriptor withoutLeaving(ClusterState before, ShardDescriptor found) {
    ShardDescriptor rest = found.settled().withoutLeaving();
    boolean isRepair =
        rest.suspects().size() < found.suspects().size()
            || before.moveOf(found.id()).filter(Operation.Move::isReplacement).isPresent();
    return isRepair ? rest.with(found.comparison().afterRepair(rest)) : rest;
  }

  private static ClusterState settle(
      ClusterState before, ShardDescriptor parent, ShardChange.Split split) {
    ShardDescriptor child = before.shard(split.child()).orElseThrow();
    return before
        .with(parent.settled().with(new HashRange(parent.range().from(), split.at())))
        .with(child.with(ShardPhase.ACTIVE).with(parent.comparison().copied(parent, child)));
  }

  private ClusterState settle(
      ClusterState before, ShardDescriptor receiver, ShardChange.Absorb absorb) {
    ShardDescriptor donor = before.shard(absorb.donor()).orElseThrow();
    HashRange both = new HashRange(receiver.range().from(), donor.range().to());
    ShardComparison united =
        receiver.comparison().united(donor.comparison().copied(donor, receiver));
    return enter(
        before
            .with(receiver.settled().with(both).with(united))
            .with(donor.with(ShardPhase.ABSORBED)),
        absorb.operation(),
        OperationPhase.ADOPTING);
  }

  private ClusterState enter(ClusterState state, long operation, OperationPhase phase) {
    Merge merge =
        state.merges().filter(running -> running.id() == operation).findFirst().orElseThrow();
    return state.with(merge.entered(phase, atMillis));
  }
}
