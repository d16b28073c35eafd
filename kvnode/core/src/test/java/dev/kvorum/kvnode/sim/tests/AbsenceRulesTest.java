package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.meta.ClusterState.DEFAULT_KEYSPACE;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node does when it runs again after a pause or a sleep. */
@Tag("gate")
class AbsenceRulesTest {

  private static final long MINUTE = 60_000;

  /** Longer than a shard keeps its records for retries. */
  private static final long LONG_MILLIS = 12 * MINUTE;

  enum Way {
    PAUSE,
    SLEEP,
    /** All clocks stand still, and nobody corrects the date afterwards. */
    MACHINE_PAUSE;

    void leave(SimNode node, long millis) {
      switch (this) {
        case PAUSE -> node.pause(millis * MILLI);
        case SLEEP -> node.sleep(millis * MILLI);
        case MACHINE_PAUSE -> node.pauseMachine(millis * MILLI);
      }
    }
  }

  private final DirectedCluster cluster =
      DirectedCluster.of(
          new Scenario.Shape(3, 2, 3, EngineKind.MEMORY),
          DirectedCluster.ROOMY,
          DirectedCluster.WAL);

  @BeforeEach
  void form() {
    cluster.raiseLevel();
    cluster.pass(2_000);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void ruleA31_noWriteTakesEffectTwiceWhereverItWaitsAtAFollower(Way way) {
    repeatWritesDuringAbsence(way, cluster.others(cluster.leader()).getFirst(), () -> {});
  }

  @ParameterizedTest
  @EnumSource
  void ruleA31_noWriteTakesEffectTwiceWhereverItWaitsAtALeader(Way way) {
    repeatWritesDuringAbsence(way, cluster.leader(), () -> {});
  }

  @Test
  void ruleA31_noWriteTakesEffectTwiceIfTheOtherNodesHaveJustRestarted() {
    SimNode absent = cluster.leader();
    repeatWritesDuringAbsence(
        Way.MACHINE_PAUSE,
        absent,
        () -> {
          cluster.others(absent).forEach(cluster::kill);
          cluster.others(absent).forEach(cluster::boot);
        });
  }

  /** The leader meets the node's new process only after its pause. */
  @Test
  void ruleA31_noWriteTakesEffectTwiceIfTheNodeHasRestartedUnnoticed() {
    SimNode absent = cluster.others(cluster.leader()).getFirst();
    cluster.isolate(absent);
    cluster.kill(absent);
    cluster.boot(absent);
    cluster.pass(6_000);
    repeatWritesDuringAbsence(Way.MACHINE_PAUSE, absent, () -> cluster.rejoin(absent));
  }

  /** Until the pause ends, the leader knows the node only from the map. */
  @Test
  void ruleA31_noWriteTakesEffectTwiceIfTheNodeHasJoinedUnheard() {
    SimNode leader = cluster.leader();
    SimNode absent = cluster.add();
    cluster.cut(absent, leader);
    cluster.join(absent);
    cluster.until("it has the map", () -> absent.map().isPresent());
    cluster.pass(6_000);
    repeatWritesDuringAbsence(Way.MACHINE_PAUSE, absent, () -> cluster.rejoin(absent));
  }

  /** The answers to its pings, which would show its absence, are late. */
  @Test
  void ruleA31_noWriteTakesEffectTwiceIfTheReturningNodeIsAskedToLead() {
    SimNode absent = cluster.others(cluster.leader()).getFirst();
    repeatWritesDuringAbsence(
        Way.MACHINE_PAUSE,
        absent,
        () -> {
          while (absent.paused()) {
            for (SimNode other : cluster.others(absent)) {
              cluster.network().holdRequestsTo(other, cluster.now() + 1_500 * MILLI);
            }
            cluster.pass(50);
          }
          cluster.pass(300);
          for (RaftReplica own : absent.replicas()) {
            cluster.others(absent).stream()
                .flatMap(other -> other.replica(own.shard()).stream())
                .filter(RaftReplica::leads)
                .forEach(leader -> leader.transferLeadership(OptionalLong.of(own.id())));
          }
        });
  }

  /** When the node stops, writes are at each step of their way, and more wait for it. */
  private void repeatWritesDuringAbsence(Way way, SimNode absent, Runnable beforeReturn) {
    SimNode present = cluster.others(absent).getFirst();
    List<Command> writes = IntStream.range(0, 48).mapToObj(AbsenceRulesTest::addition).toList();
    for (int i = 0; i < writes.size(); i++) {
      if (i == 40) {
        way.leave(absent, LONG_MILLIS);
      }
      Command write = writes.get(i);
      cluster.begin(absent, (store, deadline) -> store.write(DEFAULT_KEYSPACE, write, deadline));
      if (i % 4 == 3) {
        cluster.step();
      }
    }
    cluster.pass(10_000);
    for (Command write : writes) {
      assertFalse(cluster.write(present, write) instanceof Outcome.Refusal);
    }
    List<String> expected = counters(present, writes.size());
    cluster.pass(LONG_MILLIS - 30_000);
    assertTrue(absent.paused());
    beforeReturn.run();
    cluster.until("it runs again", () -> !absent.paused());
    cluster.pass(8_000);

    assertEquals(expected, counters(absent, writes.size()));
    assertInstanceOf(Outcome.Created.class, cluster.write(absent, Commands.put("later", "v")));
  }

  /** Every other write is a transaction, whose keys are mostly in both shards. */
  private static Command addition(int number) {
    var id = new IdempotencyKey(bytes("write" + number));
    if (number % 2 == 0) {
      return ScriptedLog.with(id, ScriptedLog.add("counter" + number, 1));
    }
    long max = 100L + number; // the checkers tell transactions apart by this bound
    return new Transaction(
        Stream.of("counter" + number, number + "beside")
            .<Transaction.Op>map(key -> ScriptedLog.add(key, 1, 0, max, OptionalLong.empty()))
            .toList(),
        Optional.of(id));
  }

  private List<String> counters(SimNode at, int count) {
    List<String> values = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      values.add(valueOf(read(at, DEFAULT_KEYSPACE, "counter" + i, Consistency.LINEARIZABLE)));
    }
    return values;
  }

