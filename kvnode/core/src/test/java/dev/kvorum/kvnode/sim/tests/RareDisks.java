package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.SalvageHistory.DEFAULT;
import static dev.kvorum.kvnode.sim.tests.SalvageHistory.KEYS;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.NextIds;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.entry.ChildShard;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.sim.tests.SalvageHistory.Disk;
import dev.kvorum.kvnode.sim.world.DiskImage;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Leads a {@link SalvageHistory} to states of disks that a {@link DrawnHistory} hardly meets. */
public record RareDisks(SalvageHistory history) {

  /**
   * A deposed leader of the only shard logs the split that meta will ask for. The next leader has
   * writes acknowledged before it carries that split out.
   */
  public List<Disk> uncommittedSplit() {
    DirectedCluster cluster = history.cluster();
    ShardDescriptor parent = history.shard(0);
    NextIds next = cluster.map().next();
    List<Placement> places =
        IntStream.range(0, 3)
            .mapToObj(
                i -> new Placement(next.replica() + i, parent.nodes().get(i), IntendedRole.VOTER))
            .toList();
    var child =
        new ChildShard(
            next.shard(), HashRange.even(2).getLast(), ShardDescriptor.FIRST_EPOCH, places);
    SimNode deposed = history.depose(parent, 50);
    long deadline = deposed.clock().nanos() + SECOND;
    var split = new ShardCommand.Split(parent.epoch() + 1, child);
    cluster.replica(deposed).offer(PendingWrite.of(split, deadline, _ -> {}));
    cluster.pass(100);
    cluster.kill(deposed); // otherwise its idle followers miss no heartbeat
    cluster.pass(2_000);
    cluster.boot(deposed);
    cluster.pass(2_000);
    history.put(DEFAULT, KEYS);
    Disk current = history.keep("current", cluster.leader());
    cluster.reshard(2);
    cluster.until(
        "it knows the child", () -> deposed.map().orElseThrow().shard(child.id()).isPresent());
    cluster.pass(100);
    return List.of(history.keep("deposed", deposed), current);
  }

  /**
   * A node splits the only shard, but hears nothing of meta's log, and saves no map, as when its
   * disk is nearly full.
   */
  public Disk splitThatTheMapLacks() {
    DirectedCluster cluster = history.cluster();
    SimNode node =
        history.nodesOf(history.shard(0)).stream()
            .filter(each -> each != cluster.leaderOf(ShardDescriptor.META))
            .findFirst()
            .orElseThrow();
    DiskImage before = node.image();
    cluster.network().blockShard(node, ShardDescriptor.META);
    cluster.reshard(2);
    cluster.until("the shard is split", () -> cluster.shards().size() == 2);
    node.learn(cluster.map());
    cluster.until("it has the child", () -> node.replica(history.shard(1).id()).isPresent());
    history.put(DEFAULT, KEYS);
    Disk now = history.keep("unsaved", node);
    return new Disk(now.name(), now.image().withMapOf(before), now.map(), now.applied());
  }

  /** A node has saved the map in which its replica has moved away, and has yet to delete that. */
  public Disk replicaThatTheMapHasDropped(KeyspaceMode mode) {
    history.create("orders", mode);
    ShardDescriptor shard = history.cluster().map().shardsOf("orders").getFirst();
    SimNode node = history.nodesOf(shard).getFirst();
    history.put("orders", KEYS);
    Disk before = history.keep("dropped", node);
    history.cluster().beginMove(shard.id(), node, history.cluster().spareFor(shard.id()));
    history.cluster().until("it has moved", () -> !history.cluster().isPlaced(shard.id(), node));
    history.cluster().pass(100);
    return new Disk(
        before.name(), before.image().withMapOf(node.image()), before.map(), before.applied());
  }

  /**
   * The disks of two nodes at each moment of a transaction that puts {@code new} to a key of each
   * of two shards.
   *
   * @return for each moment a disk with only the first shard, and then one with only the home
   */
  public List<Disk> duringTransaction(List<String> keys) {
    DirectedCluster cluster = history.cluster();
    List<SimNode> nodes = List.of(history.nodeWithOnly(0), history.nodeWithOnly(1));
    var both =
        new Transaction(
            keys.stream().<Transaction.Op>map(key -> Commands.put(key, "new")).toList(),
            Optional.empty());
    List<Disk> disks = new ArrayList<>();
    cluster.begin(nodes.getFirst(), (store, deadline) -> store.write(DEFAULT, both, deadline));
    List<Long> before = List.of();
    for (int step = 0; step < 500; step++) {
      List<Long> syncs = nodes.stream().map(node -> node.disk().forces()).toList();
      if (!syncs.equals(before)) {
        nodes.forEach(node -> disks.add(history.keep("transaction", node)));
        before = syncs;
      }
      cluster.step();
    }
    return disks;
  }

  /**
   * All nodes restart after a while, as a cluster does that is started from copies of its disks.
   */
  public void restartAll(long afterMillis) {
    DirectedCluster cluster = history.cluster();
    cluster.nodes().forEach(cluster::kill);
    cluster.pass(afterMillis);
    cluster.nodes().forEach(cluster::boot);
    cluster.pass(5_000);
  }
}
