package dev.kvorum.kvnode.sim.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyWait;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.clients.WaitSender;
import dev.kvorum.kvnode.sim.world.EventQueue;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests that wait for their keys, in whole clusters (safety rules W1 to W3). */
@Tag("gate")
class WaitRulesTest {

  private static final byte[] KEY = SimClient.bytes("lock");
  private static final long LONG_NANOS = 300 * EventQueue.SECOND;

  private DirectedCluster cluster;

  /** The names of the waiters in the order in which they have ended, with their outcomes. */
  private final SequencedMap<String, Outcome> ends = new LinkedHashMap<>();

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource(EngineKind.class)
  void putsGetTheKeyOneByOneInTheOrderOfTheirArrival(EngineKind engine) {
    begin(engine);
    List<String> names = List.of("a", "b", "c", "d", "e", "f");
    for (int i = 0; i < names.size(); i++) {
      letWait(names.get(i), cluster.node(i % 4));
    }
    for (int i = 1; i <= names.size(); i++) {
      release();
      assertEquals(names.subList(0, i), List.copyOf(ends.keySet()));
      assertInstanceOf(Outcome.Created.class, ends.lastEntry().getValue());
    }
  }

  @Test
  void aReleaseWakesOnePutOnly() {
    begin();
    for (int i = 0; i < 20; i++) {
      letWait("put " + i, cluster.node(i % 4));
    }
    long before = cluster.replica(cluster.leader()).status().commit();
    release();
    cluster.pass(3_000);
    assertEquals(1, ends.size());
    long entries = cluster.replica(cluster.leader()).status().commit() - before;
    assertTrue(entries <= 3, entries + " entries");
  }

  @Test
  void aClientThatHasWaitedBeforeKeepsItsPlace() {
    begin();
    letWait("new", cluster.node(0));
    send(
        "old",
        cluster.node(1),
        LONG_NANOS,
        wait -> wait.put(take(Optional.empty()), EventQueue.SECOND));
    release();
    assertEquals(Set.of("old"), ends.keySet());
  }

  @Test
  void anExpiryWakesThePutAndAllGets() {
    begin();
    long version = ((Outcome.Found) cluster.find("lock")).version();
    for (int i = 0; i < 300; i++) {
      WaitSender.send(
          cluster.node(i % 4),
          LONG_NANOS,
          wait -> wait.get(KEY, Consistency.LINEARIZABLE, OptionalLong.of(version)::equals),
          outcome -> ends.put("get " + ends.size(), outcome));
    }
    letWait("put", cluster.node(3));
    cluster.write(new Command.Touch(KEY, 2_000, Condition.ALWAYS, Optional.empty()));
    cluster.pass(1_500);
    assertEquals(Map.of(), ends, "a renewal changes no version");
    cluster.pass(700);
    assertEquals(301, ends.size());
    assertInstanceOf(Outcome.Created.class, ends.get("put"));
    assertTrue(ends.values().stream().noneMatch(Outcome.Refusal.class::isInstance));
  }

  @Test
  void aWaiterThatHasGoneLeavesTheLine() {
    begin();
    letWait("gone", cluster.node(0)).leave();
    letWait("next", cluster.node(1));
    release();
    assertEquals(Set.of("next"), ends.keySet());
  }

  @Test
  void theWaitersOfADeadNodeHoldUpTheLineOnlyBriefly() {
    begin();
    SimNode spare = cluster.spareFor(cluster.shard());
    for (int i = 0; i < 30; i++) {
      letWait("dead " + i, spare);
    }
    letWait("next", cluster.leader());
    cluster.kill(spare);
    release();
    cluster.pass(2_500);
    assertEquals(Set.of("next"), ends.keySet());
  }

  enum Disturbance {
    TRANSFER,
    DEAD_LEADER,
    CUT_OFF_LEADER,
    SPLIT
  }

  @ParameterizedTest
  @EnumSource
  void waitersKeepTheirOrderAndNoneIsStranded(Disturbance disturbance) {
    begin();
    SimNode leader = cluster.leader();
    List<SimNode> others = cluster.others(leader);
    for (int i = 0; i < 3; i++) {
      letWait("put " + i, others.get(i));
    }
    cluster.pass(20_000); // the shard goes quiet
    switch (disturbance) {
      case TRANSFER ->
          cluster.transferLeadership(
              others.stream()
                  .filter(node -> cluster.isPlaced(cluster.shard(), node))
                  .findAny()
                  .orElseThrow());
      case DEAD_LEADER -> cluster.kill(leader);
      case CUT_OFF_LEADER -> cluster.isolate(leader);
      case SPLIT -> {
        cluster.reshard(4);
        cluster.until("it is split", () -> cluster.shards().size() == 4);
      }
    }
    cluster.pass(10_000);
    for (int i = 0; i < 3; i++) {
      release(others.getFirst());
      assertInstanceOf(Outcome.Created.class, ends.get("put " + i), ends::toString);
    }
  }

