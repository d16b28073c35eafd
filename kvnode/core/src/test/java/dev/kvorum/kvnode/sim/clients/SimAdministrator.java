package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MemberCommand;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.OperationCause;
import dev.kvorum.kvnode.meta.OperationCommand;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.RangeCommand;
import dev.kvorum.kvnode.meta.StopPermitCommand.EndPermit;
import dev.kvorum.kvnode.meta.StopPermitCommand.GrantPermit;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.users.TwoUsers;
import dev.kvorum.kvnode.sim.world.SimClock;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** An administrator who asks for random changes, without waiting for earlier ones. */
public final class SimAdministrator {

  static final int SHARDS_MAX = 6;
  private static final long PERMIT_MILLIS_MAX = 4_000;

  private final SimContext context;
  private final List<SimNode> nodes;
  private final ClusterState formed;
  private final SplittableRandom random;

  public SimAdministrator(
      SimContext context, List<SimNode> nodes, ClusterState formed, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.formed = formed;
    this.random = random;
  }

  public void begin() {
    boolean isBusy =
        context.scenario().isMostlyLeaderless() || context.scenario().isMostlyResharded();
    context
        .events()
        .after(
            random.nextLong(50 * MILLI, isBusy ? SECOND : 3 * SECOND),
            () -> {
              if (context.hasFaults()) {
                SimNode node = MetaClient.someNode(nodes, random);
                node.after(node.shortly(), () -> node.map().ifPresent(map -> ask(node, map)));
                begin();
              }
            });
  }

  /** Asks at once for one more shard, or for half as many when the most are reached. */
  public void reshard() {
    if (context.now() < context.scenario().cutsUntilNanos()) {
      SimNode node = MetaClient.someNode(nodes, random);
      node.after(
          node.shortly(),
          () ->
              node.map()
                  .map(map -> map.shardsOf(ClusterState.DEFAULT_KEYSPACE).size())
                  .map(
                      count ->
                          wantShards(
                              ClusterState.DEFAULT_KEYSPACE,
                              count < SHARDS_MAX ? count + 1 : SHARDS_MAX / 2))
                  .ifPresent(command -> propose(node, command)));
    }
  }

  private void ask(SimNode node, ClusterState map) {
    if (map.asFormed()) { // otherwise the coordinator waits until a node registers that
      MetaClient.propose(node, new MetaCommand.Form(formed));
    }
    if (map.shardsOf(keyspace()).isEmpty()) {
      return; // a drained node would take none of its replicas
    }
    nextCommand(map).ifPresent(command -> propose(node, command));
  }

  private void propose(SimNode node, MetaCommand command) {
    context
        .trace()
        .note("operator", node.ordinal(), command.toString().hashCode(), () -> "wants " + command);
    MetaClient.propose(node, command);
  }

  private String keyspace() {
    if (context.scenario().isShared()) {
      return TwoUsers.KEYSPACE;
    }
    return context.scenario().isMostlyLeaderless()
        ? LeaderlessClients.NAME
        : ClusterState.DEFAULT_KEYSPACE;
  }

  private Optional<MetaCommand> nextCommand(ClusterState map) {
    SimNode other = nodes.get(random.nextInt(nodes.size()));
    if (context.scenario().isMostlyLeaderless() && random.nextBoolean()) {
      return move(map, other);
    }
    if (context.scenario().isMostlyResharded() && random.nextInt(8) > 0) {
      return shards();
    }
    return switch (random.nextInt(context.scenario().isMostlyLeaderless() ? 7 : 11)) {
      case 0 -> Optional.of(new NodeCommand.NodeDrained(other.id()));
      case 1, 2 -> Optional.of(new NodeCommand.NodeUndrained(other.id()));
      case 3 -> move(map, other);
      case 4 -> abort(map);
      case 5 -> removal(map).or(this::shards);
      case 6 -> permit(map, other);
      default -> shards();
    };
  }

  private Optional<MetaCommand> shards() {
    boolean isOfUsers =
        context.scenario().isShared() && !context.scenario().sharesLeaderlessKeyspace();
    String keyspace = isOfUsers ? TwoUsers.KEYSPACE : ClusterState.DEFAULT_KEYSPACE;
    return Optional.of(wantShards(keyspace, random.nextInt(1, SHARDS_MAX + 1)));
  }

  private MetaCommand wantShards(String keyspace, int count) {
    return new OperationCommand.WantShards(
        keyspace, count, "asked", OperationImpact.NONE, context.now() / MILLI);
  }

  /**
   * Grants a permit to stop a node, or ends the current one. Faults stop nodes anyway, with a
   * permit or not.
   */
  private Optional<MetaCommand> permit(ClusterState map, SimNode other) {
    long nowMillis = SimClock.DATE_MILLIS + context.now() / MILLI;
    return Optional.of(
        map.permit()
            .<MetaCommand>map(permit -> new EndPermit(permit.node(), permit.untilMillis()))
            .orElseGet(
                () ->
                    new GrantPermit(
                        other.id(), nowMillis, nowMillis + random.nextLong(PERMIT_MILLIS_MAX))));
  }

  private static Optional<MetaCommand> removal(ClusterState map) {
    return map.nodes().stream()
        .filter(node -> !node.state().isUsable() && map.isEmpty(node.id()))
        .findFirst()
        .map(node -> new NodeCommand.NodeRemoved(node.id()));
  }

  private Optional<MetaCommand> move(ClusterState map, SimNode to) {
    List<ShardDescriptor> shards = map.shardsOf(keyspace());
    ShardDescriptor shard = shards.get(random.nextInt(shards.size()));
    Placement from = shard.replicas().get(random.nextInt(shard.replicas().size()));
    return Optional.of(
        new MemberCommand.BeginMove(
            shard.id(),
            shard.epoch(),
            from.node(),
            to.id(),
            OperationCause.ASKED,
            "asked",
            context.now() / MILLI));
  }

  /** Aborts a merge if there is one, as these are short, or another operation. */
  private Optional<MetaCommand> abort(ClusterState map) {
    List<? extends Operation> merges = map.merges().toList();
    List<? extends Operation> running = merges.isEmpty() ? map.operations() : merges;
    return running.isEmpty()
        ? Optional.empty()
        : Optional.of(abortCommand(running.get(random.nextInt(running.size()))));
  }

  /**
   * The same as {@link dev.kvorum.kvnode.control.ShardRequests} does; it may be too late for a
   * merge.
   */
  private MetaCommand abortCommand(Operation operation) {
    long atMillis = context.now() / MILLI;
    return operation instanceof Operation.Merge merge
        ? new RangeCommand.Unfreeze(merge.id(), atMillis)
        : new OperationCommand.Abort(operation.id(), "asked", OperationImpact.NONE, atMillis);
  }
}
