package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.transfer.OrphanedKeySweeper;
import dev.kvorum.kvnode.log.Dependency;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Errors strike while a replica still copies keys from another one (safety rules 20 and D2). */
@Tag("gate")
class SplitErrorsTest {

  private SplittingCluster split;
  private DirectedCluster cluster;

  @AfterEach
  void close() {
    split.close();
  }

  @ParameterizedTest
  @CsvSource({"1, ROCKSDB", "1, LMDB", "1, LEVELDB", "1, MEMORY", "3, ROCKSDB"})
  void aParentSweepsNothingWhileItsChildIsClosedForARepair(int nodes, EngineKind engine) {
    begin(new SplittingCluster(nodes, engine));
    split.splitHalfWay(cluster.nodes());
    cluster.nodes().forEach(node -> node.disk().faults().slowBackground(150 * MILLI));
    split.stopByAnError(cluster.nodes(), split.child);
    split.endErrors();
    split.assertHealsWithAllKeys(2);
  }

  /** The late node gets the parent without the child's keys, and then leads the parent. */
  @ParameterizedTest
  @EnumSource
  void parentsAreNotRebuiltWhileTheyHaveTheLastCopiesOfAChild(EngineKind engine) {
    begin(new SplittingCluster(3, engine));
    List<SimNode> two = splitWithoutOneNode();
    split.stopByAnError(two, split.parent);
    cluster.pass(1_000);
    split.endErrors();
    split.assertHealsWithAllKeys(2);
  }

  @Test
  void aParentAndAChildThatBeginsInItDoNotWaitForEachOther() {
    begin(new SplittingCluster(3, EngineKind.ROCKSDB));
    SimNode late = leaveOneBehind();
    List<SimNode> two = cluster.others(late);
    two.forEach(node -> node.disk().faults().slowBackground(3 * SECOND));
    cluster.reshard(2);
    cluster.until("children", () -> two.stream().allMatch(n -> n.replica(split.child).isPresent()));
    cluster.boot(late);
    cluster.until("the late node has the parent", () -> split.hasSplit(late));
    for (SimNode node : two) {
      assertTrue(node.replica(split.child).orElseThrow().beginsInParent());
      split.makeUnreadable(node, split.parent);
      cluster.losePower(node);
      node.disk().faults().slowBackground(0);
      cluster.boot(node);
    }
    split.endErrors();
    split.assertHealsWithAllKeys(2);
  }

  @Test
  void aParentTakesNoSnapshotWhileItsChildCannotBeOpened() {
    begin(new SplittingCluster(3, EngineKind.ROCKSDB));
    split.splitHalfWay(cluster.nodes());
    SimNode lags = split.follower();
    cluster.nodes().forEach(node -> split.makeUnreadable(node, split.child));
    cluster.nodes().forEach(cluster::kill);
    cluster.others(lags).forEach(cluster::boot);
    split.outrun(lags);
    split.setSliceMillis(cluster.nodes(), 0);
    cluster.boot(lags);
    cluster.pass(5_000);
    assertTrue(sweeperOfParent(lags).isDue(), "its engine still has the child's keys");
    split.endErrors();
    split.assertHealsWithAllKeys(2);
  }

  @Test
  void aParentSendsNoSnapshotUntilTheRecordOfItsChildIsOnTheDisk() {
    begin(new SplittingCluster(3, EngineKind.ROCKSDB));
    SimNode late = leaveOneBehind();
    List<SimNode> two = cluster.others(late);
    two.forEach(node -> node.disk().faults().slowBackground(SECOND));
    cluster.reshard(2);
    cluster.until("both have split", () -> two.stream().allMatch(split::hasSplit));
    two.forEach(node -> node.disk().faults().slowLog(3 * SECOND));
    cluster.boot(late);
    while (two.stream().allMatch(node -> split.dependenciesOnDisk(node).isEmpty())) {
      assertEquals(Optional.empty(), cluster.replica(late).snapshotProgress());
      assertFalse(split.hasSplit(late));
      cluster.pass(20);
    }
    two.forEach(node -> node.disk().faults().slowLog(0));
    split.assertHealsWithAllKeys(2);
  }

  @Test
  void aParentWhoseDamageKeepsItsChildFromOpeningIsRebuilt() {
    begin(new SplittingCluster(3, EngineKind.ROCKSDB));
    SimNode node = split.follower();
    node.disk().faults().slowBackground(500 * MILLI);
    cluster.reshard(2);
    cluster.until("it has split", () -> split.hasSplit(node));
    assertEquals(Optional.empty(), node.replica(split.child));
    split.makeUnreadable(node, split.parent); // for good
    split.assertHealsWithAllKeys(2);
  }