  @Test
  void aGetFollowsItsKeyIntoTheChildOfASplit() {
    begin();
    List<String> names = List.of("a", "b", "c", "d", "e", "f");
    for (String name : names) {
      send(
          name,
          cluster.node(0),
          LONG_NANOS,
          wait -> wait.get(SimClient.bytes(name), Consistency.LINEARIZABLE, OptionalLong::isEmpty));
    }
    cluster.reshard(2);
    cluster.until("it is split", () -> cluster.shards().size() == 2);
    cluster.pass(2_000);
    for (String name : names) {
      cluster.write(
          new Command.Put(SimClient.bytes(name), KEY, Condition.ALWAYS, Optional.empty()));
      cluster.pass(60);
      assertInstanceOf(Outcome.Found.class, ends.get(name), name);
    }
  }

  @Test
  void aRepeatDoesNotWaitForTheLockThatItHasTaken() {
    begin();
    var writer = new WriterId(1, 2);
    send(
        "earlier",
        cluster.node(0),
        EventQueue.MILLI,
        wait -> wait.put(take(Optional.of(new WriterRequest(writer, 1))), 0));
    Command.Put put = take(Optional.of(new WriterRequest(writer, 2)));
    send("first", cluster.node(0), LONG_NANOS, wait -> wait.put(put, 0));
    assertEquals(Set.of("earlier"), ends.keySet(), "the writer's earlier request is no copy");
    release();
    send("repeat", cluster.node(1), LONG_NANOS, wait -> wait.put(put, 0));
    assertInstanceOf(Outcome.Created.class, ends.get("first"));
    assertEquals(ends.get("first"), ends.get("repeat"));
  }

  @Test
  void aCopyDoesNotTakeTheLockAfterItsRepeatHasEndedWithout() {
    begin();
    Command.Put put = take(Optional.of(new IdempotencyKey(SimClient.bytes("once"))));
    send("first", cluster.node(0), LONG_NANOS, wait -> wait.put(put, 0));
    send("repeat", cluster.node(1), EventQueue.MILLI, wait -> wait.put(put, 0));
    assertInstanceOf(Outcome.PreconditionFailed.class, ends.get("repeat"));
    release();
    assertEquals(ends.get("repeat"), ends.get("first"));
    assertInstanceOf(Outcome.Missing.class, cluster.find("lock"));
  }

  @Test
  void aClientThatPollsFindsTheKeyFreeBesideALine() {
    begin();
    List.of("a", "b", "c", "d").forEach(name -> letWait(name, cluster.node(0)));
    assertInstanceOf(Outcome.PreconditionFailed.class, cluster.write(take(Optional.empty())));
    release();
    assertEquals(Set.of("a"), ends.keySet(), "it was there before the poller");
    release();
    cluster.pass(1_000);
    assertInstanceOf(Outcome.Created.class, cluster.write(take(Optional.empty())));
    release();
    assertEquals(Set.of("a", "b"), ends.keySet());
    cluster.pass(11_000);
    release();
    cluster.pass(1_500); // a gap for further pollers, which stays unused
    cluster.pass(11_000);
    release();
    assertEquals(Set.of("a", "b", "c", "d"), ends.keySet());
  }

  @Test
  void theLastTryOfAWaiterMakesNoGap() {
    begin();
    List.of("a", "b").forEach(name -> letWait(name, cluster.node(0)));
    send(
        "brief",
        cluster.spareFor(cluster.shard()),
        10 * EventQueue.MILLI,
        wait -> wait.put(take(Optional.empty()), 0));
    assertInstanceOf(Outcome.PreconditionFailed.class, ends.get("brief"));
    release();
    release();
    assertEquals(Set.of("brief", "a", "b"), ends.keySet());
  }

  @Test
  void aClusterAtTheLevelBeforeRefusesAWait() {
    cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY);
    cluster.leader();
    letWait("put", cluster.node(0));
    assertEquals(new Outcome.FeatureNotEnabled(), ends.get("put"));
  }

  private void begin() {
    begin(EngineKind.MEMORY);
  }

  /** One of the four nodes has no replica of the key, which is taken. */
  private void begin(EngineKind engine) {
    cluster =
        DirectedCluster.of(
            new Scenario.Shape(4, 1, 3, engine), DirectedCluster.ROOMY, DirectedCluster.WAL);
    cluster.raiseLevel();
    cluster.pass(5_000);
    assertInstanceOf(Outcome.Created.class, cluster.write(take(Optional.empty())));
  }

  private WaitSender.Sent letWait(String name, SimNode at) {
    return send(name, at, LONG_NANOS, wait -> wait.put(take(Optional.empty()), 0));
  }

  private WaitSender.Sent send(
      String name, SimNode at, long waitNanos, Function<KeyWait, Outcome> request) {
    WaitSender.Sent sent =
        WaitSender.send(at, waitNanos, request, outcome -> ends.put(name, outcome));
    cluster.pass(60);
    return sent;
  }

  private void release() {
    release(cluster.leader());
  }

  private void release(SimNode at) {
    assertInstanceOf(
        Outcome.Deleted.class,
        cluster.write(at, new Command.Delete(KEY, Condition.ALWAYS, Optional.empty())));
    cluster.pass(60);
  }

  private static Command.Put take(Optional<RequestId> id) {
    return new Command.Put(KEY, KEY, OptionalLong.of(3_600_000), new Condition.Absent(), id);
  }
}
