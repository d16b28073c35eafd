package dev.kvorum.kvnode.meta;

import static dev.kvorum.kvnode.meta.RequestRefusal.refuseAsConflict;

import dev.kvorum.kvnode.meta.Operation.Merge;
import dev.kvorum.kvnode.meta.Operation.Move;
import dev.kvorum.kvnode.meta.Operation.Reshard;
import dev.kvorum.kvnode.meta.RequestRefusal.Kind;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks an operator's request before it is proposed. A request that can't be carried out yet is
 * accepted, and waits: a node may be about to join.
 */
public final class RequestValidation {

  private RequestValidation() {}

  /**
   * A drain that leaves fewer nodes than the replication factor is accepted, and waits for another
   * node. That of the last node is refused: its replicas would have nowhere to go, and the cluster
   * could place none any more.
   */
  public static Optional<RequestRefusal> drain(ClusterState state, long node) {
    boolean last =
        state.nodes().stream().noneMatch(other -> other.id() != node && other.state().isUsable());
    return unknownNode(state, node)
        .or(
            () ->
                last
                    ? refuseAsConflict(
                        "it is the last node that takes replicas: start another one first, or end"
                            + " the drain of one")
                    : Optional.empty());
  }

  public static Optional<RequestRefusal> undrain(ClusterState state, long node) {
    return unknownNode(state, node);
  }

  /** One node at a time may be stopped (safety rule 18). */
  public static Optional<RequestRefusal> permit(ClusterState state, long node, long nowMillis) {
    return unknownNode(state, node)
        .or(
            () ->
                state
                    .permit()
                    .filter(other -> other.node() != node && nowMillis < other.untilMillis())
                    .flatMap(
                        other ->
                            refuseAsConflict(
                                ("%s may be stopped for %d s more, and one node at a time may: wait"
                                        + " until it is back and caught up, or end its permit")
                                    .formatted(
                                        label(state, other.node()),
                                        (other.untilMillis() - nowMillis) / 1000))));
  }

  public static Optional<RequestRefusal> endPermit(ClusterState state, long node) {
    return unknownNode(state, node);
  }

  /** Only an empty node may be removed for good. */
  public static Optional<RequestRefusal> remove(ClusterState state, long node) {
    if (state.node(node).isEmpty()) {
      return unknownNode(state, node);
    }
    if (state.node(node).get().state().isUsable()) {
      return refuseAsConflict(
          "that is %s, and it takes replicas: drain it first, or wait until it counts as dead"
              .formatted(label(state, node)));
    }
    Optional<RequestRefusal> forSurvivor = refusalForSurvivor(state, node);
    if (forSurvivor.isPresent()) {
      return forSurvivor;
    }
    if (!state.isEmpty(node) && removeLost(state, node).isEmpty()) {
      return refuseAsConflict(
          "it may have writes to leaderless keyspaces that nobody else has: start it again, or give them up with --lost (?lost=true)");
    }
    long held = state.shards().stream().filter(shard -> shard.placeOn(node).isPresent()).count();
    return state.isEmpty(node)
        ? Optional.empty()
        : refuseAsConflict("it still has %d replicas: wait until it is empty".formatted(held));
  }

  /** Only replicas that others have replaced are given up. */
  public static Optional<RequestRefusal> removeLost(ClusterState state, long node) {
    if (state.node(node).isEmpty()) {
      return unknownNode(state, node);
    }
    if (!state.node(node).get().state().isDead()) {
      return refuseAsConflict("it answers, or did a moment ago: to empty it, drain it");
    }
    var byMapAlone = new ShardLoss.Evidence(state, _ -> true, _ -> NodeHealth.SOUND, _ -> false);
    Optional<ShardDescriptor> lost =
        dataShards(state)
            .filter(shard -> shard.memberOn(node).isPresent())
            .filter(byMapAlone::isLost)
            .findFirst();
    if (lost.isPresent()) {
      return refuseAsConflict(lostAdvice(lost.get()));
    }
    long held = state.shards().stream().filter(shard -> shard.memberOn(node).isPresent()).count();
    return held == 0
        ? refusalForSurvivor(state, node)
        : refuseAsConflict(
            "%d of its replicas are not replaced yet: wait, or add a node that takes them"
                .formatted(held));
  }

