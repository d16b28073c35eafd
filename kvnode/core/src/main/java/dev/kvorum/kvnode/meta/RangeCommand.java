package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.meta.Operation.Merge;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/** Commands that split and merge shards. */
public sealed interface RangeCommand extends MetaCommand.StateChange {

  /**
   * Begins to split a shard: a new one gets all that is at and above a hash. Its replicas are on
   * the same nodes.
   *
   * @param operation the resharding that wants it; if that has ended, this comes too late
   */
  record BeginSplit(long operation, long shard, long epoch, long at) implements RangeCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .readyForStep(shard, epoch)
          .filter(found -> isReshaped(before, operation, found))
          .filter(found -> before.hasNoOperation(found))
          .filter(found -> found.range().from() < at && at < found.range().to())
          .filter(found -> before.shardsAtOnce(found.keyspace()) < ClusterState.SHARDS_AT_ONCE_MAX)
          .map(found -> split(before, found))
          .orElse(before);
    }

    private ClusterState split(ClusterState before, ShardDescriptor parent) {
      long id = before.next().shard();
      long replica = before.next().replica();
      List<Placement> places = new ArrayList<>();
      for (Placement beside : parent.replicas()) {
        places.add(new Placement(replica + places.size(), beside.node(), IntendedRole.VOTER));
      }
      var child =
          ShardDescriptor.first(
                  id,
                  parent.keyspace(),
                  new HashRange(at, parent.range().to()),
                  places,
                  ShardPhase.PLANNED)
              .with(parent.settings());
      return before
          .with(parent.withNextStep(new ShardChange.Split(at, id)))
          .with(child)
          .with(before.next().afterReplicas(places.size()).afterShard());
    }
  }

  /**
   * Begins to merge a shard with the one above it, the donor: neither gets another step, and the
   * donor is to stop serving.
   *
   * @param operation the resharding that wants it; if that has ended, this comes too late
   */
  record BeginMerge(
      long operation,
      long receiver,
      long receiverEpoch,
      long donor,
      long donorEpoch,
      String because,
      long atMillis)
      implements RangeCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      Optional<ShardDescriptor> lower = before.readyForStep(receiver, receiverEpoch);
      Optional<ShardDescriptor> upper = before.readyForStep(donor, donorEpoch);
      return lower.isPresent()
              && upper.isPresent()
              && areMergeable(before, lower.get(), upper.get())
          ? begin(before, upper.get())
          : before;
    }

    private boolean areMergeable(
        ClusterState before, ShardDescriptor lower, ShardDescriptor upper) {
      return isReshaped(before, operation, lower)
          && lower.keyspace().equals(upper.keyspace())
          && lower.range().to() == upper.range().from()
          && lower.settings().equals(upper.settings())
          && before.hasNoOperation(lower)
          && before.hasNoOperation(upper)
          && new HashSet<>(lower.nodes()).equals(new HashSet<>(upper.nodes()));
    }

    private ClusterState begin(ClusterState before, ShardDescriptor upper) {
      long id = before.next().operation();
      OperationTimeline operationTimeline =
          OperationTimeline.of(OperationCause.RESHARD, because, OperationPhase.FREEZING, atMillis);
      Operation wanting = before.operation(operation).orElseThrow();
      return before
          .with(upper.withNextStep(new ShardChange.Freeze(id)))
          .with(wanting.entered(OperationPhase.MERGING, atMillis))
          .with(new Merge(id, operationTimeline, receiver, donor, 0))
          .with(before.next().afterOperation());
    }
  }

  /**
   * The one decision of a merge, in favour: from here on it can't be aborted (safety rule 21).
   *
   * @param frozenIndex of the donor's log, which each of its replicas has
   */
  record Absorb(long operation, long frozenIndex, long atMillis) implements RangeCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return undecided(before, operation).map(merge -> decide(before, merge)).orElse(before);
    }

    private ClusterState decide(ClusterState before, Merge merge) {
      ShardDescriptor lower = before.shard(merge.receiver()).orElseThrow();
      ShardDescriptor upper = before.shard(merge.donor()).orElseThrow();
      ShardDescriptor absorbing =
          lower.withNextStep(new ShardChange.Absorb(operation, merge.donor(), frozenIndex));
      return before
          .with(absorbing)
          .with(upper.settled().with(ShardPhase.FROZEN))
          .with(merge.absorbingWith(absorbing.epoch()).entered(OperationPhase.ABSORBING, atMillis));
    }
  }

  /** The one decision of a merge, against it: the donor is to serve again. */
  record Unfreeze(long operation, long atMillis) implements RangeCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return undecided(before, operation).map(merge -> decide(before, merge)).orElse(before);
    }

    private ClusterState decide(ClusterState before, Merge merge) {
      ShardDescriptor upper = before.shard(merge.donor()).orElseThrow();
      return before
          .with(upper.withReplacedStep(new ShardChange.Unfreeze(operation)))
          .with(merge.entered(OperationPhase.UNFREEZING, atMillis));
    }
  }

  /** Deletes the donor, when every replica of the receiver has taken over its data. */
  record Retire(long operation, long atMillis) implements RangeCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return merge(before, operation, OperationPhase.ADOPTING)
          .map(
              merge ->
                  before
                      .withoutShard(merge.donor())
                      .with(merge.entered(OperationPhase.RETIRED, atMillis)))
          .orElse(before);
    }
  }

  private static Optional<Merge> undecided(ClusterState state, long operation) {
    return merge(state, operation, OperationPhase.FREEZING);
  }

  private static Optional<Merge> merge(ClusterState state, long operation, OperationPhase phase) {
    return state
        .merges()
        .filter(merge -> merge.id() == operation && merge.phase() == phase)
        .findFirst();
  }

  /** Whether the operation is the one that reshapes the shard's keyspace. */
  private static boolean isReshaped(ClusterState state, long operation, ShardDescriptor shard) {
    return state
        .reshardOf(shard.keyspace())
        .filter(reshard -> reshard.id() == operation)
        .isPresent();
  }
}
