package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.balance.InitialPlacement;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;

/** Now and then sends meta the commands that nodes send when they start. */
public final class MetaClient {

  private final SimContext context;
  private final List<SimNode> nodes;
  private final ClusterState formed;
  private final SplittableRandom random;

  public MetaClient(
      SimContext context, List<SimNode> nodes, ClusterState formed, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.formed = formed;
    this.random = random;
  }

  public void begin() {
    context
        .events()
        .after(
            random.nextLong(500 * MILLI),
            () -> {
              if (context.hasFaults()) {
                SimNode node = nodes.get(random.nextInt(nodes.size()));
                node.after(node.shortly(), () -> propose(node));
                begin();
              }
            });
  }

  private void propose(SimNode node) {
    SimNode booted = nodes.get(random.nextInt(nodes.size()));
    MetaCommand command =
        random.nextInt(5) == 0
            ? new MetaCommand.Form(formed)
            : new NodeCommand.NodeBooted(
                booted.id(),
                booted.bootsShown(),
                "node-" + booted.ordinal() + ":7080",
                context.scenario().machine(booted.ordinal()));
    propose(node, command);
  }

  /** Mostly the node that leads meta: others can't accept a change here. */
  public static SimNode someNode(List<SimNode> nodes, SplittableRandom random) {
    List<SimNode> leading =
        nodes.stream()
            .filter(
                node -> node.replica(ShardDescriptor.META).filter(RaftReplica::leads).isPresent())
            .toList();
    List<SimNode> asked = leading.isEmpty() || random.nextInt(4) == 0 ? nodes : leading;
    return asked.get(random.nextInt(asked.size()));
  }

  /** Lets {@link #someNode} propose a command, if it has a map. */
  static void proposeSoon(
      List<SimNode> nodes, SplittableRandom random, LongFunction<MetaCommand> atMillis) {
    SimNode node = someNode(nodes, random);
    node.after(
        node.shortly(),
        () -> {
          if (node.map().isPresent()) {
            propose(node, atMillis.apply(node.clock().wallMillis()));
          }
        });
  }

  /** Proposes a keyspace with the engine and the replication factor of the first keyspace. */
  public static void createKeyspace(SimNode node, String name, KeyspaceMode mode, int shardCount) {
    node.map()
        .filter(map -> map.keyspace(name).isEmpty())
        .ifPresent(
            map -> {
              Keyspace first = map.keyspace(Keyspace.FIRST).orElseThrow();
              new InitialPlacement(map, _ -> true)
                  .choose(shardCount, first.replicationFactor())
                  .ifPresent(
                      shards ->
                          propose(
                              node,
                              new KeyspaceCommand.Create(
                                  name,
                                  first.engine(),
                                  shards.stream().map(KeyspaceCommand.ShardNodes::new).toList(),
                                  0,
                                  0,
                                  0,
                                  node.clock().wallMillis(),
                                  mode,
                                  HistoryKeeps.KEYS)));
            });
  }

  /**
   * Offers a command to a node's replica of meta, without effect if that one doesn't lead. Below
   * the floor a node proposes only what its start needs.
   */
  public static void propose(SimNode node, MetaCommand command) {
    boolean isOfStart =
        command instanceof MetaCommand.Form || command instanceof NodeCommand.NodeBooted;
    if (!isOfStart && node.map().filter(map -> map.level() < FeatureLevel.OLDEST).isPresent()) {
      return;
    }
    long deadline = node.clock().nanos() + SimClient.DEADLINE_NANOS;
    var write =
        new PendingWrite(MetaJson.encode(command), PendingWrite.DiskSpace.FREED, deadline, _ -> {});
    node.replica(ShardDescriptor.META).ifPresent(replica -> replica.offer(write));
  }
}
