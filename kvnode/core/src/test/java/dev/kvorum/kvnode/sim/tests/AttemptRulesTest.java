package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.clients.SimClient.bytes;
import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.SplitAndMergeTest;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.transaction.TransactionTestAccess;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Single attempts of transactions, in a cluster with three shards. The last shard is the home. */
class AttemptRulesTest {

  private final DirectedCluster cluster =
      DirectedCluster.of(
          new Scenario.Shape(3, 3, 3, EngineKind.MEMORY),
          DirectedCluster.ROOMY,
          DirectedCluster.WAL);

  @BeforeEach
  void begin() {
    cluster.raiseLevel();
    cluster.shards().forEach(shard -> cluster.leaderOf(shard.id()));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Otherwise the home forgets the commit, and the child of the split then drops its write. */
  @Test
  void ruleT4_aPartThatWasSplitIsFinishedInBothShardsBeforeItsCommitIsForgotten() {
    var attempt = new AttemptId(cluster.node(0).id(), 1, 1, -1, AttemptId.BY_AGE);
    List<String> keys =
        HashRange.even(6).stream().limit(2).map(half -> SplitAndMergeTest.keyIn(half, 0)).toList();
    List<Transaction.Op> puts = keys.stream().<Transaction.Op>map(key -> put(key, "v")).toList();
    var prepared =
        (Outcome.Prepared) await(send(new TransactionStep.Prepare(attempt, puts, 0, true)));
    SortedMap<Integer, Long> tickets = new TreeMap<>();
    puts.forEach(each -> tickets.put(PartitionKey.hash(each.key()), prepared.ticket()));
    cluster.reshard(6);
    cluster.until(
        "the keys have two shards", () -> owner(keys.getFirst()) != owner(keys.getLast()));

    var mayForget = new AtomicBoolean();
    SimNode node = cluster.node(0);
    node.serveAdmin(
        core ->
            TransactionTestAccess.finish(
                core.router(),
                node.clock(),
                attempt,
                new Tickets(tickets),
                () -> mayForget.set(true)));
    cluster.until("the commit may be forgotten", mayForget::get);

    for (String key : keys) {
      var machine = cluster.leaderOf(owner(key)).replica(owner(key)).orElseThrow().machine();
      assertEquals(Set.of(), machine.keyValues().orElseThrow().transactions().locks().attempts());
      assertInstanceOf(Outcome.Found.class, cluster.find(key));
    }
  }

  /** The first attempt's own write makes the condition fail for the repeat. */
  @Test
  void ruleT5_aRepeatGetsTheFirstAnswerThoughAConditionOutsideTheHomeFailsNow() {
    var transaction =
        new Transaction(
            List.of(put(keyOfShard(0), "v", new Condition.Absent()), put(keyOfShard(2), "v")),
            Optional.of(new IdempotencyKey(bytes("once"))));
    Outcome.OfWrite first = cluster.write(transaction);
    assertInstanceOf(Outcome.Committed.class, first);
    assertEquals(first, cluster.write(transaction));
  }

  /** Otherwise both attempts stall, with all who want their keys, until recovery aborts them. */
  @Test
  void ruleT9_ofTwoAttemptsThatWantEachOthersKeysTheOlderGivesWayAtOnce() {
    var older = new AttemptId(cluster.node(0).id(), 1, 1, -1, AttemptId.BY_AGE);
    var younger = new AttemptId(cluster.node(0).id(), 1, 2, -1, AttemptId.BY_AGE);
    assertInstanceOf(Outcome.Prepared.class, await(prepare(older, keyOfShard(0))));
    assertInstanceOf(Outcome.Prepared.class, await(prepare(younger, keyOfShard(1))));

    List<Outcome> ofYounger = prepare(younger, keyOfShard(0));
    List<Outcome> ofOlder = prepare(older, keyOfShard(1));
    cluster.pass(500);
    assertEquals(List.of(), ofYounger, "the younger attempt waits");
    assertEquals(List.of(new Outcome.MayDeadlock()), ofOlder, "they don't wait for each other");

    await(send(new TransactionStep.Finish(older, put(keyOfShard(0), "v").hash(), Tickets.NONE)));
    assertInstanceOf(Outcome.Prepared.class, await(ofYounger));
  }

  private long owner(String key) {
    return cluster.owner(bytes(key));
  }

  private String keyOfShard(int position) {
    return SplitAndMergeTest.keyIn(cluster.shards().get(position).range(), 0);
  }

  private List<Outcome> prepare(AttemptId attempt, String key) {
    return send(new TransactionStep.Prepare(attempt, List.of(put(key, "v")), 0, true));
  }

  /** Sends a step as a coordinator does; the list gets the answer. */
  private List<Outcome> send(TransactionStep step) {
    List<Outcome> answer = new ArrayList<>();
    SimNode node = cluster.node(0);
    long deadline = node.clock().nanos() + 5 * SECOND;
    node.serveAdmin(
        core ->
            core.router().send(Keyspace.FIRST, step, deadline, end -> answer.add(end.outcome())));
    return answer;
  }

  private Outcome await(List<Outcome> answer) {
    cluster.until("an answer", () -> !answer.isEmpty());
    return answer.getFirst();
  }
}
