package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.ReshardScenario.checkThatAllAreThere;
import static dev.kvorum.kvnode.sim.tests.ReshardScenario.of;
import static dev.kvorum.kvnode.sim.tests.ReshardScenario.reshard;
import static dev.kvorum.kvnode.sim.tests.ReshardScenario.settled;
import static dev.kvorum.kvnode.sim.tests.ReshardScenario.write;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.ChecksummedJson;
import dev.kvorum.kvnode.log.DiskFile;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.OperationPhase;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.ChildOrigin;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Replicas that use the data of another one on their node, or take it over, while nodes fail:
 * safety rules 20 and 21.
 */
@Tag("gate")
class LineageTest {

  /**
   * Otherwise:
   *
   * <ol>
   *   <li>A shard splits while one of its nodes is cut off. That node then installs a snapshot from
   *       after the split, without the keys of the child.
   *   <li>The shard splits again, and the node loses power. It still has the second child's keys,
   *       and concludes that it has those of the first, too.
   *   <li>Its replica of the first child starts without data, and nothing detects that.
   * </ol>
   */
  @ParameterizedTest
  @EnumSource
  void aChildIsNotBuiltFromAParentThatSkippedTheSplitWithASnapshot(EngineKind engine) {
    try (var cluster = of(engine)) {
      write(cluster, "first");
      long parent = cluster.shard();
      SimNode behind = follower(cluster, parent);
      cluster.isolate(behind);
      reshard(cluster, 2);
      cluster.pass(5_000); // leaders go where they are wanted
      long split = lastSplit(cluster.leaderOf(parent), parent);
      writeUntil(cluster, parent, () -> base(cluster.leaderOf(parent), parent) > split);
      cluster.network().restrictToShard(behind, parent);
      cluster.rejoin(behind);
      RaftReplica late = behind.replica(parent).orElseThrow();
      cluster.until("a snapshot", () -> late.status().base() > split && late.isEngineFree());
      cluster.reshard(4);
      cluster.until("it splits again", () -> lastSplit(behind, parent) > split);
      cluster.pass(5_000);
      long again = lastSplit(behind, parent);
      writeUntil(
          cluster,
          parent,
          () -> late.machine().engine().durableIndex() >= again || engine == EngineKind.MEMORY);
      cluster.losePower(behind);
      cluster.network().endRestriction(behind);
      cluster.boot(behind);
      settled(cluster, 4);
      cluster.until("each replica is open", () -> allOpen(cluster));
      checkThatAllAreThere(cluster);
    }
  }

  /**
   * Otherwise:
   *
   * <ol>
   *   <li>A shard splits while its third node is down. Other background work keeps the first from
   *       making the child, and it loses power.
   *   <li>It comes back with the split in its log but not applied, and gets a snapshot from after
   *       it, which also replaces the child's keys.
   *   <li>The child loses a copy, though no disk was lost.
   * </ol>
   */
  @ParameterizedTest
  @EnumSource
  void aSplitInTheLogIsAppliedBeforeASnapshotTakesItsPlace(EngineKind engine) {
    try (var cluster = of(engine)) {
      write(cluster, "first");
      long parent = cluster.shard();
      SimNode third = follower(cluster, parent);
      SimNode first = cluster.leaderOf(parent);
      SimNode second =
          cluster.others(first).stream().filter(node -> node != third).findFirst().orElseThrow();
      long had = last(third, parent);
      cluster.losePower(third);
      writeUntil(cluster, parent, () -> base(first, parent) > had && base(second, parent) > had);
      cluster.pass(1_000);
      // As while a snapshot of another large shard is written.
      first.disk().faults().slowBackground(3_600 * SECOND);
      cluster.reshard(2);
      cluster.until("both split", () -> hasSplit(first, parent) && hasSplit(second, parent));
      first.disk().faults().slowBackground(0);

      long firstHad = last(first, parent);
      cluster.losePower(first);
      cluster.boot(third);
      cluster.until("it has a snapshot", () -> hasSplit(third, parent));
      writeUntil(cluster, parent, () -> base(third, parent) > firstHad + 20);

      long secondHad = last(second, parent);
      long child = child(cluster, parent);
      cluster.losePower(second);
      cluster.boot(first);
      cluster.until(
          "its child begins in its parent",
          () -> first.replica(child).filter(replica -> replica.beginsInParent()).isPresent());
      writeUntil(
          cluster,
          parent,
          () -> base(third, parent) > secondHad + 20 && base(first, parent) > secondHad + 20);

      cluster.boot(second);
      settled(cluster, 2);
      checkThatAllAreThere(cluster);
    }
  }

