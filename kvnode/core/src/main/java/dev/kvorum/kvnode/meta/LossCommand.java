package dev.kvorum.kvnode.meta;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.kvorum.kvnode.meta.FinishedOperation.End;
import dev.kvorum.kvnode.meta.json.NodeIdJson;
import dev.kvorum.kvnode.meta.json.OmittedIfDefault;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.List;
import java.util.Set;

/** Commands by which a keyspace goes on after the loss of shards (safety rules D4 to D7). */
public sealed interface LossCommand extends MetaCommand.StateChange {
  record ShardEpoch(long shard, long epoch) {}

  /**
   * Takes all replicas from some shards, and keeps the dead nodes that had some from coming back.
   * It changes nothing if a node has come back, or a shard has had a step. The other nodes keep
   * their replicas as {@link Survivor}s. A shard that is fenced again loses its source, and the
   * successor that was being filled.
   */
  record Fence(
      long keyspace,
      List<ShardEpoch> shards,
      @JsonSerialize(contentUsing = NodeIdJson.Writer.class)
          @JsonDeserialize(contentUsing = NodeIdJson.Reader.class)
          List<Long> nodes,
      long atMillis)
      implements LossCommand {
    private static final String WHY = "a shard is lost";

    public Fence {
      shards = List.copyOf(shards);
      nodes = List.copyOf(nodes);
    }

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .keyspace(keyspace)
          .map(Keyspace::name)
          .filter(name -> isPossible(before, name))
          .map(name -> fence(before, name))
          .orElse(before);
    }

    private boolean isPossible(ClusterState state, String name) {
      List<ShardEpoch> current =
          state.shardsOf(name).stream()
              .map(shard -> new ShardEpoch(shard.id(), shard.epoch()))
              .toList();
      return !state.hasNeverServed(name)
          && !shards.isEmpty()
          && current.containsAll(shards)
          && nodes.stream().allMatch(state::isDead)
          && state
              .merges()
              .filter(merge -> merge.phase() == OperationPhase.ABSORBING)
              .allMatch(merge -> has(merge.receiver()) == has(merge.donor()));
    }

    private ClusterState fence(ClusterState before, String name) {
      ClusterState after = before;
      for (Operation operation : before.operations()) {
        if (operation.shardsIn(before).stream().anyMatch(this::has)) {
          after = end(after, operation);
        }
      }
      for (ShardDescriptor shard : before.shardsOf(name)) {
        if (has(shard.id())) {
          after = fence(after, shard);
        }
      }
      for (long node : nodes) {
        after = after.withRemoved(node);
      }
      return after.with(after.recoveries().with(survivors(before)));
    }

    private List<Survivor> survivors(ClusterState before) {
      Keyspace found = before.keyspace(keyspace).orElseThrow();
      return before.level() < ReplayLevels.SURVIVORS || found.isLeaderless()
          ? List.of()
          : Survivor.leftBy(before, found, shards.stream().map(ShardEpoch::shard).toList(), nodes);
    }

    private static ClusterState fence(ClusterState before, ShardDescriptor shard) {
      ClusterState after =
          before.unopenedHeirOf(shard).map(heir -> before.withoutShard(heir.id())).orElse(before);
      return after
          .with(after.recoveries().withoutSourcesOf(List.of(shard)))
          .with(
              shard
                  .withReplacedStep(ShardChange.NONE)
                  .with(List.of())
                  .with(ShardComparison.NONE)
                  .with(ShardPhase.LOST));
    }

    /** A sound donor serves again, and an absorbed one goes with its receiver. */
    private ClusterState end(ClusterState before, Operation operation) {
      if (!(operation instanceof Operation.Merge merge)) {
        return new OperationCommand.Abort(operation.id(), WHY, OperationImpact.NONE, atMillis)
            .applyUnversioned(before);
      }
      var aborted = new FinishedOperation(merge, End.ABORTED, WHY, OperationImpact.NONE, atMillis);
      if (merge.phase() == OperationPhase.ADOPTING) {
        return before.withoutShard(merge.donor()).withFinished(aborted);
      }
      return has(merge.donor())
          ? before.withFinished(aborted)
          : new RangeCommand.Unfreeze(merge.id(), atMillis).applyUnversioned(before);
    }