  @ParameterizedTest
  @EnumSource
  void nodesThatWereAwayTogetherServeAgain(Way way) {
    cluster.nodes().forEach(node -> way.leave(node, LONG_MILLIS));
    cluster.pass(LONG_MILLIS + 3_000);
    for (SimNode node : cluster.nodes()) {
      assertInstanceOf(
          Outcome.Created.class, cluster.write(node, Commands.put("at" + node.ordinal(), "v")));
    }
  }

  @ParameterizedTest
  @EnumSource
  void aShortAbsenceFailsNoWrite(Way way) {
    SimNode absent = cluster.others(cluster.leader()).getFirst();
    way.leave(absent, 20_000);
    assertInstanceOf(Outcome.Created.class, cluster.write(absent, Commands.put("k", "v")));
  }

  @Test
  void aNewNodeOfAnOldClusterWasNotAbsent() {
    cluster.pass(2 * MINUTE);
    SimNode newcomer = cluster.add();
    cluster.join(newcomer);
    cluster.until("it is in", () -> newcomer.state() == SimNode.State.UP);
    cluster.until("it has the map", () -> newcomer.map().isPresent());
    long begunNanos = cluster.now();

    assertInstanceOf(Outcome.Created.class, cluster.write(newcomer, Commands.put("k", "v")));
    long waitedMillis = (cluster.now() - begunNanos) / MILLI;
    assertTrue(waitedMillis < 1_000, "the write has waited for " + waitedMillis + " ms");
  }

  @Test
  void ruleA32_aStaleReadCountsTheSleep() {
    cluster.write(Commands.put("k", "old"));
    SimNode laptop = cluster.others(cluster.leaderOf(cluster.owner(bytes("k")))).getFirst();
    var bounded = new Consistency.Stale(Optional.of(Duration.ofSeconds(10)));
    cluster.pass(500);
    assertEquals("old", valueOf(read(laptop, DEFAULT_KEYSPACE, "k", bounded)));
    cluster.pass(100); // the read has made the replica ask how fresh it is
    cluster.isolate(laptop);
    long leftNanos = cluster.now();
    Way.SLEEP.leave(laptop, 30_000);

    assertInstanceOf(Outcome.Refusal.class, read(laptop, DEFAULT_KEYSPACE, "k", bounded));
    Outcome.OfRead any =
        read(laptop, DEFAULT_KEYSPACE, "k", new Consistency.Stale(Optional.empty()));
    long ageMillis = assertInstanceOf(Outcome.Found.class, any).staleness().orElseThrow() / MILLI;
    assertEquals((cluster.now() - leftNanos) / (double) MILLI, ageMillis, 1_000.0);
  }