  /**
   * Otherwise:
   *
   * <ol>
   *   <li>A shard has absorbed its neighbour, and gets a new replica on a node without one of the
   *       neighbour.
   *   <li>All nodes restart. The next leader has not applied the merge again yet, and sends the new
   *       replica its state from before it.
   *   <li>The new replica reaches the merge in the log, finds no data to take over on its node, and
   *       never applies anything again.
   * </ol>
   */
  @ParameterizedTest
  @EnumSource
  void aNewcomerIsSentNoStateFromBeforeItsMembership(EngineKind engine) {
    try (var cluster = of(new Scenario.Shape(4, 1, 3, engine), DirectedCluster.ROOMY)) {
      ShardDescriptor receiver = absorbed(cluster);
      List<SimNode> there = on(cluster, receiver);
      there.forEach(node -> node.disk().faults().slowBackground(30 * SECOND));
      SimNode dead = follower(cluster, receiver.id());
      cluster.losePower(dead);
      cluster.until("a learner", () -> shard(cluster, receiver).replicas().size() == 4);
      cluster.until("it is a member", () -> shard(cluster, receiver).isSettled());
      there.forEach(cluster::losePower);
      there.forEach(node -> node.disk().faults().slowBackground(SECOND / 2));
      there.stream().filter(node -> node != dead).forEach(cluster::boot);
      cluster.pass(10_000);
      there.forEach(node -> node.disk().faults().slowBackground(0));
      settled(cluster, 1);
      cluster.untilConverged();
    }
  }

  /**
   * Otherwise: a node dies while a child there still uses its parent's data, and the parent's
   * replica is replaced by one elsewhere. The node comes back and restarts. The map has only the
   * child there, and the node opens neither.
   */
  @ParameterizedTest
  @EnumSource
  void aChildIsOpenedWithTheParentThatHasNoPlaceThereAnyMore(EngineKind engine) {
    try (var cluster = of(new Scenario.Shape(4, 1, 3, engine), DirectedCluster.TIGHT)) {
      write(cluster, "first");
      long parent = cluster.shard();
      SimNode away = follower(cluster, parent);
      away.disk().faults().slowBackground(SECOND);
      cluster.reshard(2);
      cluster.until("a child", () -> away.replica(child(cluster, parent)).isPresent());
      long child = child(cluster, parent);
      cluster.pass(50);
      assertTrue(away.replica(child).orElseThrow().beginsInParent());
      cluster.losePower(away);
      List<SimNode> on = on(cluster, cluster.map().shard(child).orElseThrow());
      cluster.nodes().stream()
          .filter(node -> !on.contains(node))
          .forEach(
              node -> node.disk().faults().slowBackground(3 * SECOND)); // the child's move lasts
      cluster.until("the parent is elsewhere", () -> !cluster.isPlaced(parent, away));
      cluster.boot(away);
      cluster.until(
          "it knows",
          () -> away.map().orElseThrow().shard(parent).orElseThrow().placeOn(away.id()).isEmpty());
      long version = away.map().orElseThrow().version();
      cluster.until("and has written it down", () -> written(away).version() >= version);
      cluster.until("the child is there", () -> away.replica(child).isPresent());
      assertTrue(cluster.isPlaced(child, away));
      assertTrue(away.replica(child).orElseThrow().beginsInParent());
      cluster.losePower(away);
      cluster.nodes().forEach(node -> node.disk().faults().slowBackground(0));
      cluster.boot(away);
      settled(cluster, 2);
      cluster.until("each replica is open", () -> allOpen(cluster));
      checkThatAllAreThere(cluster);
    }
  }