  private static Optional<RequestRefusal> refusalForSurvivor(ClusterState state, long node) {
    return state.neededSurvivorsOn(node).stream()
        .findFirst()
        .flatMap(survivor -> refuseAsConflict(lostAdvice(survivor.descriptor(state))));
  }

  private static String lostAdvice(ShardDescriptor lost) {
    return "shard %d has lost its majority: 'kv keyspaces recover %s' shows the ways out"
        .formatted(lost.id(), lost.keyspace());
  }

  public static Optional<RequestRefusal> shards(ClusterState state, String keyspace, int shards) {
    Optional<Keyspace> known = state.keyspace(keyspace);
    if (known.isEmpty()) {
      return Optional.of(KeyspaceValidation.unknown(state, keyspace));
    }
    return KeyspaceValidation.shards(shards)
        .or(() -> KeyspaceLimits.reshard(state, known.get(), shards))
        .or(() -> KeyspaceValidation.change(state, known.get().id()))
        .or(
            () ->
                state.fencedShardsOf(keyspace).stream()
                    .findFirst()
                    .map(lost -> RequestRefusal.conflict(lostAdvice(lost))))
        .or(
            () ->
                known.get().isLeaderless()
                    ? refuseAsConflict(
                        "it is leaderless: its shards are moved between nodes, never split or"
                            + " merged. Make another keyspace, and copy by 'kv export' and 'kv"
                            + " import'")
                    : Optional.empty())
        .or(
            () ->
                state.isFounding(keyspace)
                    ? refuseAsConflict("it is being made: try again in a moment")
                    : Optional.empty());
  }

  /**
   * Whether a keyspace has and is to have this number of shards, and nothing is left to be done.
   */
  public static boolean hasShards(ClusterState state, String keyspace, int shards) {
    OperationTimeline operationTimeline =
        OperationTimeline.of(OperationCause.ASKED, "", OperationPhase.SPLITTING, 0);
    return state.keyspace(keyspace).filter(known -> known.shardsWanted() == shards).isPresent()
        && new Reshard(0, operationTimeline, keyspace, shards).doneIn(state);
  }

  public static Optional<RequestRefusal> move(ClusterState state, long shard, long from, long to) {
    Optional<ShardDescriptor> found = state.shard(shard);
    return noDataShard(state, shard)
        .or(() -> unknownNode(state, from))
        .or(() -> unknownNode(state, to))
        .or(() -> busy(state, found.orElseThrow()))
        .or(() -> noReplica(state, found.orElseThrow(), from))
        .or(() -> target(state, found.orElseThrow(), to));
  }

  public static Optional<RequestRefusal> replace(ClusterState state, long shard, long node) {
    Optional<ShardDescriptor> found = state.shard(shard);
    return noDataShard(state, shard)
        .or(() -> unknownNode(state, node))
        .or(() -> busy(state, found.orElseThrow()))
        .or(() -> noReplica(state, found.orElseThrow(), node))
        .or(
            () ->
                found
                    .flatMap(known -> known.memberOn(node))
                    .flatMap(old -> Replacement.obstacle(state, found.orElseThrow(), old))
                    .map(RequestRefusal::conflict));
  }

  private static Optional<RequestRefusal> noDataShard(ClusterState state, long shard) {
    if (shard == ShardDescriptor.META) {
      return invalid("shard 0 is meta, which places its replicas by itself");
    }
    return state.shard(shard).isPresent()
        ? Optional.empty()
        : unknown(
            "there is no shard %d; there are %s"
                .formatted(shard, joined(dataShards(state).map(ShardDescriptor::id))));
  }

  private static Stream<ShardDescriptor> dataShards(ClusterState state) {
    return state.shards().stream().filter(shard -> !shard.isMeta() && shard.phase().owns());
  }

