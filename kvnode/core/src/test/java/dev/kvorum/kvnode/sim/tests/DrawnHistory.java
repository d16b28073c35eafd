package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.SalvageHistory.DEFAULT;
import static dev.kvorum.kvnode.sim.tests.SalvageHistory.KEYS;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Draws the steps of a {@link SalvageHistory}: writes, splits, merges, moves, deposed leaders,
 * lagging followers, drops, replacing restores and recoveries. It keeps disks from before, within
 * and after them.
 */
public final class DrawnHistory {

  private static final int STEPS = 8;
  private static final int SHARDS_MAX = 4;

  private final SplittableRandom random;
  private final SalvageHistory history;
  private final DirectedCluster cluster;

  private DrawnHistory(long seed) {
    random = new SplittableRandom(seed);
    EngineKind engine = EngineKind.values()[Math.floorMod(seed, EngineKind.values().length)];
    history =
        new SalvageHistory(
            engine,
            random.nextInt(1, SHARDS_MAX),
            random.nextBoolean() ? DirectedCluster.ROOMY : DirectedCluster.TIGHT);
    cluster = history.cluster();
  }

  /** The caller closes the history. */
  public static SalvageHistory of(long seed) {
    var drawn = new DrawnHistory(seed);
    drawn.history.create("carts", KeyspaceMode.LEADERLESS);
    drawn.history.create("orders", KeyspaceMode.RAFT);
    for (int i = 0; i < STEPS; i++) {
      drawn.write();
      drawn.step();
      drawn.write();
      drawn.keepOne("after");
    }
    if (drawn.random.nextBoolean()) {
      drawn.recover();
    }
    return drawn.history;
  }

  private void step() {
    switch (random.nextInt(12)) {
      case 0, 1 -> reshard();
      case 2, 3 -> mergeAndSplit();
      case 4, 5, 6, 7 -> depose();
      case 8 -> lag();
      case 9 -> move();
      case 10 -> changeOrders();
      default -> replaceOrders();
    }
  }

  private void write() {
    for (String keyspace : List.of(DEFAULT, "carts", "orders")) {
      if (cluster.map().keyspace(keyspace).isPresent()) {
        history.delete(keyspace, any(KEYS));
        history.put(keyspace, KEYS.stream().filter(_ -> random.nextInt(4) == 0).toList());
      }
    }
  }

  private void reshard() {
    askForOtherShards();
    cluster.pass(random.nextInt(400));
    keepOne("resharding");
    history.awaitRest();
  }

  /** The last disk has the first shard without its child, which has moved to another node. */
  private void mergeAndSplit() {
    history.reshard(Math.max(2, cluster.shards().size()));
    history.keep("unmerged", any(history.nodesOf(cluster.shards().getLast())));
    history.reshard(1);
    write();
    history.keep("merged", any(history.nodesOf(history.shard(0))));
    history.reshard(random.nextInt(2, SHARDS_MAX + 1));
    SimNode node = any(history.nodesOf(history.shard(0)));
    long child = cluster.shards().getLast().id();
    if (cluster.isPlaced(child, node)) {
      cluster.beginMove(child, node, cluster.spareFor(child));
      cluster.until("the child has moved", () -> node.replica(child).isEmpty());
    }
    history.keep("split", node);
    history.awaitRest();
  }

  /** The leader may also log a split or a merge that it can't commit. */
  private void depose() {
    SimNode leader = history.depose(anyShard(), random.nextInt(120));
    if (random.nextInt(3) == 0) {
      askForOtherShards();
      cluster.pass(random.nextInt(600));
    }
    history.keep("deposed", leader);
    history.replace(leader);
  }

  /** The node's map goes on, while one of its replicas hears nothing. */
  private void lag() {
    ShardDescriptor shard = anyShard();
    SimNode node = any(history.nodesOf(shard));
    cluster.network().blockShard(node, shard.id());
    askForOtherShards();
    cluster.pass(3_000);
    write();
    history.keep("lagging", node);
    cluster.network().endRestriction(node);
    history.awaitRest();
  }

  private void move() {
    ShardDescriptor shard = anyShard();
    SimNode from = any(history.nodesOf(shard));
    SimNode to = cluster.spareFor(shard.id());
    cluster.beginMove(shard.id(), from, to);
    cluster.pass(random.nextInt(400));
    history.keep("moving", random.nextBoolean() ? from : to);
    history.awaitRest();
  }

  /** Comes last, because the other keyspaces may lose shards too. */
  private void recover() {
    history.recover(
        anyShard(),
        () -> {
          cluster.pass(random.nextInt(400));
          history.keepAll("recovering");
        });
    history.put(DEFAULT, KEYS.subList(0, KEYS.size() / 2));
    keepOne("recovered");
  }

  private void replaceOrders() {
    history.replaceKeyspace("orders", () -> keepOne("loading"));
  }

  private void changeOrders() {
    List<Keyspace> dropped =
        cluster.map().keyspaces().stream().filter(Keyspace::isDropped).toList();
    if (cluster.map().keyspace("orders").isPresent()) {
      history.drop("orders", random.nextInt(3) == 0 ? 0 : SalvageHistory.KEPT_HOURS);
      keepOne("dropped");
    }
    switch (random.nextInt(3)) {
      case 0 -> history.create("orders", KeyspaceMode.RAFT);
      case 1 -> dropped.stream().findFirst().ifPresent(keyspace -> history.undrop(keyspace.id()));
      default -> {}
    }
  }

  private void askForOtherShards() {
    int now = cluster.shards().size();
    int other = random.nextInt(1, SHARDS_MAX);
    cluster.reshard(other < now ? other : other + 1);
  }

  private void keepOne(String moment) {
    history.keep(
        moment, any(cluster.nodes().stream().filter(node -> node.map().isPresent()).toList()));
  }

  private ShardDescriptor anyShard() {
    return any(cluster.shards());
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