    private boolean has(long shard) {
      return shards.stream().anyMatch(each -> each.shard() == shard);
    }
  }

  /**
   * Asks for new shards in place of the fenced ones. These abort the transactions that the lost
   * ones were to decide, unless they get the decision from a survivor.
   *
   * @param shards whose transactions are saved; it changes nothing if another one is fenced by now
   * @param sources the replicas that were chosen when these were saved; it changes nothing if
   *     others are by now
   */
  record Replace(
      long keyspace, List<Long> shards, @OmittedIfDefault List<Long> sources, long atMillis)
      implements LossCommand {
    public Replace {
      shards = List.copyOf(shards);
      sources = List.copyOf(sources);
    }

    /**
     * Whether the shards that await a successor are to be filled from these replicas. If none does,
     * the successors that were asked for must use them all.
     */
    public static boolean hasSources(ClusterState state, String keyspace, List<Long> replicas) {
      List<ShardDescriptor> lost = awaitingSuccessor(state, keyspace);
      return lost.isEmpty()
          ? state
              .recoveries()
              .replicasChosenFor(state.fencedShardsOf(keyspace))
              .containsAll(replicas)
          : state.recoveries().replicasChosenFor(lost).equals(Set.copyOf(replicas));
    }

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .keyspace(keyspace)
          .map(Keyspace::name)
          .filter(
              name ->
                  before.fencedShardsOf(name).stream()
                      .allMatch(shard -> shards.contains(shard.id())))
          .filter(name -> hasSources(before, name, sources))
          .map(name -> askForSuccessors(before, name, atMillis))
          .orElse(before);
    }
  }

  /** Places the successor of a fenced shard, which goes when the successor is founded. */
  record Found(long shard, KeyspaceCommand.ShardNodes successor) implements LossCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .shard(shard)
          .filter(lost -> isDue(before, lost) && successor.areUsableIn(before))
          .map(
              lost ->
                  KeyspaceStep.found(
                      before,
                      before.keyspace(lost.keyspace()).orElseThrow(),
                      lost.range(),
                      successor.nodes()))
          .orElse(before);
    }

    public static boolean isDue(ClusterState state, ShardDescriptor shard) {
      return shard.phase() == ShardPhase.REPLACING && state.withSameRange(shard).isEmpty();
    }
  }

  /** Asks for empty successors, for a keyspace that is to be closed. */
  static ClusterState replaceFenced(ClusterState before, String name, long atMillis) {
    Recoveries rest = before.recoveries().withoutSourcesOf(awaitingSuccessor(before, name));
    return askForSuccessors(before.with(rest), name, atMillis);
  }

  /** The fenced shards for which nobody has asked for a successor yet. */
  static List<ShardDescriptor> awaitingSuccessor(ClusterState state, String keyspace) {
    return state.allShardsOf(keyspace).filter(shard -> shard.phase() == ShardPhase.LOST).toList();
  }

  /** The versions of the whole keyspace jump, as nobody knows those of the lost shards. */
  private static ClusterState askForSuccessors(ClusterState before, String name, long atMillis) {
    List<ShardDescriptor> lost = awaitingSuccessor(before, name);
    if (lost.isEmpty()) {
      return before;
    }
    Keyspace keyspace = before.keyspace(name).orElseThrow();
    NextIds next = before.next().afterLossAt(atMillis, before.level());
    ClusterState after =
        before.with(next).with(keyspace.with(keyspace.settings().above(next.version())));
    for (ShardDescriptor shard : lost) {
      after = after.with(shard.with(ShardPhase.REPLACING));
    }
    return after;
  }
}
