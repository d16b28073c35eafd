package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.meta.ClusterState.DEFAULT_KEYSPACE;
import static dev.kvorum.kvnode.raft.HardState.NOBODY;
import static dev.kvorum.kvnode.sim.clients.SimClient.bytes;
import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.checkers.WriterHistory;
import dev.kvorum.kvnode.sim.world.SimNetwork;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that a node has forwarded to a leader that doesn't answer: safety rule A23. */
@Tag("gate")
class FrozenLeaderTest {
  private static final long PAUSE_NANOS = 3 * SECOND;
  private static final String COUNTER = WriterHistory.PREFIX;
  private static final Command ADD =
      new Command.Add(
          bytes(COUNTER),
          1,
          0,
          Long.MAX_VALUE,
          OptionalLong.empty(),
          false,
          Condition.ALWAYS,
          Optional.empty());

  private final DirectedCluster cluster =
      DirectedCluster.of(
          new Scenario.Shape(4, 1, 3, EngineKind.MEMORY),
          DirectedCluster.TIGHT,
          DirectedCluster.WAL);

  private SimNode leader;
  private SimNode follower;
  private SimNode spare;

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aWriteThatTheLeaderNeverGotIsRepeated(boolean hasReplica) {
    start();
    leader.pause(PAUSE_NANOS);

    assertAddedOnce(begin(hasReplica ? follower : spare, ADD));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aWriteThatTheNextLeaderCommitsIsAnswered(boolean hasReplica) {
    start();
    List<Outcome.OfWrite> ends = begin(hasReplica ? follower : spare, ADD);
    pauseLeaderBeforeItAnswers();

    assertAddedOnce(ends);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void eachWriteOfAGroupGetsItsOwnOutcome(boolean hasReplica) {
    start();
    var group = new WriteGroup(List.of(put("new", "v"), put("first", "v")));
    List<List<Outcome.OfWrite>> ends =
        cluster.begin(
            hasReplica ? follower : spare,
            (store, until) -> store.writeGroup(DEFAULT_KEYSPACE, group, until));
    pauseLeaderBeforeItAnswers();

    assertEquals(List.of(new Outcome.Created(2), new Outcome.Replaced(3)), soon(ends));
  }

  @Test
  void aWriteOutlivesTheDeathOfItsLeader() {
    start();
    List<Outcome.OfWrite> ends = begin(follower, ADD);
    pauseLeaderBeforeItAnswers();
    cluster.kill(leader);

    assertAddedOnce(ends);
  }

  @Test
  void ruleA23_aLateCopyIsRefusedByALeaderThatLeadsAgain() {
    start();
    cluster.network().conditions(SimNetwork.Conditions.CALM.withHeldBack(1));
    List<Outcome.OfWrite> ends = begin(follower, ADD);
    cluster.pass(1);
    cluster.network().conditions(SimNetwork.Conditions.CALM);
    cluster.transferLeadership(follower);
    cluster.transferLeadership(leader);
    cluster.pass(15_000);

    assertAddedOnce(ends);
  }

  @Test
  void ruleA23_aWriteThatASnapshotMayIncludeStaysUnknown() {
    start();
    cluster.network().blockShard(follower, cluster.shard());
    cluster.network().cut(leader, follower);
    List<Outcome.OfWrite> ends = begin(follower, ADD);
    for (int i = 0; i < 30; i++) {
      cluster.write(put("k", "v".repeat(500)));
    }
    SimNode third = followers().getLast();
    cluster.transferLeadership(third);
    cluster.network().mend(leader, follower);
    cluster.network().endRestriction(follower);
    long last = cluster.replica(third).status().commit();
    cluster.until("a snapshot", () -> cluster.replica(follower).status().applied() >= last);
    cluster.write(put("k", "of the later term"));
    assertEquals(List.of(), ends);
    cluster.until("an answer", () -> !ends.isEmpty());

    assertEquals(List.of(new Outcome.Unknown()), ends);
    assertEquals("1", counter());
  }

  @Test
  void aSnapshotThatCameBeforeAWriteDoesNotKeepItFromBeingRepeated() {
    start();
    cluster.network().blockShard(follower, cluster.shard());
    for (int i = 0; i < 30; i++) {
      cluster.write(put("k", "v".repeat(500)));
    }
    long before = cluster.replica(follower).status().commit();
    follower.disk().faults().slowBackground(200 * MILLI);
    cluster.network().endRestriction(follower);
    cluster.until("a snapshot", () -> cluster.replica(follower).status().commit() > before);
    leader.pause(PAUSE_NANOS);
    List<Outcome.OfWrite> ends = begin(follower, ADD);
    cluster.pass(1);
    assertEquals(before, cluster.replica(follower).status().applied(), "not restored yet");

    assertAddedOnce(ends);
  }

  @Test
  void aWriteEndsSoonAsUnknownIfItsReplicaHasLeft() {
    start();
    long shard = cluster.shard();
    List<Outcome.OfWrite> ends = beginPatientWriteThatIsHeldBack();
    cluster.pass(20);
    cluster.network().holdRequestsTo(leader, 0);
    cluster.beginMove(shard, follower, spare);
    cluster.until("the replica has left", () -> !cluster.isPlaced(shard, follower));
    assertEquals(List.of(), ends);
    leader.pause(PAUSE_NANOS);

    assertEquals(new Outcome.Unknown(), soon(ends));
  }

  @Test
  void aWriteEndsSoonAsUnknownIfItsReplicaKnowsNoLeader() {
    start();
    cluster.network().blockShard(follower, cluster.shard());
    cluster.until("no leader is known", () -> cluster.replica(follower).leader() == NOBODY);
    List<Outcome.OfWrite> ends = beginPatientWriteThatIsHeldBack();
    cluster.pass(2_000);
    assertEquals(List.of(), ends);
    leader.pause(PAUSE_NANOS);

    assertEquals(new Outcome.Unknown(), soon(ends));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReadDoesNotWaitForAFrozenNode(boolean hasReplica) {
    start();
    long first = cluster.shards().getFirst().nodes().getFirst();
    leader = cluster.nodes().stream().filter(node -> node.id() == first).findFirst().orElseThrow();
    cluster.transferLeadership(leader);
    leader.pause(PAUSE_NANOS);

    List<Outcome.OfRead> ends =
        cluster.begin(
            hasReplica ? followers().getFirst() : spare,
            (store, until) ->
                store.read(DEFAULT_KEYSPACE, bytes("first"), Consistency.LINEARIZABLE, until));

    assertTrue(soon(ends) instanceof Outcome.Found, ends::toString);
  }

  private void start() {
    cluster.raiseLevel();
    cluster.pass(1_000);

    leader = cluster.leader();
    follower = followers().getFirst();
    spare = cluster.spareFor(cluster.shard());
    cluster.write(spare, put("first", ""));
    cluster.pass(100);
  }

  private List<SimNode> followers() {
    return cluster.others(leader).stream()
        .filter(node -> cluster.isPlaced(cluster.shard(), node))
        .toList();
  }

  /** Its followers get the entry, and it never hears of that. */
  private void pauseLeaderBeforeItAnswers() {
    cluster.network().dropRaftMessagesTo(leader);
    cluster.pass(20);
    leader.pause(PAUSE_NANOS);
    cluster.network().deliverRaftMessagesTo(leader);
  }

  private List<Outcome.OfWrite> begin(SimNode at, Command command) {
    return cluster.begin(at, (store, until) -> store.write(DEFAULT_KEYSPACE, command, until));
  }

  /** The follower's write has a long timeout, and doesn't reach the leader within it. */
  private List<Outcome.OfWrite> beginPatientWriteThatIsHeldBack() {
    cluster.network().holdRequestsTo(leader, cluster.now() + 60 * SECOND);
    return cluster.begin(
        follower, (store, until) -> store.write(DEFAULT_KEYSPACE, ADD, until + 30 * SECOND));
  }

  private <T> T soon(List<T> ends) {
    long began = cluster.now();
    cluster.until("an answer", () -> !ends.isEmpty());
    long tookMillis = (cluster.now() - began) / MILLI;
    assertTrue(tookMillis < 1_000, ends + " after " + tookMillis + " ms");
    return ends.getFirst();
  }

  private void assertAddedOnce(List<Outcome.OfWrite> ends) {
    assertTrue(soon(ends) instanceof Outcome.Added, ends::toString);
    cluster.pass(PAUSE_NANOS / MILLI);
    assertEquals("1", counter());
  }

  private String counter() {
    return new String(((Outcome.Found) cluster.find(COUNTER)).value(), StandardCharsets.UTF_8);
  }
}
