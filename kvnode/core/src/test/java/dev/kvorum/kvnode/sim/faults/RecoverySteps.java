package dev.kvorum.kvnode.sim.faults;

import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.backup.CutRefusedException;
import dev.kvorum.kvnode.backup.RecoveryPlan;
import dev.kvorum.kvnode.meta.ChooseSurvivors;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.LossCommand;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.node.NodeComponents;
import dev.kvorum.kvnode.shard.machine.read.LockPage;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

/**
 * The steps of {@code kv keyspaces recover} through one node, on the thread of an admin request. A
 * step that fails is not repeated: the next call of the command begins anew.
 */
public record RecoverySteps(SimContext context, NodeComponents core, Keyspace keyspace) {

  /** Empty if no shard is lost, or if no node is the coordinator. */
  public Optional<ShardLoss> loss(List<SimNode> nodes, LongFunction<NodeHealth> health) {
    return nodes.stream()
        .flatMap(node -> node.clusterView().stream())
        .findFirst()
        .map(view -> view.evidenceOfLoss(map(), health).of(keyspace))
        .filter(found -> !found.shards().isEmpty());
  }

  /** Returns whether the shards were fenced before. Otherwise it fences them, if it may. */
  public boolean fence(ShardLoss loss, LongPredicate isGone) {
    List<Long> silent = loss.silentNodes().stream().map(NodeInfo::id).toList();
    LossCommand.Fence fence = loss.fence(now());
    if (!fence.shards().isEmpty()
        && silent.stream().allMatch(isGone::test)
        && loss.refusalToFence(map(), loss.ids(), silent).isEmpty()) {
      send(fence);
    }
    return fence.shards().isEmpty();
  }

  public RecoveryPlan plan(ShardLoss loss) {
    return core.backups().planRecovery(map(), loss);
  }

  /** Returns whether this node has seen the choice recorded. */
  public boolean choose(RecoveryPlan plan) {
    ChooseSurvivors choice = plan.command(keyspace);
    send(choice);
    core.context().local().refreshMap(core.context().clock().nanos() + SECOND);
    return choice.isRecordedIn(map());
  }

  /** Returns the command that replaces the shards; nothing if a shard doesn't answer. */
  public Optional<LossCommand.Replace> save(Consumer<LockPage> saved) {
    ClusterState map = map();
    if (map.keyspace(keyspace.name()).filter(now -> now.id() == keyspace.id()).isEmpty()) {
      return Optional.empty();
    }
    try {
      for (var cursor = Optional.of(LockPage.FIRST); cursor.isPresent(); ) {
        LockPage page = core.backups().undecided(map, keyspace, cursor.get());
        saved.accept(page);
        cursor = page.next();
      }
    } catch (CutRefusedException e) {
      return Optional.empty();
    }
    return Optional.of(
        new LossCommand.Replace(
            keyspace.id(),
            map.fencedShardsOf(keyspace.name()).stream().map(ShardDescriptor::id).toList(),
            map
                .recoveries()
                .replicasChosenFor(LossCommand.awaitingSuccessor(map, keyspace.name()))
                .stream()
                .sorted()
                .toList(),
            now()));
  }

  public void send(MetaCommand command) {
    send(context, core, command);
  }

  static void send(SimContext context, NodeComponents core, MetaCommand command) {
    context.trace().note("lost shards", 0, command.toString().hashCode(), () -> "wants " + command);
    core.router().change(command, core.context().clock().nanos() + SECOND);
  }

  private ClusterState map() {
    return core.context().map().state().orElseThrow();
  }

  private long now() {
    return core.context().clock().wallMillis();
  }
}
