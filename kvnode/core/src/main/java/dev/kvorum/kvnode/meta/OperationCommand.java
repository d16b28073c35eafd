package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.meta.FinishedOperation.End;
import dev.kvorum.kvnode.meta.Operation.Move;
import dev.kvorum.kvnode.meta.Operation.Reshard;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Optional;

/** Commands that begin, abort and end operations. */
public sealed interface OperationCommand extends MetaCommand.StateChange {

  /**
   * Changes the number of a keyspace's shards. It replaces a resharding that still runs, so an
   * operator who wants another number need not wait.
   *
   * @param superseded the receipt of the resharding that it replaces, if one runs
   */
  record WantShards(
      String keyspace, int shards, String because, OperationImpact superseded, long atMillis)
      implements OperationCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      Optional<Keyspace> known = before.keyspace(keyspace);
      boolean running =
          before.reshardOf(keyspace).filter(reshard -> reshard.shards() == shards).isPresent();
      return known.isEmpty() || running || !isPossible(before, known.get())
          ? before
          : begin(
              before
                  .withoutReshard(
                      keyspace, "%d shards are wanted now".formatted(shards), superseded, atMillis)
                  .with(known.get().wanting(shards)));
    }

    private boolean isPossible(ClusterState state, Keyspace known) {
      return !known.isLeaderless()
          && shards >= 1
          && shards <= ClusterState.SHARDS_MAX
          && KeyspaceLimits.reshard(state, known, shards).isEmpty()
          && known.settings().isOpen()
          && !state.isFounding(keyspace)
          && state.fencedShardsOf(keyspace).isEmpty();
    }

    private ClusterState begin(ClusterState before) {
      OperationTimeline operationTimeline =
          OperationTimeline.of(OperationCause.ASKED, because, OperationPhase.SPLITTING, atMillis);
      var reshard = new Reshard(before.next().operation(), operationTimeline, keyspace, shards);
      return reshard.doneIn(before)
          ? before
          : before.with(reshard).with(before.next().afterOperation());
    }
  }

  /**
   * Aborts an operation: a move leaves one replica too many at most, a resharding the shards as
   * they are. A merge ends by its own decision only.
   */
  record Abort(long operation, String why, OperationImpact receipt, long atMillis)
      implements OperationCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before.operation(operation).map(running -> abort(before, running)).orElse(before);
    }

    private ClusterState abort(ClusterState before, Operation running) {
      return switch (running) {
        case Move move -> end(before, move);
        case Operation.Merge _ -> before;
        case Reshard reshard -> end(withCurrentShardCount(before, reshard.keyspace()), reshard);
      };
    }

    private ClusterState end(ClusterState before, Operation running) {
      return before.withFinished(
          new FinishedOperation(running, End.ABORTED, why, receipt, atMillis));
    }

    private static ClusterState withCurrentShardCount(ClusterState before, String keyspace) {
      int shards = Math.min(before.shardsOf(keyspace).size(), ClusterState.SHARDS_MAX);
      return before.with(before.keyspace(keyspace).orElseThrow().wanting(shards));
    }
  }

  /** Ends a replacement in place: the replica has new state, and is no suspect any more. */
  record Rebuilt(long operation, OperationImpact receipt, long atMillis)
      implements OperationCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .moves()
          .filter(move -> move.id() == operation && move.inPlace())
          .findFirst()
          .map(move -> end(before, move))
          .orElse(before);
    }

    private ClusterState end(ClusterState before, Move move) {
      ShardDescriptor shard = before.shard(move.shard()).orElseThrow();
      return before
          .with(shard.with(shard.comparison().afterRepair(shard.without(move.replaces()))))
          .withFinished(new FinishedOperation(move, End.DONE, "", receipt, atMillis));
    }
  }

  /** Ends an operation that is done. */
  record Finish(long operation, OperationImpact receipt, long atMillis)
      implements OperationCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .operation(operation)
          .filter(running -> running.doneIn(before))
          .map(running -> before.withFinished(finished(running)))
          .orElse(before);
    }

    private FinishedOperation finished(Operation running) {
      return running.phase() == OperationPhase.UNFROZEN
          ? new FinishedOperation(running, End.ABORTED, "the donor serves again", receipt, atMillis)
          : new FinishedOperation(running, End.DONE, "", receipt, atMillis);
    }
  }
}
