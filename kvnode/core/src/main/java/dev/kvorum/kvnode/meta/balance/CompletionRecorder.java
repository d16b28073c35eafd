package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.NodeCommand.NodeDied;
import dev.kvorum.kvnode.meta.NodeCommand.NodeRemoved;
import dev.kvorum.kvnode.meta.NodeCommand.NodeRevived;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.OperationCommand.Finish;
import dev.kvorum.kvnode.meta.StepCompleted;
import dev.kvorum.kvnode.meta.StopPermitCommand.EndPermit;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.nodes.StopPermit;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.raft.LogPosition;
import java.util.Optional;

/**
 * Records in meta what is done: steps, operations and permits, and which nodes have died or come
 * back.
 */
final class CompletionRecorder {

  /** Enough for a new coordinator to hear from all nodes that run. */
  private static final long REPLACED_AFTER_MILLIS = 2_000;

  private CompletionRecorder() {}

  static Optional<BalancerStep> next(BalancerContext balancerContext) {
    return reached(balancerContext)
        .or(() -> finished(balancerContext))
        .or(() -> nodes(balancerContext))
        .or(() -> permit(balancerContext));
  }

  private static Optional<BalancerStep> reached(BalancerContext balancerContext) {
    return balancerContext.state().shards().stream()
        .filter(shard -> !shard.isSettled() && !(shard.change() instanceof ShardChange.Freeze))
        .filter(shard -> hasReached(balancerContext, shard))
        .filter(
            shard ->
                shard.phase() != ShardPhase.FOUNDING
                    || balancerContext.state().isLeaderless(shard)
                    || areFoundersDurable(balancerContext, shard))
        .findFirst()
        .flatMap(
            shard ->
                balancerContext.commit(
                    new StepCompleted(shard.id(), shard.epoch(), balancerContext.now()),
                    "shard %d has carried out epoch %d".formatted(shard.id(), shard.epoch())));
  }

  private static boolean hasReached(BalancerContext balancerContext, ShardDescriptor shard) {
    return balancerContext
        .seenOf(shard)
        .filter(seen -> seen.reached() >= shard.epoch())
        .isPresent();
  }

  /**
   * Whether every replica of a new shard has entries on its disk. From then on none of them may
   * begin the group anew (safety rule A3).
   */
  private static boolean areFoundersDurable(
      BalancerContext balancerContext, ShardDescriptor shard) {
    return shard.replicas().stream()
        .allMatch(
            place ->
                balancerContext
                    .seenOf(shard, place)
                    .filter(replica -> replica.match() > LogPosition.FOUNDING.index())
                    .isPresent());
  }

  private static Optional<BalancerStep> finished(BalancerContext balancerContext) {
    return balancerContext.state().operations().stream()
        .filter(operation -> operation.doneIn(balancerContext.state()))
        .findFirst()
        .flatMap(operation -> finish(balancerContext, operation));
  }

  private static Optional<BalancerStep> finish(
      BalancerContext balancerContext, Operation operation) {
    return balancerContext.commit(
        new Finish(
            operation.id(), balancerContext.seen().receipt(operation.id()), balancerContext.now()),
        "operation %d has ended".formatted(operation.id()));
  }

  private static Optional<BalancerStep> nodes(BalancerContext balancerContext) {
    return balancerContext.nodes().stream()
        .map(node -> node(balancerContext, node))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<BalancerStep> node(BalancerContext balancerContext, NodeInfo node) {
    ClusterObservation.NodeSeen seen = balancerContext.seenOf(node.id());
    if (node.state().isDead() && seen.reachable() && !node.givenUp()) {
      return balancerContext.commit(new NodeRevived(node.id()), node.label() + " answers again");
    }
    if (node.state().isDead()
        && balancerContext.state().isEmpty(node.id())
        && balancerContext.state().isReplaced(node)) {
      return balancerContext.commit(
          new NodeRemoved(node.id()), node.label() + " is empty, and another has its place");
    }
    return !node.state().isDead()
            && !seen.reachable()
            && seen.silentMillis() >= deadAfterMillis(balancerContext, node)
        ? balancerContext.commit(
            new NodeDied(node.id(), node.boot()),
            "%s is silent for %d s".formatted(node.label(), seen.silentMillis() / 1000))
        : Optional.empty();
  }

  /** A node that another one has replaced has lost its disk, and isn't waited for. */
  private static long deadAfterMillis(BalancerContext balancerContext, NodeInfo node) {
    boolean isReplaced =
        balancerContext
            .state()
            .successors(node)
            .filter(other -> other.address().equals(node.address())) // else both may be alive
            .anyMatch(other -> balancerContext.seenOf(other.id()).reachable());
    return Math.min(
        balancerContext.limits().deadAfterMillis(),
        isReplaced ? REPLACED_AFTER_MILLIS : Long.MAX_VALUE);
  }

  private static Optional<BalancerStep> permit(BalancerContext balancerContext) {
    return balancerContext
        .state()
        .permit()
        .filter(permit -> isOver(balancerContext, permit))
        .flatMap(
            permit ->
                balancerContext.commit(
                    new EndPermit(permit.node(), permit.untilMillis()),
                    balancerContext.label(permit.node())
                        + " is back, or its permit to stop is over"));
  }

  private static boolean isOver(BalancerContext balancerContext, StopPermit permit) {
    long left = permit.untilMillis() - balancerContext.now();
    return left <= 0
        || left > StopPermit.LONGEST_MILLIS
        || balancerContext.isDead(permit.node())
        || isBack(balancerContext, permit);
  }

  private static boolean isBack(BalancerContext balancerContext, StopPermit permit) {
    boolean restarted =
        balancerContext.node(permit.node()).filter(node -> node.boot() > permit.boot()).isPresent();
    return restarted
        && balancerContext.seenOf(permit.node()).reachable()
        && balancerContext.state().shards().stream()
            .allMatch(shard -> isCaughtUpOn(balancerContext, shard, permit.node()));
  }

  private static boolean isCaughtUpOn(
      BalancerContext balancerContext, ShardDescriptor shard, long node) {
    return shard
        .placeOn(node)
        .filter(_ -> shard.phase().owns())
        .map(place -> balancerContext.isCaughtUp(shard, place))
        .orElse(true);
  }
}