  @Test
  void ruleA32_aLeaseFromBeforeASleepCountsNoMore() {
    SimNode laptop = cluster.leaderOf(cluster.owner(bytes("k")));
    SimNode other = cluster.others(laptop).getFirst();
    cluster.write(laptop, Commands.put("k", "old"));
    assertEquals("old", valueOf(read(laptop, DEFAULT_KEYSPACE, "k", Consistency.LINEARIZABLE)));
    cluster.isolate(laptop);
    Way.SLEEP.leave(laptop, 5_000);
    cluster.pass(2_000);
    assertInstanceOf(Outcome.Replaced.class, cluster.write(other, Commands.put("k", "new")));

    assertInstanceOf(
        Outcome.Refusal.class, read(laptop, DEFAULT_KEYSPACE, "k", new Consistency.Lease()));
  }

  @Test
  void ruleA32_aLeaseFromBeforeASleepMakesNoStaleReadLookFresh() {
    SimNode laptop = cluster.leaderOf(cluster.owner(bytes("k")));
    cluster.write(laptop, Commands.put("k", "old"));
    assertEquals("old", valueOf(read(laptop, DEFAULT_KEYSPACE, "k", Consistency.LINEARIZABLE)));
    cluster.isolate(laptop);
    Way.SLEEP.leave(laptop, 30_000);
    assertInstanceOf(
        Outcome.Refusal.class, read(laptop, DEFAULT_KEYSPACE, "k", new Consistency.Lease()));

    var bounded = new Consistency.Stale(Optional.of(Duration.ofSeconds(20)));
    assertInstanceOf(Outcome.Refusal.class, read(laptop, DEFAULT_KEYSPACE, "k", bounded));
  }

  /** Versions are ahead of the date after a wrong date was corrected. */
  @ParameterizedTest
  @ValueSource(longs = {0, 60 * MINUTE})
  void ruleA32_theLaterLeaderlessWriteWinsAfterASleep(long versionsAheadMillis) {
    cluster.createKeyspace("carts", 1, KeyspaceMode.LEADERLESS, _ -> true);
    cluster.until("it serves", () -> cluster.isServing("carts"));
    cluster.nodes().forEach(node -> node.clock().jump(versionsAheadMillis));
    cluster.pass(10_000);
    cluster.nodes().forEach(node -> node.clock().set());
    cluster.pass(10_000);
    SimNode laptop = cluster.node(2);
    cluster.isolate(laptop);
    Way.SLEEP.leave(laptop, 2 * MINUTE);
    cluster.pass(2 * MINUTE - 10_000);
    cluster.ask(
        cluster.node(0),
        (store, until) -> store.write("carts", Commands.put("k", "earlier"), until));
    cluster.pass(15_000);
    cluster.ask(
        laptop, (store, until) -> store.writeToOne("carts", Commands.put("k", "later"), until));
    cluster.rejoin(laptop);
    cluster.pass(10_000);

    assertEquals("later", valueOf(read(laptop, "carts", "k", Consistency.LINEARIZABLE)));
  }

  @Test
  void ruleA32_aSleepOfAllNodesAgesNoLock() {
    cluster.write(ScriptedLog.put("lock", "holder", MINUTE));
    cluster.nodes().forEach(node -> Way.SLEEP.leave(node, 60 * MINUTE));
    cluster.pass(60 * MINUTE + 5_000);
    SimNode leader = cluster.leaderOf(cluster.owner(bytes("lock")));
    cluster.kill(leader);
    cluster.pass(5_000);

    SimNode other = cluster.others(leader).getFirst();
    assertEquals(
        "holder", valueOf(read(other, DEFAULT_KEYSPACE, "lock", Consistency.LINEARIZABLE)));
  }

  private Outcome.OfRead read(SimNode at, String keyspace, String key, Consistency consistency) {
    return cluster.ask(at, (store, until) -> store.read(keyspace, bytes(key), consistency, until));
  }

  private static byte[] bytes(String key) {
    return key.getBytes(UTF_8);
  }

  private static String valueOf(Outcome.OfRead read) {
    return new String(assertInstanceOf(Outcome.Found.class, read).value(), UTF_8);
  }
}
