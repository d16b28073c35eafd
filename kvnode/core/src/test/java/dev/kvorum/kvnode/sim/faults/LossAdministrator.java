package dev.kvorum.kvnode.sim.faults;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.backup.RecoveryPlan;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceStep;
import dev.kvorum.kvnode.meta.LossCommand;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.OperationCommand;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.balance.InitialPlacement;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.node.NodeComponents;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.clients.LossClient;
import dev.kvorum.kvnode.sim.clients.MetaClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Makes a keyspace with one replica, reshards it, and takes a node from it among the other faults.
 * Then it does what {@code --lost} does, through any node: it fences the lost shards, saves the
 * undecided writes, and goes on empty or drops the keyspace. It takes each drop back.
 *
 * <p>With {@link Feature#SURVIVORS} the keyspace has two replicas, and goes on from the one that is
 * left. That one has all acknowledged writes, so none may be lost unless it is refused.
 */
public final class LossAdministrator {
  private static final long HISTORY_MILLIS = 2_000;
  private final SimContext context;
  private final List<SimNode> nodes;
  private final Nemesis nemesis;
  private final SplittableRandom random;
  private final LossClient client;
  private final long lossNanos;
  private final Set<Long> fenced = new HashSet<>();
  private boolean isDone;

  public LossAdministrator(
      SimContext context, List<SimNode> nodes, Nemesis nemesis, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.nemesis = nemesis;
    this.random = random;
    client = new LossClient(context, nodes, random.split(), this::mayLose);
    lossNanos = random.nextLong(context.scenario().nanos() / 2);
  }

  public void begin() {
    client.begin();
    goOn();
  }

  public Optional<String> unfinished() {
    return nemesis.away.isEmpty()
            && keyspace().stream()
                .allMatch(
                    found ->
                        found.settings().isOpen() && KeyspaceStep.Configure.isDoneIn(map(), found))
        ? Optional.empty()
        : Optional.of(
            "a node is away, or not all shards are open: " + map().shardsOf(LossClient.NAME));
  }

  public void check() {
    if (keyspace().isPresent()) {
      SimNode node = SimNode.thoseUp(nodes).getFirst();
      node.serve(
          store -> {
            client.check(node, store);
            isDone = true;
          });
      new Drill(context, nodes, random, this::map).until("the keyspace is read", () -> isDone);
    }
    isDone = true;
  }

  private void mayLose(SimNode coordinator) {
    if (context.now() > lossNanos
        && context.hasFaults()
        && nemesis.hasLostNoNode()
        && hasShards(coordinator)) {
      context.events().after(0, () -> nemesis.lose(coordinator, random.nextInt(3) == 0));
    }
  }

  private boolean hasShards(SimNode node) {
    return keyspace().stream()
        .flatMap(found -> map().shardsOf(found.name()).stream())
        .anyMatch(shard -> shard.placeOn(node.id()).isPresent());
  }

  private void goOn() {
    context
        .events()
        .after(
            random.nextLong(400 * MILLI),
            () -> {
              if (!isDone) {
                SimNode node = MetaClient.someNode(nodes, random);
                node.serveAdmin(core -> node.map().ifPresent(map -> act(core, map)));
                List.copyOf(nemesis.away).forEach(this::mayBringBack);
                goOn();
              }
            });
  }

  /**
   * A node that comes back cut off can't know of a fence, so this waits until the faults have
   * ended.
   */
  private void mayBringBack(SimNode node) {
    boolean isGivenUp = context.history().hasRemoved(node.id());
    boolean isKnown =
        SimNode.thoseUp(nodes).stream()
            .flatMap(each -> each.map().stream())
            .allMatch(map -> map.removedNodes().contains(node.id()) == isGivenUp);
    if (!context.hasRequests() && !hasShards(node) && isKnown) {
      nemesis.away.remove(node);
      if (isGivenUp) {
        for (SimNode other : nodes) { // connections take a moment
          node.network().cutBothWays(node, other);
          context.events().after(500 * MILLI, () -> node.network().mendBothWays(node, other));
        }
      }
      nemesis.start(node);
      if (isGivenUp) {
        client.writeThrough(node);
        context.totals().count("nodes back after a fence");
      }
    }
  }

  private void act(NodeComponents core, ClusterState map) {
    long now = core.context().clock().wallMillis();
    Optional<Keyspace> found = keyspace().flatMap(newest -> map.keyspace(newest.id()));
    if (found.isEmpty()) {
      if (context.hasFaults() && keyspace().isEmpty()) {
        create(core, map, now);
      }
      return;
    }
    Keyspace keyspace = found.get();
    var steps = new RecoverySteps(context, core, keyspace);
    Optional<ShardLoss> loss = steps.loss(nodes, _ -> NodeHealth.SOUND);
    if (keyspace.isDropped() || keyspace.settings().closed() && random.nextInt(4) == 0) {
      send(core, new KeyspaceCommand.Undrop(keyspace.id(), now));
    } else if (loss.isPresent() && !context.hasRequests() && hasTooFewUsableNodes(map)) {
      map.nodes().forEach(node -> send(core, new NodeCommand.NodeUndrained(node.id())));
    } else if (loss.isPresent()) {
      giveUp(steps, map, loss.get(), now);
    } else if (context.hasFaults() && random.nextInt(5) == 0) {
      send(
          core,
          new OperationCommand.WantShards(
              keyspace.name(), random.nextInt(2, 6), "asked", OperationImpact.NONE, now));
    }
  }

  /** Then the successor of a lost shard waits for a node, and the status says so. */
  private boolean hasTooFewUsableNodes(ClusterState map) {
    return map.nodes().stream().filter(node -> node.state().isUsable()).count() < replicas();
  }

  private int replicas() {
    return context.scenario().has(Feature.SURVIVORS) ? 2 : 1;
  }

  private void create(NodeComponents core, ClusterState map, long now) {
    new InitialPlacement(map, _ -> true)
        .choose(3, replicas())
        .map(shards -> shards.stream().map(KeyspaceCommand.ShardNodes::new).toList())
        .ifPresent(
            shards ->
                send(
                    core,
                    new KeyspaceCommand.Create(
                        LossClient.NAME,
                        context.scenario().shape().engine(),
                        shards,
                        0,
                        HISTORY_MILLIS,
                        0,
                        now)));
  }

  private void giveUp(RecoverySteps steps, ClusterState map, ShardLoss loss, long now) {
    Keyspace keyspace = loss.keyspace();
    if (!steps.fence(loss, nemesis::isLost)) {
      return;
    }
    List<ShardDescriptor> awaiting = LossCommand.awaitingSuccessor(map, keyspace.name());
    for (ShardDescriptor shard : map.fencedShardsOf(keyspace.name())) {
      if (fenced.add(shard.id())) {
        client.fenced(shard.range());
        context.totals().count("shards fenced");
      }
    }
    if (replicas() == 1) {
      awaiting.forEach(shard -> client.mayLose(shard.range()));
      steps
          .save(client::saved)
          .ifPresent(
              replace ->
                  steps.send(
                      random.nextInt(4) == 0
                          ? new KeyspaceCommand.Drop(keyspace.id(), 720, now)
                          : replace));
    } else if (!awaiting.isEmpty()) {
      goOnFromSurvivors(steps, loss);
    }
  }

  /** Now and then the command is killed after its choice. */
  private void goOnFromSurvivors(RecoverySteps steps, ShardLoss loss) {
    RecoveryPlan plan = steps.plan(loss);
    if (!plan.isFinal() || !plan.refused().isEmpty() && context.hasFaults()) {
      return;
    }
    for (RecoveryPlan.Part part : plan.parts()) {
      if (!plan.refused().isEmpty()) {
        client.mayLose(part.range());
      }
      context.totals().count(part.source().isPresent() ? "survivors chosen" : "survivors missing");
    }
    if (steps.choose(plan) && random.nextInt(4) > 0) {
      steps.save(client::saved).ifPresent(steps::send);
    }
  }

  private void send(NodeComponents core, MetaCommand command) {
    RecoverySteps.send(context, core, command);
  }

  private Optional<Keyspace> keyspace() {
    return context.history().newestMap().stream()
        .flatMap(map -> map.keyspaces().stream())
        .filter(found -> found.plainName().equals(LossClient.NAME))
        .findFirst();
  }

  private ClusterState map() {
    return context.history().newestMap().orElseThrow();
  }
}
