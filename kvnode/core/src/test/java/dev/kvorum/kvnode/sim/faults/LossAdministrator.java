package dev.kvorum.kvnode.sim.faults;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.backup.CutRefusedException;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceStep;
import dev.kvorum.kvnode.meta.LossCommand;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.NodeHealth;
import dev.kvorum.kvnode.meta.NodeInfo;
import dev.kvorum.kvnode.meta.OperationCommand;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.balance.InitialPlacement;
import dev.kvorum.kvnode.node.NodeComponents;
import dev.kvorum.kvnode.shard.machine.LockPage;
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
      if (context.hasFaults() && keyspace().isEmpty() && map.level() >= FeatureLevel.LOST_SHARDS) {
        create(core, map, now);
      }
      return;
    }
    Keyspace keyspace = found.get();
    Optional<ShardLoss> loss =
        nodes.stream()
            .flatMap(node -> node.clusterView().stream())
            .findFirst()
            .map(view -> view.evidenceOfLoss(map, _ -> NodeHealth.SOUND).of(keyspace))
            .filter(each -> !each.shards().isEmpty());
    if (keyspace.isDropped() || keyspace.settings().closed() && random.nextInt(4) == 0) {
      send(core, new KeyspaceCommand.Undrop(keyspace.id(), now));
    } else if (loss.isPresent() && !context.hasRequests() && hasNoUsableNode(map)) {
      map.nodes().forEach(node -> send(core, new NodeCommand.NodeUndrained(node.id())));
    } else if (loss.isPresent()) {
      giveUp(core, map, loss.get(), now);
    } else if (context.hasFaults() && random.nextInt(5) == 0) {
      send(
          core,
          new OperationCommand.WantShards(
              keyspace.name(), random.nextInt(2, 6), "asked", OperationImpact.NONE, now));
    }
  }

  /** Then the successor of a lost shard waits for a node, and the status says so. */
  private static boolean hasNoUsableNode(ClusterState map) {
    return map.nodes().stream().noneMatch(node -> node.state().isUsable());
  }

  private void create(NodeComponents core, ClusterState map, long now) {
    new InitialPlacement(map, _ -> true)
        .choose(3, 1)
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

  private void giveUp(NodeComponents core, ClusterState map, ShardLoss loss, long now) {
    Keyspace keyspace = loss.keyspace();
    List<Long> silent = loss.silentNodes().stream().map(NodeInfo::id).toList();
    if (!loss.fence(now).shards().isEmpty()) {
      if (silent.stream().allMatch(nemesis::isLost)
          && loss.refusalToFence(map, loss.ids(), silent).isEmpty()) {
        send(core, loss.fence(now));
      }
      return;
    }
    for (ShardDescriptor shard : map.fencedShardsOf(keyspace.name())) {
      if (fenced.add(shard.id())) {
        client.fenced(shard.range());
        context.totals().count("shards fenced");
      }
    }
    try {
      for (var cursor = Optional.of(LockPage.FIRST); cursor.isPresent(); ) {
        LockPage page = core.backups().undecided(map, keyspace, cursor.get());
        client.saved(page);
        cursor = page.next();
      }
    } catch (CutRefusedException e) {
      return; // the next turn begins again, as a user would
    }
    send(
        core,
        random.nextInt(4) == 0
            ? new KeyspaceCommand.Drop(keyspace.id(), 720, now)
            : new LossCommand.Replace(keyspace.id(), loss.ids(), now));
  }

  private void send(NodeComponents core, MetaCommand command) {
    context.trace().note("lost shards", 0, command.toString().hashCode(), () -> "wants " + command);
    core.router().change(command, core.context().clock().nanos() + SECOND);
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