  /** As above, but the parent's shard is merged into its neighbour while the node is away. */
  @ParameterizedTest
  @EnumSource
  void aChildIsOpenedWithAParentWhoseShardIsGone(EngineKind engine) {
    try (var cluster = of(new Scenario.Shape(4, 3, 3, engine), DirectedCluster.TIGHT)) {
      write(cluster, "first");
      long parent = cluster.map().shardsOf(ClusterState.DEFAULT_KEYSPACE).get(1).id();
      long child = cluster.map().next().shard();
      SimNode away = follower(cluster, parent);
      SimNode spare = cluster.spareFor(parent);
      cluster.network().blockShard(spare, child); // the child's replica can't be replaced
      away.disk().faults().slowBackground(SECOND);
      cluster.reshard(2);
      cluster.until("a child", () -> away.replica(child).isPresent());
      cluster.pass(50);
      assertTrue(away.replica(child).orElseThrow().beginsInParent());
      cluster.losePower(away);
      cluster.until("the parent is gone", () -> cluster.map().shard(parent).isEmpty());
      cluster.boot(away);
      cluster.until("it has written that down", () -> written(away).shard(parent).isEmpty());
      cluster.until("the child is there", () -> away.replica(child).isPresent());
      assertTrue(cluster.isPlaced(child, away));
      assertTrue(away.replica(child).orElseThrow().beginsInParent());
      cluster.losePower(away);
      away.disk().faults().slowBackground(0);
      cluster.boot(away);
      cluster.until("the child is opened again", () -> away.replica(child).isPresent());
      cluster.network().endRestriction(spare);
      settled(cluster, 2);
      cluster.until("each replica is open", () -> allOpen(cluster));
      checkThatAllAreThere(cluster);
    }
  }

  /**
   * Otherwise: a shard has absorbed its neighbour, and gets a replica on a node that still has one
   * of the neighbour. The new replica waits for the neighbour's, which might be its parent, and
   * that one waits for the new one.
   */
  @ParameterizedTest
  @EnumSource
  void aReplicaComesToWhereTheNeighbourIsThatItsShardTookOver(EngineKind engine) {
    try (var cluster = of(new Scenario.Shape(4, 1, 3, engine), DirectedCluster.ROOMY)) {
      ShardDescriptor receiver = absorbed(cluster);
      SimNode first = follower(cluster, receiver.id());
      List<SimNode> there = on(cluster, receiver);
      SimNode other =
          cluster.nodes().stream().filter(node -> !there.contains(node)).findFirst().orElseThrow();
      SimNode slow = there.stream().filter(node -> node != first).findFirst().orElseThrow();
      slow.disk().faults().slowBackground(40 * SECOND); // so long it takes to copy the donor's data
      cluster.losePower(first);
      cluster.until("it is replaced", () -> !cluster.isPlaced(receiver.id(), first));
      cluster.until("by another", () -> cluster.map().moves().findAny().isEmpty());
      cluster.boot(first);
      cluster.until(
          "it is back", () -> cluster.map().node(first.id()).orElseThrow().state().isUsable());
      cluster.pass(1_000);
      cluster.losePower(other); // for good
      cluster.until("a newcomer", () -> cluster.isPlaced(receiver.id(), first));
      slow.disk().faults().slowBackground(0);
      cluster.pass(50_000);
      settled(cluster, 1);
      cluster.untilConverged();
    }
  }

