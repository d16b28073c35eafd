package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.transfer.TransferringEngine;
import dev.kvorum.kvnode.log.Dependency;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.route.RouteTestAccess;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.EngineDamage;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** A cluster with one shard, whose split a test can stop half way. */
final class SplittingCluster implements AutoCloseable {

  static final List<String> KEYS = IntStream.range(0, 40).mapToObj(i -> "k" + i).toList();

  /** A copy has about ten slices. */
  private static final ReplicaContext.Limits LIMITS =
      new ReplicaContext.Limits(1024, 8 << 10, 1 << 20, 4096, 4096, 96 << 10, 1 << 20, 200);

  final DirectedCluster cluster;
  final long parent;
  final long child;

  SplittingCluster(int nodes, EngineKind engine) {
    this(nodes, engine, FeatureLevel.NEWEST);
  }

  SplittingCluster(int nodes, EngineKind engine, int level) {
    var shape = new Scenario.Shape(nodes, 1, nodes, engine);
    cluster = DirectedCluster.of(shape, LIMITS, DirectedCluster.WAL);
    if (level == FeatureLevel.NEWEST) {
      cluster.raiseLevel();
    } else {
      cluster.restartWith(level);
      cluster.registerFirstStarts();
    }
    KEYS.forEach(
        key -> assertInstanceOf(Outcome.Created.class, cluster.write(put(key, "value of " + key))));
    parent = cluster.shard();
    child = cluster.map().next().shard();
  }

  /** A node that leads neither the parent nor meta. */
  SimNode follower() {
    return cluster.others(cluster.leaderOf(parent)).stream()
        .filter(node -> node != cluster.leaderOf(ShardDescriptor.META))
        .findFirst()
        .orElseThrow();
  }

  /** Writes until a node that is down can only catch up with the parent by a snapshot. */
  void outrun(SimNode down) {
    long last = cluster.replica(cluster.leaderOf(parent)).status().last();
    while (cluster.others(down).stream()
        .anyMatch(node -> cluster.replica(node).status().base() <= last)) {
      cluster.write(SweepClient.probe(0));
    }
  }

  /** Returns when the children's logs no longer begin in their parents. A slice takes 400 ms. */
  void splitHalfWay(List<SimNode> nodes) {
    setSliceMillis(nodes, 400);
    cluster.reshard(2);
    cluster.until(
        "the children copy, and one leads",
        () -> nodes.stream().allMatch(this::isHalfCopied) && cluster.leading(child).isPresent());
  }

  void setSliceMillis(List<SimNode> nodes, long millis) {
    nodes.forEach(node -> node.disk().faults().pretendSize(millis * MILLI / LIMITS.sliceBytes()));
  }

  boolean isHalfCopied(SimNode node) {
    return node.replica(child)
        .filter(replica -> !replica.beginsInParent() && engineOf(replica).isTransferring())
        .isPresent();
  }

  /** Whether the node's replica of the parent has applied the split, or got it in a snapshot. */
  boolean hasSplit(SimNode node) {
    return node.replica(parent)
        .filter(RaftReplica::isEngineFree)
        .flatMap(replica -> replica.machine().shardState())
        .filter(state -> !state.children().isEmpty())
        .isPresent();
  }

  /** Nothing of the node's replica can be read until {@link #endErrors}. */
  void makeUnreadable(SimNode node, long shard) {
    long replica = cluster.map().shard(shard).orElseThrow().replicaOn(node.id()).orElseThrow();
    node.engines().damage().add(replica, EngineDamage.Kind.INDEX);
  }

  void endErrors() {
    for (SimNode node : cluster.nodes()) {
      node.engines().damage().replicas().forEach(node.engines().damage()::mend);
    }
  }

  /** Makes the replicas unreadable, and returns when a write has stopped all of them. */
  void stopByAnError(List<SimNode> nodes, long shard) {
    SimNode leader = cluster.leaderOf(shard);
    List<RaftReplica> replicas =
        nodes.stream().map(node -> node.replica(shard).orElseThrow()).toList();
    nodes.forEach(node -> makeUnreadable(node, shard));
    cluster.offer(leader, shard, SweepClient.probe(shard == parent ? 0 : 1));
    cluster.until(
        "each has met the error", () -> replicas.stream().allMatch(RaftReplica::hasEnded));
  }

  void restartAll() {
    cluster.nodes().forEach(cluster::kill);
    cluster.nodes().forEach(cluster::boot);
  }

  /** The dependencies that the node would find if it lost power now. */
  Map<Long, Dependency> dependenciesOnDisk(SimNode node) {
    var disk = node.disk().copy(1);
    disk.crash();
    try (Wal wal = Wal.open(disk, DirectedCluster.WAL)) {
      return wal.dependencies();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Leaves the log of a node that is down as version 0.5.0 would have written it. */
  void eraseDependencies(SimNode node) throws IOException {
    try (Wal wal = Wal.open(node.disk(), DirectedCluster.WAL)) {
      wal.dependencies().keySet().forEach(id -> wal.setDependency(id, Optional.empty(), () -> {}));
      while (wal.doWork(0) > 0) {}
    }
  }

  static NodeHealth healthOf(SimNode node) {
    return node.local().orElseThrow().health().own();
  }

  /** Waits, without any restart, until the cluster is whole. Then each replica has all its keys. */
  void assertHealsWithAllKeys(int shards) {
    setSliceMillis(cluster.nodes(), 0);
    cluster.nodes().forEach(node -> node.disk().faults().slowBackground(0));
    cluster.until(
        "the cluster is whole",
        () ->
            cluster.shards().size() == shards
                && cluster.nodes().stream().allMatch(this::hasFinished));
    for (SimNode node : cluster.nodes()) {
      assertEquals(List.of(), KEYS.stream().filter(key -> !has(node, key)).toList(), "are missing");
    }
  }

  private boolean hasFinished(SimNode node) {
    return cluster.shards().stream()
            .map(shard -> node.replica(shard.id()))
            .allMatch(replica -> replica.filter(SplittingCluster::isOnItsOwn).isPresent())
        && healthOf(node).damaged().isEmpty();
  }

  private static boolean isOnItsOwn(RaftReplica replica) {
    return replica.isEngineFree()
        && replica.machine().shardState().isPresent()
        && engineOf(replica).mayBegin();
  }

  private boolean has(SimNode node, String key) {
    byte[] bytes = SimClient.bytes(key);
    RaftReplica replica = node.replica(cluster.owner(bytes)).orElseThrow();
    return RouteTestAccess.find(replica, bytes).orElseThrow() instanceof Outcome.Found;
  }

  static TransferringEngine engineOf(RaftReplica replica) {
    return (TransferringEngine) replica.machine().engine();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
