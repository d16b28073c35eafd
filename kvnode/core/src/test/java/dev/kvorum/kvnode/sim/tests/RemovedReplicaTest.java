package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.meta.ClusterState.DEFAULT_KEYSPACE;
import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.OperationCommand;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.EventQueue;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replica that was removed from the map stays open until its node's background deletes it. */
class RemovedReplicaTest {

  private static final long STUCK_NANOS = Duration.ofDays(100).toNanos();

  private DirectedCluster cluster;
  private long shard;

  @BeforeEach
  void begin() {
    cluster =
        ReshardScenario.of(new Scenario.Shape(4, 1, 3, EngineKind.MEMORY), DirectedCluster.ROOMY);
    shard = cluster.shard();
    cluster.write(put("k", "v"));
    cluster.pass(5_000); // leaders go where they are wanted
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** The index of that log would take the memory for new entries. */
  @Test
  void aLeaderKeepsNoLogForARemovedLearnerThatWasGettingASnapshot() {
    cluster.close();
    cluster =
        ReshardScenario.of(new Scenario.Shape(4, 1, 3, EngineKind.MEMORY), DirectedCluster.TIGHT);
    shard = cluster.shard();
    cluster.pass(5_000);
    writeMoreThanTheLogKeeps();
    SimNode spare = cluster.spareFor(shard);
    long chunks = cluster.totals().counted("snapshot chunks");
    cluster.beginMove(shard, follower(), spare);
    cluster.until("a snapshot is sent", () -> cluster.totals().counted("snapshot chunks") > chunks);
    cluster.network().blockShard(spare, shard);
    long applied = cluster.replica(cluster.leaderOf(shard)).status().applied();
    long move = cluster.map().moves().findFirst().orElseThrow().id();
    cluster.propose(new OperationCommand.Abort(move, "asked", OperationImpact.NONE, 0));
    cluster.until("it is removed", () -> !cluster.isPlaced(shard, spare));
    writeMoreThanTheLogKeeps();

    assertTrue(cluster.replica(cluster.leaderOf(shard)).status().base() > applied);
  }

  private void writeMoreThanTheLogKeeps() {
    for (int i = 0; i < 30; i++) {
      cluster.write(put("k" + i, "v".repeat(500)));
    }
    cluster.pass(500);
  }

  /** A learner never campaigns, so it would name its last leader for ever. */
  @Test
  void writesDoNotFollowTheLeaderThatARemovedLearnerRemembers() {
    SimNode spare = cluster.spareFor(shard);
    cluster.beginMove(shard, follower(), spare);
    cluster.until(
        "the learner knows its leader",
        () -> spare.replica(shard).filter(its -> its.leader() != HardState.NOBODY).isPresent());
    spare.disk().faults().slowBackground(STUCK_NANOS);
    long move = cluster.map().moves().findFirst().orElseThrow().id();
    cluster.propose(new OperationCommand.Abort(move, "asked", OperationImpact.NONE, 0));
    awaitRemovalFrom(spare);
    cluster.transferLeadership(follower());

    assertInstanceOf(
        Outcome.Replaced.class,
        cluster.ask(spare, (store, until) -> store.write(DEFAULT_KEYSPACE, put("k", "w"), until)));
  }

  @Test
  void readsDoNotWaitForARemovedVoter() {
    SimNode removed = removeVoter();
    long begun = cluster.now();

    Outcome.OfRead read =
        cluster.ask(
            removed,
            (store, until) ->
                store.read(
                    DEFAULT_KEYSPACE, SimClient.bytes("k"), Consistency.LINEARIZABLE, until));

    assertInstanceOf(Outcome.Found.class, read);
    assertTrue(cluster.now() - begun < 100 * EventQueue.MILLI, cluster.now() - begun + " ns");
  }

  @Test
  void aRemovedVoterDoesNotKeepItsNodeUnready() {
    SimNode removed = removeVoter();

    assertEquals(HardState.NOBODY, removed.replica(shard).orElseThrow().leader());
    assertTrue(removed.knowsAllLeaders());
  }

  /** Moves a follower's replica away, and returns the node on which it stays open. */
  private SimNode removeVoter() {
    SimNode removed = follower();
    removed.disk().faults().slowBackground(STUCK_NANOS);
    cluster.beginMove(shard, removed, cluster.spareFor(shard));
    awaitRemovalFrom(removed);
    return removed;
  }

  private void awaitRemovalFrom(SimNode node) {
    cluster.until("it is removed", () -> !cluster.isPlaced(shard, node));
    cluster.pass(2_000);
    assertTrue(!cluster.isPlaced(shard, node) && node.replica(shard).isPresent());
  }

  private SimNode follower() {
    return cluster.others(cluster.leaderOf(shard)).stream()
        .filter(node -> cluster.isPlaced(shard, node))
        .findFirst()
        .orElseThrow();
  }
}
