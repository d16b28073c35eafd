package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.delete;
import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.DiskImage;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Copies of disks that are too recent for their age to show: safety rule 3b. */
@Tag("gate")
class ContradictionRulesTest {

  private static final String CARTS = "carts";
  private static final Consistency STALE = new Consistency.Stale(Optional.empty());

  /** Otherwise the node crashes, and votes after its next start. */
  @ParameterizedTest
  @EnumSource
  void rule3b_aNodeThatLacksWhatItHasAcknowledgedTakesNoPartAnyMore(EngineKind engine) {
    try (var cluster = ofThree(engine)) {
      SimNode old = cluster.others(cluster.leader()).getFirst();
      DiskImage image = old.image();
      cluster.write(put("k", "v"));
      cluster.untilConverged();
      old.restore(image);
      cluster.boot(old);

      assertGivenUp(cluster, old);
      assertInstanceOf(Outcome.Found.class, cluster.find("k"));
    }
  }

  /** Otherwise the node with the only copy of a write gives it up, or differs in silence. */
  @ParameterizedTest
  @EnumSource
  void rule3b_replicasWithTwoHistoriesStopAndKeepTheirData(EngineKind engine) {
    try (var cluster = ofThree(engine)) {
      SimNode witness = cluster.leader();
      SimNode old = cluster.others(witness).getFirst();
      SimNode lagging = cluster.others(witness).getLast();
      DiskImage image = old.image();
      cluster.isolate(lagging);
      cluster.write(put("k", "v"));
      cluster.isolate(witness);
      cluster.history().group(cluster.shard()).allowFork();
      old.restore(image);
      cluster.boot(old);
      cluster.mend(old, lagging);
      cluster.until(
          "they elect", () -> cluster.replica(old).leads() || cluster.replica(lagging).leads());
      cluster.rejoin(witness);
      cluster.rejoin(lagging);

      for (int start = 0; start < 2; start++) {
        cluster.pass(5_000);
        for (SimNode node : cluster.nodes()) {
          assertEquals(
              List.of(cluster.shard()),
              node.local().orElseThrow().health().of(witness.id()).forked());
          assertInstanceOf(
              Outcome.NoLeader.class, read(cluster, node, ClusterState.DEFAULT_KEYSPACE, STALE));
          assertInstanceOf(Outcome.NoLeader.class, cluster.write(node, put("l", "w")));
        }
        cluster.losePower(witness);
        cluster.boot(witness);
      }

      cluster.kill(witness); // the administrator chooses the history of the others
      cluster.pass(5_000);
      assertInstanceOf(Outcome.Missing.class, cluster.find("k"));

      long shard = cluster.shard();
      SimNode spare = cluster.add();
      cluster.join(spare);
      cluster.until("it has joined", () -> cluster.map().node(spare.id()).isPresent());
      cluster.beginMove(shard, witness, spare);
      cluster.until("the replica is replaced", () -> !cluster.isPlaced(shard, witness));
      cluster.boot(witness);
      cluster.pass(10_000);
      assertInstanceOf(Outcome.Created.class, cluster.write(old, put("m", "w")));
      assertEquals(List.of(), witness.local().orElseThrow().health().own().forked());
    }
  }

  /**
   * The copy has forgotten an election, so its term gets a second leader. Otherwise the replica
   * with the first history skips the entries of the second one, and differs in silence.
   */
  @Test
  void rule3b_twoHistoriesOfOneTermAreToldApartByTheirContent() {
    try (var cluster = ofThree(EngineKind.MEMORY)) {
      SimNode witness = cluster.leader();
      SimNode old = cluster.others(witness).getFirst();
      SimNode lagging = cluster.others(witness).getLast();
      DiskImage image = old.image();
      cluster.isolate(lagging);
      cluster.transferLeadership(old);
      cluster.write(put("k", "longer than the entries that replace it".repeat(10)));
      long term = cluster.replica(old).status().term();
      cluster.pass(500);
      cluster.kill(witness);
      cluster.history().group(ShardDescriptor.META).allowFork();
      cluster.history().group(cluster.shard()).allowFork();
      old.restore(image);
      cluster.boot(old);
      cluster.rejoin(lagging);
      cluster.until(
          "they elect", () -> cluster.replica(old).leads() || cluster.replica(lagging).leads());
      cluster.write(put("k", "w"));
      assertEquals(term, cluster.replica(old).status().term());

      cluster.boot(witness);
      cluster.pass(5_000);

      for (SimNode node : cluster.nodes()) {
        assertInstanceOf(
            Outcome.NoLeader.class, read(cluster, node, ClusterState.DEFAULT_KEYSPACE, STALE));
      }
    }
  }

  /**
   * Otherwise the other replicas take the deleted value for a write that they have missed. No other
   * sign shows the copy's age: it has the node's latest running times, and meta gets a new leader.
   */
  @Test
  void rule3b_aReplicaThatLacksForgottenDeletionsEntersNoEpoch() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.TIGHT)) {
      cluster.raiseLevel();
      cluster.createKeyspace(CARTS, 1, KeyspaceMode.LEADERLESS, _ -> true);
      cluster.until("it serves", () -> cluster.isServing(CARTS));
      cluster.pass(5_000);
      SimNode old = cluster.node(2);
      assertInstanceOf(Outcome.Replaced.class, write(cluster, put("k", "personal data")));
      cluster.pass(1_000);
      DiskImage image = old.image();
      long deletion =
          assertInstanceOf(Outcome.Deleted.class, write(cluster, delete("k"))).version();
      cluster.pass(Scenario.DIRECTED_SWEEP_INTERVAL.toMillis());
      cluster.until(
          "the deletion is forgotten",
          () ->
              cluster.map().shards().stream()
                  .anyMatch(shard -> shard.deletions().forgotten() >= deletion));
      cluster.pass(1_000);
      cluster.nodes().forEach(cluster::kill);
      old.restore(image.withIdentityOf(old.image()));
      cluster.others(old).forEach(cluster::boot);
      cluster.pass(2_000);
      cluster.boot(old);

      assertGivenUp(cluster, old);
      assertInstanceOf(
          Outcome.Missing.class, read(cluster, cluster.node(0), CARTS, Consistency.LINEARIZABLE));
    }
  }

  private static Outcome.OfWrite write(DirectedCluster cluster, Command.Write command) {
    return cluster.ask(cluster.node(0), (store, until) -> store.write(CARTS, command, until));
  }

  private static DirectedCluster ofThree(EngineKind engine) {
    var shape = new Scenario.Shape(3, 1, 3, engine);
    var cluster = DirectedCluster.of(shape, DirectedCluster.ROOMY, DirectedCluster.WAL);
    cluster.raiseLevel();
    cluster.pass(2_000);
    return cluster;
  }

  private static void assertGivenUp(DirectedCluster cluster, SimNode old) {
    cluster.until("it is given up", () -> cluster.totals().counted("old disks given up") == 1);
    assertEquals(0, cluster.totals().counted("old disks refused"), "no peer has refused it");
    cluster.kill(old);
    cluster.boot(old);
    cluster.pass(2_000);
    assertEquals(SimNode.State.OUTSIDE, old.state());
  }

  private static Outcome.OfRead read(
      DirectedCluster cluster, SimNode at, String keyspace, Consistency consistency) {
    return cluster.ask(
        at, (store, until) -> store.read(keyspace, SimClient.bytes("k"), consistency, until));
  }
}