  private static Optional<RequestRefusal> noReplica(
      ClusterState state, ShardDescriptor shard, long node) {
    return shard.memberOn(node).isPresent()
        ? Optional.empty()
        : refuseAsConflict(
            "shard %d has no replica on %s; it has on %s"
                .formatted(shard.id(), label(state, node), nodesOf(state, shard)));
  }

  private static String nodesOf(ClusterState state, ShardDescriptor shard) {
    return joined(shard.nodes().stream().map(node -> label(state, node)));
  }

  private static Optional<RequestRefusal> target(
      ClusterState state, ShardDescriptor shard, long to) {
    if (shard.placeOn(to).isPresent()) {
      return refuseAsConflict(
          "shard %d has a replica on %s already; it has on %s"
              .formatted(shard.id(), label(state, to), nodesOf(state, shard)));
    }
    return state.takesReplicas(to)
        ? Optional.empty()
        : refuseAsConflict(
            "%s is dead or to be emptied, and takes no replicas".formatted(label(state, to)));
  }

  private static Optional<RequestRefusal> busy(ClusterState state, ShardDescriptor shard) {
    Optional<Operation> running =
        state
            .moveOf(shard.id())
            .<Operation>map(move -> move)
            .or(() -> state.mergeOf(shard.id()))
            .or(() -> state.reshardOf(shard.keyspace()));
    if (running.isPresent()) {
      return refuseAsConflict(
          "operation %d has to do with shard %d: wait until it has ended, or abort it"
              .formatted(running.get().id(), shard.id()));
    }
    return shard.isSettled() && shard.hasOnlyVoters()
        ? Optional.empty()
        : refuseAsConflict("a step of shard %d is under way: try again".formatted(shard.id()));
  }

  public static Optional<RequestRefusal> abort(ClusterState state, long operation) {
    Optional<Operation> running = state.operation(operation);
    if (running.isEmpty()) {
      return state.finished(operation).isPresent()
          ? refuseAsConflict("operation %d has ended".formatted(operation))
          : unknownOperation(state, operation);
    }
    boolean committed =
        switch (running.get()) {
          case Move move -> move.isPastCommit();
          case Merge merge -> merge.phase() != OperationPhase.FREEZING;
          case Reshard _ -> false;
        };
    return committed
        ? refuseAsConflict(
            "operation %d is past its commit (%s) and goes on to its end"
                .formatted(operation, running.get().phase()))
        : Optional.empty();
  }

  /** Refuses an operation that neither runs nor is remembered. */
  public static Optional<RequestRefusal> unknownOperation(ClusterState state, long operation) {
    boolean known = state.operation(operation).isPresent() || state.finished(operation).isPresent();
    List<Long> ids =
        Stream.concat(
                state.operations().stream(),
                state.finished().stream().map(FinishedOperation::operation))
            .map(Operation::id)
            .sorted()
            .toList();
    return known
        ? Optional.empty()
        : unknown(
            "there is no operation %d; %s"
                .formatted(
                    operation,
                    ids.isEmpty()
                        ? "none has been begun"
                        : "the last ones are: " + joined(ids.stream())));
  }

  private static Optional<RequestRefusal> unknownNode(ClusterState state, long node) {
    return state.node(node).isPresent()
        ? Optional.empty()
        : unknown(
            "there is no node %s; there are %s"
                .formatted(
                    Long.toUnsignedString(node),
                    joined(
                        state.nodes().stream()
                            .map(
                                known ->
                                    "%s (%s)"
                                        .formatted(
                                            Long.toUnsignedString(known.id()), known.label())))));
  }

  private static String label(ClusterState state, long node) {
    return state.node(node).map(NodeInfo::label).orElse("a removed node");
  }

  private static String joined(Stream<?> things) {
    return things.map(Object::toString).collect(Collectors.joining(", "));
  }

  private static Optional<RequestRefusal> unknown(String why) {
    return Optional.of(new RequestRefusal(Kind.UNKNOWN, why));
  }

  private static Optional<RequestRefusal> invalid(String why) {
    return Optional.of(new RequestRefusal(Kind.INVALID, why));
  }
}