  /** As if a bug had got past the record. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "MEMORY")
  void aChildWhoseParentWasSweptIsLostAndCallsNoKeyMissing(EngineKind engine) {
    begin(new SplittingCluster(1, engine));
    SimNode node = cluster.node(0);
    split.splitHalfWay(cluster.nodes());
    Engine parent = node.replica(split.parent).orElseThrow().machine().engine();
    OrphanedKeySweeper sweeper = sweeperOfParent(node);
    byte[] last = SimClient.bytes(keysOfChild().getLast());
    Predicate<KeyValue> isLast = pair -> Arrays.equals(pair.key(), EngineKeys.data(last));
    while (parent.get(EngineKeys.data(last)).isPresent()) {
      sweeper.applySlice(sweeper.next(() -> Optional.of(isLast), 1).orElseThrow());
    }
    assertTrue(sweeper.isDue());
    parent.flush();
    assertReadFails(node, last);

    split.restartAll();
    cluster.pass(8_000);
    assertReadFails(node, last);
    assertEquals(List.of(split.child), lostShards());
  }

  @Test
  void anEmptyReplicaDoesNotHideThatItsShardIsLost() {
    begin(new SplittingCluster(3, EngineKind.ROCKSDB));
    List<SimNode> two = splitWithoutOneNode();
    assertEquals(List.of(), lostShards());
    split.stopByAnError(two, split.child);
    cluster.until("the child counts as lost", () -> lostShards().equals(List.of(split.child)));
    split.endErrors();
    split.assertHealsWithAllKeys(2);
  }

  /** Version 0.5.0 writes no record, so a start has to learn it from the engines. */
  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aSplitWithoutARecordLosesNothing(boolean failsParent, boolean failsChild)
      throws IOException {
    begin(new SplittingCluster(3, EngineKind.ROCKSDB, FeatureLevel.OLDEST));
    List<SimNode> two = splitWithoutOneNode();
    two.forEach(cluster::kill);
    for (SimNode node : two) {
      split.eraseDependencies(node);
      if (failsParent) {
        split.makeUnreadable(node, split.parent);
      }
      if (failsChild) {
        split.makeUnreadable(node, split.child);
      }
      cluster.boot(node);
    }
    split.setSliceMillis(two, 0);
    cluster.pass(2_500);
    split.endErrors();
    split.assertHealsWithAllKeys(2);
  }

  @ParameterizedTest
  @EnumSource
  void aMergeIsRecordedBeforeItIsAppliedAndUntilItsKeysAreDurable(EngineKind engine) {
    begin(new SplittingCluster(1, engine));
    SimNode node = cluster.node(0);
    cluster.reshard(2);
    split.assertHealsWithAllKeys(2);
    long donor = node.replica(split.child).orElseThrow().id();
    RaftReplica receiver = node.replica(split.parent).orElseThrow();
    split.setSliceMillis(cluster.nodes(), 400);
    cluster.reshard(1);
    cluster.until("the merge", () -> SplittingCluster.engineOf(receiver).isTransferring());
    assertEquals(Optional.of(donor), sourceOnDisk(node, receiver));

    cluster.losePower(node);
    cluster.boot(node);
    cluster.pass(500);
    assertEquals(Optional.of(donor), sourceOnDisk(node, receiver));
    cluster.until("the donor is deleted", () -> node.hasDeleted(donor));
    assertEquals(Map.of(), split.dependenciesOnDisk(node));
    cluster.losePower(node);
    cluster.boot(node);
    split.assertHealsWithAllKeys(1);
  }

  private void begin(SplittingCluster started) {
    split = started;
    cluster = started.cluster;
  }

  private SimNode leaveOneBehind() {
    SimNode late = split.follower();
    cluster.kill(late);
    split.outrun(late);
    return late;
  }

  /** Returns the two nodes with half-copied children. The third has the parent by a snapshot. */
  private List<SimNode> splitWithoutOneNode() {
    SimNode late = leaveOneBehind();
    List<SimNode> two = cluster.others(late);
    split.splitHalfWay(two);
    cluster.boot(late);
    cluster.until("the late node has the parent", () -> split.hasSplit(late));
    assertTrue(two.stream().allMatch(split::isHalfCopied));
    return two;
  }

  private Optional<Long> sourceOnDisk(SimNode node, RaftReplica replica) {
    return Optional.ofNullable(split.dependenciesOnDisk(node).get(replica.id()))
        .map(Dependency::source);
  }

  private OrphanedKeySweeper sweeperOfParent(SimNode node) {
    return SplittingCluster.engineOf(node.replica(split.parent).orElseThrow()).sweeper();
  }

  private List<Long> lostShards() {
    var evidence =
        new ShardLoss.Evidence(
            cluster.map(),
            _ -> true,
            id -> cluster.node(0).local().orElseThrow().health().of(id),
            shard -> cluster.leading(shard).isPresent());
    return evidence.all().stream().flatMap(loss -> loss.ids().stream()).toList();
  }

  /** A shard's only replica throws its damage, for which the client gets an error. */
  private void assertReadFails(SimNode node, byte[] key) {
    Object result =
        cluster.ask(
            node,
            (store, deadline) -> {
              try {
                return store.read(
                    ClusterState.DEFAULT_KEYSPACE, key, new Consistency.Linearizable(), deadline);
              } catch (EngineException e) {
                return e;
              }
            });
    assertTrue(
        result instanceof Outcome.Refusal || result instanceof EngineException, result::toString);
  }

  private static List<String> keysOfChild() {
    return SplittingCluster.KEYS.stream()
        .filter(key -> HashRange.even(2).getLast().contains(Commands.delete(key).hash()))
        .sorted()
        .toList();
  }
}
