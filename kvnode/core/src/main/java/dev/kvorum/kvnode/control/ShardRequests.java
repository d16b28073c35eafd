package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.control.ClusterControl.AdminRequest;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.FinishedOperation;
import dev.kvorum.kvnode.meta.KeyspaceValidation;
import dev.kvorum.kvnode.meta.MemberCommand.BeginMove;
import dev.kvorum.kvnode.meta.MemberCommand.BeginReplace;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.Operation.Merge;
import dev.kvorum.kvnode.meta.Operation.Move;
import dev.kvorum.kvnode.meta.Operation.Reshard;
import dev.kvorum.kvnode.meta.OperationCause;
import dev.kvorum.kvnode.meta.OperationCommand.Abort;
import dev.kvorum.kvnode.meta.OperationCommand.WantShards;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.OperationPhase;
import dev.kvorum.kvnode.meta.RangeCommand.Unfreeze;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.RequestValidation;
import dev.kvorum.kvnode.meta.balance.NodeRoom;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The requests of an operator that concern shards, and the operations that change them. */
public final class ShardRequests {

  private static final String ASKED = "somebody asked for it";

  private final ClusterControl control;

  ShardRequests(ClusterControl control) {
    this.control = control;
  }

  /** Changes the number of a keyspace's shards. */
  public AdminRequestOutcome reshard(String keyspace, int shards) {
    Predicate<Operation> isIt =
        operation ->
            operation instanceof Reshard reshard
                && reshard.keyspace().equals(keyspace)
                && reshard.shards() == shards;
    return control.submit(
        new AdminRequest(
            state -> reshardRefusal(state, keyspace, shards),
            state ->
                new WantShards(
                    keyspace, shards, ASKED, superseded(state, keyspace), control.checkedMillis()),
            (before, now) ->
                begun(before, now, isIt)
                    .or(
                        () ->
                            RequestValidation.hasShards(now, keyspace, shards)
                                ? Optional.of(new AdminRequestOutcome.Done(now))
                                : Optional.empty())));
  }

  /** Why a keyspace can't get this number of shards, if so. */
  public Optional<RequestRefusal> reshardRefusal(ClusterState state, String keyspace, int shards) {
    return RequestValidation.shards(state, keyspace, shards)
        .or(
            () ->
                new NodeRoom(state, control.reports())
                    .lackForReshard(keyspace, shards)
                    .map(lack -> KeyspaceValidation.noRoom(state, lack)));
  }

  /** Moves a shard's replica from one node to another. */
  public AdminRequestOutcome move(long shard, long from, long to) {
    Predicate<Operation> isIt =
        operation ->
            operation instanceof Move move
                && move.shard() == shard
                && move.from() == from
                && move.to() == to;
    return control.submit(
        new AdminRequest(
            state ->
                RequestValidation.move(state, shard, from, to)
                    .or(() -> lackOfRoom(state, shard, to)),
            state -> {
              long epoch = state.shard(shard).map(ShardDescriptor::epoch).orElseThrow();
              return new BeginMove(
                  shard, epoch, from, to, OperationCause.ASKED, ASKED, control.checkedMillis());
            },
            (before, now) -> begun(before, now, isIt)));
  }

  private Optional<RequestRefusal> lackOfRoom(ClusterState state, long shard, long node) {
    return new NodeRoom(state, control.reports())
        .lackForReplica(node, state.shard(shard).orElseThrow())
        .map(lack -> RequestRefusal.conflict(lack + ": make room there, or choose another node"));
  }

  /** Deletes a shard's replica on a node, and builds it again there from the leader. */
  public AdminRequestOutcome replace(long shard, long node) {
    Predicate<Operation> isIt =
        operation ->
            operation instanceof Move move
                && move.shard() == shard
                && move.isReplacement()
                && move.to() == node;
    return control.submit(
        new AdminRequest(
            state ->
                RequestValidation.replace(state, shard, node)
                    .or(() -> lackOfRoomToReplace(state, shard, node)),
            state -> {
              ShardDescriptor found = state.shard(shard).orElseThrow();
              long old = found.replicaOn(node).orElseThrow();
              return new BeginReplace(shard, found.epoch(), old, ASKED, control.checkedMillis());
            },
            (before, now) -> begun(before, now, isIt)));
  }

  private Optional<RequestRefusal> lackOfRoomToReplace(ClusterState state, long shard, long node) {
    ShardDescriptor found = state.shard(shard).orElseThrow();
    return new NodeRoom(state, control.reports())
        .lackForReplacement(found, found.placeOn(node).orElseThrow())
        .map(lack -> RequestRefusal.conflict(lack + ": make room there, or move the replica"));
  }

  /** Aborts an operation. */
  public AdminRequestOutcome abort(long operation) {
    return control.submit(
        new AdminRequest(
            state -> RequestValidation.abort(state, operation),
            state -> givingUp(state.operation(operation).orElseThrow()),
            (_, now) ->
                isGivenUp(now, operation)
                    ? Optional.of(aborted(now, operation))
                    : Optional.empty()));
  }

  /** The old replica of a replacement may have begun to leave since this node's map was checked. */
  private static AdminRequestOutcome aborted(ClusterState now, long operation) {
    boolean isTooLate =
        now.finished(operation)
            .filter(
                ended ->
                    ended.operation() instanceof Move move
                        && move.isReplacement()
                        && move.isPastCommit())
            .isPresent();
    return isTooLate
        ? new AdminRequestOutcome.Refused(
            RequestRefusal.conflict(
                "the old replica was already being removed, and the shard gets a new one"))
        : new AdminRequestOutcome.Done(now);
  }

  /** A merge has its own command for this, which is its one decision. */
  private MetaCommand givingUp(Operation operation) {
    long id = operation.id();
    if (operation instanceof Merge) {
      return new Unfreeze(id, control.checkedMillis());
    }
    return new Abort(id, "somebody asked to give it up", receipt(id), control.checkedMillis());
  }

  /** The receipt of the resharding that a new one replaces. */
  private OperationImpact superseded(ClusterState state, String keyspace) {
    return state
        .reshardOf(keyspace)
        .map(running -> receipt(running.id()))
        .orElse(OperationImpact.NONE);
  }

  private OperationImpact receipt(long operation) {
    return control
        .clusterView()
        .map(
            observedCluster ->
                observedCluster.receipts().getOrDefault(operation, OperationImpact.NONE))
        .orElse(OperationImpact.NONE);
  }

  private static boolean isGivenUp(ClusterState now, long operation) {
    return now.finished(operation)
            .filter(ended -> ended.end() == FinishedOperation.End.ABORTED)
            .isPresent()
        || now.operation(operation)
            .map(Operation::phase)
            .filter(phase -> phase == OperationPhase.UNFREEZING || phase == OperationPhase.UNFROZEN)
            .isPresent();
  }

  /** The operation that was begun, whether it still runs or has ended since. */
  private static Optional<AdminRequestOutcome> begun(
      ClusterState before, ClusterState now, Predicate<Operation> isIt) {
    Stream<Operation> ended =
        now.finished().stream()
            .map(FinishedOperation::operation)
            .filter(operation -> operation.id() >= before.next().operation());
    return Stream.concat(now.operations().stream(), ended)
        .filter(isIt)
        .findFirst()
        .map(operation -> new AdminRequestOutcome.Begun(operation.id()));
  }
}
