package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.clients.SimClient.bytes;
import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leaderless replica counts for a majority only when it has its data. */
class LeaderlessReadinessTest {

  private static final String CARTS = "carts";

  private final DirectedCluster cluster = DirectedCluster.ofThree(DirectedCluster.TIGHT);

  @BeforeEach
  void begin() {
    cluster.raiseLevel();
    cluster.createKeyspace(CARTS, 1, KeyspaceMode.LEADERLESS, _ -> true);
    cluster.until("it serves", () -> cluster.isServing(CARTS));
    cluster.until("it takes writes", () -> write("first") instanceof Outcome.Replaced);
    cluster.pass(5_000); // for the first sweeps
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Otherwise an empty replica and one that has missed a write are a majority without it. */
  @Test
  void ruleL7_aNewReplicaVotesOnlyAfterItHasComparedItsKeys() {
    SimNode newcomer = cluster.add();
    cluster.join(newcomer);
    cluster.until("it has joined", () -> newcomer.map().isPresent());
    cluster.pass(1_000);
    SimNode coordinator = cluster.leaderOf(ShardDescriptor.META);
    cluster.isolate(newcomer);
    cluster.mend(newcomer, coordinator); // it can report, but reaches no majority of the voters
    cluster.beginMove(shard().id(), cluster.node(0), newcomer);
    cluster.until(
        "it has a replica",
        () -> newcomer.replicas().stream().anyMatch(each -> each.shard() == shard().id()));

    cluster.pass(2_000);
    assertFalse(shard().votingNodes().contains(newcomer.id()), "it votes without any key");

    cluster.rejoin(newcomer);
    cluster.until("it votes", () -> shard().votingNodes().contains(newcomer.id()));
  }

  /** Otherwise the replicas answer from their engines, which lack the end of their logs. */
  @Test
  void ruleL12_replicasThatAreSlowToApplyTheirLogsGiveNoOlderValue() {
    for (int i = 0; i < 20; i++) {
      write("v".repeat(1_000)); // so much that the engines are flushed
    }
    cluster.pass(2_000);
    assertInstanceOf(Outcome.Replaced.class, write("last"));
    cluster.nodes().forEach(cluster::losePower);
    cluster.nodes().forEach(node -> node.disk().faults().slowLog(SECOND));
    cluster.nodes().forEach(cluster::boot);

    Outcome.OfRead read =
        cluster.ask(
            cluster.node(0),
            (store, until) -> store.read(CARTS, bytes("k"), Consistency.LINEARIZABLE, until));

    byte[] value = assertInstanceOf(Outcome.Found.class, read).value();
    assertEquals("last", new String(value, StandardCharsets.UTF_8));
  }

  private Outcome.OfWrite write(String value) {
    return cluster.ask(
        cluster.node(0), (store, until) -> store.write(CARTS, put("k", value), until));
  }

  private ShardDescriptor shard() {
    return cluster.map().shardsOf(CARTS).getFirst();
  }
}
