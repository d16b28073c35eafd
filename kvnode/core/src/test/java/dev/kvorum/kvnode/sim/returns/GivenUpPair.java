package dev.kvorum.kvnode.sim.returns;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.node.NodeComponents;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.RouteTestAccess;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.faults.RecoverySteps;
import dev.kvorum.kvnode.sim.world.SimClock;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Two nodes stand still together, with the majority of a shard. An administrator gives them up, and
 * goes on with an empty shard. They wake and reach each other first. A write that they acknowledge
 * must be in the new shard (safety rule D4).
 *
 * <p>With one replica the second node has none, and forwards the writes by its old map.
 */
final class GivenUpPair implements Return {

  /** The shortest time for which a node waits for meta. */
  private static final long ASKS_NANOS = 2 * SECOND;

  private static final int WRITES = 8;

  private final ReturnCluster cluster;
  private final Traffic traffic;
  private final SimContext context;
  private final String name;
  private final int replicas;
  private final List<String> acknowledged = new ArrayList<>();
  private List<SimNode> pair = List.of();
  private List<Long> givenUp = List.of();
  private long wakeAt;

  GivenUpPair(ReturnCluster cluster, Traffic traffic) {
    this.cluster = cluster;
    this.traffic = traffic;
    context = cluster.context;
    name = "pair" + context.now() / SECOND;
    replicas = cluster.random.nextInt(1, 4);
    cluster.change(
        "a keyspace is created", this::create, () -> cluster.map().keyspace(name).isPresent());
    cluster.awaitHealed();
  }

  /** A clone of the node with the only replica leads that shard by itself, until it is refused. */
  void allowClone() {
    if (replicas == 1) {
      KnownLimit.OLD_DISK_ALONE.excuse(context);
      context.history().group(cluster.map().shardsOf(name).getFirst().id()).allowFork();
    }
  }

  private MetaCommand create() {
    List<Long> places =
        cluster.shuffled(cluster.nodes).stream().limit(replicas).map(SimNode::id).toList();
    return new KeyspaceCommand.Create(
        name,
        context.scenario().shape().engine(),
        List.of(new KeyspaceCommand.ShardNodes(places)),
        0,
        0,
        0,
        dateMillis());
  }

  @Override
  public List<Runnable> departure(long returnAt) {
    wakeAt = returnAt;
    return List.of(this::leave);
  }

  /** A node that is down, or is killed later, stays off and comes back by a start. */
  private void leave() {
    ShardDescriptor shard = cluster.map().shardsOf(name).getFirst();
    pair =
        cluster.shuffled(cluster.nodes).stream()
            .sorted(Comparator.comparing(node -> !shard.votingNodes().contains(node.id())))
            .limit(2)
            .toList();
    givenUp = pair.stream().map(SimNode::id).filter(shard.votingNodes()::contains).toList();
    Absence.Way way = cluster.random.nextBoolean() ? Absence.Way.PAUSE : Absence.Way.SLEEP;
    for (SimNode node : pair) {
      cluster.nemesis.keepOff(node);
      if (node.runs()) {
        Absence.stop(node, way, wakeAt - context.now());
        traffic.writeAt(node);
      }
    }
    traffic.diskIsLost();
    context.events().at(wakeAt - 1, this::wake);
  }

  @Override
  public void whileAway() {
    long lost = cluster.map().shardsOf(name).getFirst().id();
    Runnable reconnect = cluster.cutOff(pair);
    context.events().at(wakeAt + cluster.random.nextLong(ASKS_NANOS + SECOND), reconnect);
    cluster.await(
        "the lost shard is replaced",
        () -> {
          cluster.anyOf(cluster.others(pair)).serveAdmin(this::recover);
          return cluster.map().shard(lost).isEmpty();
        });
  }

  private void recover(NodeComponents core) {
    var steps = new RecoverySteps(context, core, cluster.map().keyspace(name).orElseThrow());
    steps
        .loss(cluster.others(pair), _ -> NodeHealth.SOUND)
        .filter(loss -> steps.fence(loss, givenUp::contains))
        .flatMap(_ -> steps.save(_ -> {}))
        .ifPresent(steps::send);
  }

  private void wake() {
    cluster.note("returns: given-up pair", pair);
    pair.forEach(cluster.nemesis::letStart);
    for (int i = 0; i < WRITES; i++) {
      SimNode node = pair.get(i % 2);
      String key = "late" + i;
      context.events().after(i * 100L * MILLI, () -> write(node, key));
    }
  }

  private void write(SimNode node, String key) {
    byte[] bytes = SimClient.bytes(key);
    var put = new Command.Put(bytes, bytes, Condition.ALWAYS, Optional.empty());
    node.serve(
        store -> {
          if (store.write(name, put, node.clock().nanos() + 5 * SECOND)
              instanceof Outcome.Created) {
            if (context.now() < wakeAt + ASKS_NANOS) {
              acknowledged.add(key);
            } else {
              KnownLimit.FENCE_UNHEARD.excuse(context);
            }
          }
        });
  }

  @Override
  public List<Runnable> comeback() {
    return List.of();
  }

  @Override
  public void repair() {
    cluster.await(
        "given-up nodes end, and join as new ones",
        () -> pair.stream().noneMatch(node -> givenUp.contains(node.id())));
  }

  @Override
  public void check() {
    RaftReplica successor =
        cluster.nodes.stream()
            .flatMap(node -> node.replica(cluster.map().shardsOf(name).getFirst().id()).stream())
            .findFirst()
            .orElseThrow();
    for (String key : acknowledged) {
      SimFailure.check(
          RouteTestAccess.find(successor, SimClient.bytes(key)).orElseThrow()
              instanceof Outcome.Found,
          "a given-up node acknowledges no write",
          key);
    }
    long id = cluster.map().keyspace(name).orElseThrow().id();
    cluster.change(
        "a keyspace is deleted",
        () -> new KeyspaceCommand.Drop(id, 0, dateMillis()),
        () -> cluster.map().keyspace(id).isEmpty());
  }

  private long dateMillis() {
    return SimClock.DATE_MILLIS + context.now() / MILLI;
  }
}
