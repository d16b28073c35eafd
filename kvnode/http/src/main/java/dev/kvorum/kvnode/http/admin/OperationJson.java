package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.OperationInfo;
import dev.kvorum.client.admin.OperationList;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.FinishedOperation;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.Operation.Merge;
import dev.kvorum.kvnode.meta.Operation.Move;
import dev.kvorum.kvnode.meta.Operation.Reshard;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.OperationTimeline;
import dev.kvorum.kvnode.meta.balance.BlockedOperation;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Running and finished operations as JSON. Times are Unix milliseconds by the clock of the node
 * that led meta then.
 */
final class OperationJson {

  private OperationJson() {}

  /** All running operations, and the last finished ones, newest first. */
  static OperationList all(ClusterState state, Optional<ObservedCluster> observed) {
    return new OperationList(
        running(state, observed),
        state.finished().reversed().stream().map(OperationJson::ended).toList());
  }

  static List<OperationInfo> running(ClusterState state, Optional<ObservedCluster> observed) {
    return state.operations().stream().map(one -> running(one, state, observed)).toList();
  }

  private static OperationInfo running(
      Operation operation, ClusterState state, Optional<ObservedCluster> observed) {
    List<BlockedOperation> waiting =
        observed.map(ObservedCluster::waiting).orElse(List.of()).stream()
            .filter(each -> concerns(each, operation, state))
            .toList();
    return describe(
        operation,
        Optional.of(OperationProgress.of(operation, state, observed)),
        Optional.of(ClusterJson.waiting(waiting)),
        Optional.empty(),
        observed.map(seen -> seen.receipts().get(operation.id())));
  }

  /** An operation that is known to exist. */
  static OperationInfo of(long id, ClusterState state, Optional<ObservedCluster> observed) {
    return state
        .operation(id)
        .map(one -> running(one, state, observed))
        .orElseGet(() -> ended(state.finished(id).orElseThrow()));
  }

  private static OperationInfo ended(FinishedOperation ended) {
    return describe(
        ended.operation(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(ended),
        Optional.of(ended.receipt()));
  }

  private static OperationInfo describe(
      Operation operation,
      Optional<String> progress,
      Optional<List<OperationInfo.Waiting>> waiting,
      Optional<FinishedOperation> ended,
      Optional<OperationImpact> impact) {
    Optional<Move> move = as(Move.class, operation);
    Optional<Merge> merge = as(Merge.class, operation);
    Optional<Reshard> reshard = as(Reshard.class, operation);
    OperationTimeline course = operation.course();
    return new OperationInfo(
        Labels.id(operation.id()),
        Labels.kind(operation),
        ended.map(each -> Labels.word(each.end())).orElse("running"),
        move.map(Move::shard).map(Labels::id),
        move.map(Move::from).filter(from -> from != Operation.NOWHERE).map(Labels::id),
        move.map(Move::to).map(Labels::id),
        move.filter(Move::isReplacement).map(Move::replaces).map(Labels::id),
        merge.map(Merge::receiver).map(Labels::id),
        merge.map(Merge::donor).map(Labels::id),
        reshard.map(Reshard::keyspace),
        reshard.map(Reshard::shards),
        Labels.word(course.cause()),
        course.because(),
        Labels.word(operation.phase()),
        course.phases().stream()
            .map(each -> new OperationInfo.PhaseStart(Labels.word(each.phase()), each.atMillis()))
            .toList(),
        progress,
        waiting,
        ended.map(FinishedOperation::why).filter(why -> !why.isEmpty()),
        ended.map(FinishedOperation::endedAtMillis),
        ended.map(each -> Math.max(0, each.endedAtMillis() - course.begunAtMillis())),
        impact.map(OperationJson::receipt));
  }

  private static <T> Optional<T> as(Class<T> kind, Operation operation) {
    return Optional.of(operation).filter(kind::isInstance).map(kind::cast);
  }

  private static OperationInfo.Receipt receipt(OperationImpact impact) {
    return new OperationInfo.Receipt(
        Optional.of(impact.sinceMillis()).filter(since -> since > 0),
        impact.requests(),
        impact.failed(),
        impact.longestPauseMillis(),
        impact.bytesMoved());
  }

  /** An entry without shards concerns all of them. */
  private static boolean concerns(
      BlockedOperation blockedOperation, Operation operation, ClusterState state) {
    Set<Long> shards = operation.shardsIn(state);
    return blockedOperation.shards().isEmpty()
        || blockedOperation.shards().stream().anyMatch(shards::contains);
  }
}