  /**
   * Otherwise the replica starts without data, like the first replicas of a group, and nothing
   * detects that.
   */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "MEMORY")
  void aChildThatHasLostItsEngineIsRebuilt(EngineKind engine) {
    try (var cluster = of(new Scenario.Shape(3, 1, 3, engine), DirectedCluster.ROOMY)) {
      write(cluster, "first");
      long parent = cluster.shard();
      cluster.reshard(2);
      settled(cluster, 2);
      cluster.pass(10_000);
      SimNode node = follower(cluster, parent);
      long kept = cluster.map().shard(parent).orElseThrow().replicaOn(node.id()).orElseThrow();
      cluster.losePower(node);
      node.engines().stores().dropAllExcept(Set.of(kept));
      node.engines().crash();
      cluster.boot(node);
      assertEquals(1, node.replicas().stream().filter(RaftReplica::isStateMissing).count());
      cluster.raiseLevel();
      cluster.pass(5_000);
      cluster.untilConverged();
    }
  }

  /**
   * Otherwise: the replica comes back without knowing that its freeze is committed. It never learns
   * it, as the other replicas of its group are gone for good, and its neighbour waits for it.
   */
  @ParameterizedTest
  @EnumSource
  void aFrozenShardIsTakenOverThoughItsOtherReplicasAreGone(EngineKind engine) {
    try (var cluster = of(new Scenario.Shape(5, 1, 3, engine), DirectedCluster.ROOMY)) {
      ShardDescriptor receiver = absorbed(cluster);
      SimNode dead = follower(cluster, receiver.id());
      List<SimNode> there = on(cluster, receiver);
      SimNode next = cluster.leaderOf(receiver.id());
      SimNode slow = there.stream().filter(n -> n != dead && n != next).findFirst().orElseThrow();
      slow.disk().faults().slowBackground(30 * SECOND);
      for (SimNode lost : List.of(dead, next)) {
        cluster.losePower(lost);
        cluster.until("it is replaced", () -> !cluster.isPlaced(receiver.id(), lost));
        cluster.until("by another", () -> cluster.map().moves().findAny().isEmpty());
      }
      cluster.losePower(slow);
      slow.disk().faults().slowBackground(0);
      cluster.boot(slow);
      settled(cluster, 1);
      cluster.untilConverged();
    }
  }

  private static long lastSplit(SimNode node, long parent) {
    return node.replica(parent).orElseThrow().machine().shardState().stream()
        .flatMap(state -> state.children().stream())
        .mapToLong(ChildOrigin::index)
        .max()
        .orElse(0);
  }

  /** Merges two shards, and returns while the replicas still copy the donor's data. */
  private static ShardDescriptor absorbed(DirectedCluster cluster) {
    write(cluster, "first");
    long receiver = cluster.shard();
    cluster.reshard(2);
    settled(cluster, 2);
    cluster.pass(5_000); // leaders go where they are wanted
    write(cluster, "second");
    cluster.reshard(1);
    cluster.until(
        "it has absorbed",
        () ->
            cluster.map().operations().stream()
                .anyMatch(each -> each.phase() == OperationPhase.ADOPTING));
    return cluster.map().shard(receiver).orElseThrow();
  }

  private static ShardDescriptor shard(DirectedCluster cluster, ShardDescriptor before) {
    return cluster.map().shard(before.id()).orElseThrow();
  }

  private static List<SimNode> on(DirectedCluster cluster, ShardDescriptor shard) {
    return cluster.nodes().stream().filter(node -> shard.placeOn(node.id()).isPresent()).toList();
  }

  private static boolean allOpen(DirectedCluster cluster) {
    return cluster.shards().stream()
        .allMatch(
            shard ->
                on(cluster, shard).stream()
                    .allMatch(
                        node ->
                            node.replica(shard.id())
                                .filter(
                                    replica ->
                                        replica.id() == shard.replicaOn(node.id()).orElseThrow())
                                .isPresent()));
  }

  private static long child(DirectedCluster cluster, long parent) {
    return cluster.map().shards().stream()
        .filter(shard -> !shard.isMeta() && shard.id() != parent)
        .mapToLong(ShardDescriptor::id)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  /** A node with a replica of the shard that leads neither it nor meta. */
  private static SimNode follower(DirectedCluster cluster, long shard) {
    SimNode ofMeta = cluster.leaderOf(ShardDescriptor.META);
    SimNode leader = cluster.leaderOf(shard);
    return cluster.nodes().stream()
        .filter(node -> node != ofMeta && node != leader && node.replica(shard).isPresent())
        .findFirst()
        .orElseThrow();
  }

  private static long last(SimNode node, long shard) {
    return node.replica(shard).orElseThrow().status().last();
  }

  private static long base(SimNode node, long shard) {
    return node.replica(shard).orElseThrow().status().base();
  }

  private static boolean hasSplit(SimNode node, long parent) {
    return node.replica(parent).isPresent() && lastSplit(node, parent) > 0;
  }

  /** The map on a node's disk. */
  private static ClusterState written(SimNode node) {
    try (DiskFile file = node.disk().open("map.json")) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(bytes, 0);
      String json = ChecksummedJson.removeChecksum(new String(bytes.array(), UTF_8));
      return MetaJson.decode(json.getBytes(UTF_8), ClusterState.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void writeUntil(DirectedCluster cluster, long shard, BooleanSupplier so) {
    cluster.until(
        "so much is written",
        () -> {
          write(cluster, "more", shard);
          return so.getAsBoolean();
        });
  }
}
