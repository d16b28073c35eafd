package dev.kvorum.kvnode.sim.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.shard.machine.Fences;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.StepResult;
import dev.kvorum.kvnode.sim.world.EventQueue;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Nodes merge what they have gathered about removed replicas and former nodes. */
class AgedNodeTest {

  private static final int FORMER_NODES = 600;

  private final DirectedCluster cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY);
  private final SimNode node = cluster.node(0);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void rule2_tombstonesAreMergedAndNoneIsLost() throws IOException {
    cluster.raiseLevel();
    cluster.createKeyspace("gone", 1, KeyspaceMode.RAFT, _ -> true);
    cluster.until("it serves", () -> cluster.isServing("gone"));
    long removed =
        cluster.map().shardsOf("gone").getFirst().placeOn(node.id()).orElseThrow().replica();
    cluster.propose(
        new KeyspaceCommand.Drop(cluster.map().keyspace("gone").orElseThrow().id(), 0, 0));
    cluster.until("it is deleted", () -> node.hasDeleted(removed));
    cluster.pass(3_000);

    cluster.losePower(node);
    assertFalse(hasSingleTombstones());
    cluster.boot(node);
    assertTrue(node.hasDeleted(removed));
    cluster.untilConverged();
  }

  @Test
  void ruleT1_anIdleShardMergesTheFencesOfFormerNodes() {
    cluster.raiseLevel();
    List<AttemptId> attempts = new ArrayList<>();
    LongStream.rangeClosed(1, FORMER_NODES)
        .forEach(former -> attempts.add(attempt(former, former)));
    attempts.add(attempt(node.id(), 1));
    long withWrongDate = FORMER_NODES + 1;
    attempts.add(attempt(withWrongDate, Long.MAX_VALUE / 2));
    send(new TransactionStep.Forget(attempts));

    cluster.pass(15_000);
    assertEquals(Set.of(node.id(), withWrongDate), nodesWithFences());
    assertEquals(
        new Outcome.Forgotten(FORMER_NODES),
        send(new TransactionStep.Resolve(attempts.getFirst())));
    cluster.untilConverged();
  }

  private boolean hasSingleTombstones() throws IOException {
    try (Wal wal = Wal.open(node.disk().copy(1), DirectedCluster.WAL)) {
      return wal.hasTombstonesToMerge(Long.MAX_VALUE);
    }
  }

  private Set<Long> nodesWithFences() {
    Fences fences =
        cluster
            .replica(node)
            .machine()
            .keyValues()
            .orElseThrow()
            .transactions()
            .decisions()
            .fences();
    return LongStream.of(fences.nodesBelow(Long.MAX_VALUE)).boxed().collect(Collectors.toSet());
  }

  private Outcome send(TransactionStep step) {
    List<StepResult> results = new ArrayList<>();
    long deadline = node.clock().nanos() + 5 * EventQueue.SECOND;
    node.serveAdmin(core -> core.router().send(Keyspace.FIRST, step, deadline, results::add));
    cluster.until("an answer", () -> !results.isEmpty());
    return results.getFirst().outcome();
  }

  private static AttemptId attempt(long node, long number) {
    return new AttemptId(node, 1, number, 0, 1);
  }
}
