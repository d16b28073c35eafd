package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.ComparisonCommand;
import dev.kvorum.kvnode.meta.MemberCommand;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.SplittableRandom;

/** Asks for comparisons, and replaces sound replicas, while faults happen. */
public record ComparisonClient(SimContext context, List<SimNode> nodes, SplittableRandom random) {

  public void begin() {
    context
        .events()
        .after(
            random.nextLong(20 * MILLI, SECOND),
            () -> {
              if (context.hasFaults()) {
                SimNode node = MetaClient.someNode(nodes, random);
                node.after(node.shortly(), () -> ask(node));
                begin();
              }
            });
  }

  private void ask(SimNode node) {
    node.map().ifPresent(map -> MetaClient.propose(node, nextCommand(map)));
  }

  private MetaCommand nextCommand(ClusterState map) {
    if (random.nextInt(4) > 0) {
      return new ComparisonCommand.Requested();
    }
    List<ShardDescriptor> shards =
        map.shards().stream().filter(each -> !each.phase().isFenced()).toList();
    ShardDescriptor shard = shards.get(random.nextInt(shards.size()));
    return replace(shard, shard.replicas().get(random.nextInt(shard.replicas().size())), context);
  }

  public static MetaCommand replace(ShardDescriptor shard, Placement old, SimContext context) {
    return new MemberCommand.BeginReplace(
        shard.id(), shard.epoch(), old.replica(), "asked", context.now() / MILLI);
  }
}
