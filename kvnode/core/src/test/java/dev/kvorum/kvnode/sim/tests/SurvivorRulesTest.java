package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.backup.RecoveryPlan;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Recoveries;
import dev.kvorum.kvnode.meta.RequestValidation;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.node.NodeComponents;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.faults.RecoverySteps;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Five nodes, of which two lose their disks, and with them the first shard. If there are two
 * shards, only the node of the survivor has a replica of both.
 */
class SurvivorRulesTest {

  private static final String NAME = ClusterState.DEFAULT_KEYSPACE;
  private static final int KEYS = 24;
  private static final long HOUR_MILLIS = 3_600_000;

  @ParameterizedTest
  @EnumSource(EngineKind.class)
  void ruleD7_theSuccessorHasTheKeysDeadlinesAndRecordsOfTheSurvivor(EngineKind engine) {
    try (var cluster = cluster(2, engine)) {
      List<Command.Write> once =
          List.of(
              add("txn-named", new IdempotencyKey(SimClient.bytes("once"))),
              add("txn-written", ScriptedLog.writer(1, 1)));
      once.forEach(cluster::write);
      cluster.write(expiring("long", HOUR_MILLIS));
      cluster.write(expiring("short", 4_000));
      long writtenNanos = cluster.now();
      cluster.untilConverged();
      cluster.isolate(survivor(cluster));
      cluster.pass(2_000);
      var lostWrite = (Outcome.Replaced) cluster.write(Commands.put(keyIn(0, "first"), "lost"));
      RecoveryCommand.loseDisks(cluster, lost(cluster), survivor(cluster));
      cluster.pass(20_000);
      recover(cluster);

      assertHasFirstKeys(cluster);
      assertTrue(
          found(cluster, keyIn(0, "first")).version() > lostWrite.version(), "no ETag falls");
      long leftMillis = HOUR_MILLIS - (cluster.now() - writtenNanos) / MILLI;
      assertEquals(leftMillis, found(cluster, keyIn(0, "long")).ttlMillis().orElseThrow(), 11_000);
      assertInstanceOf(Outcome.Missing.class, read(cluster, keyIn(0, "short")));
      for (Command.Write add : once) {
        assertEquals(1, ((Outcome.Added) cluster.write(add)).value(), "a repeat adds nothing");
      }
      assertEquals(Recoveries.NONE, cluster.map().recoveries());
    }
  }

  @Test
  void ruleD7_theSurvivorAppliesWhatItsLogHasAndTellsNoClient() {
    try (var cluster = cluster(2, EngineKind.MEMORY)) {
      SimNode survivor = survivor(cluster);
      cluster.transferLeadership(survivor);
      lost(cluster).forEach(other -> cluster.cut(survivor, other));
      List<WriteResult> ends = new ArrayList<>();
      long deadline = survivor.clock().nanos() + 600_000 * MILLI;
      Command.Put unacknowledged = Commands.put(keyIn(0, "last"), "in one log");
      assertTrue(
          cluster.replica(survivor).offer(PendingWrite.of(unacknowledged, deadline, ends::add)));
      cluster.pass(50);
      RecoveryCommand.loseDisks(cluster, lost(cluster), survivor);
      recover(cluster);
      assertEquals("in one log", text(found(cluster, keyIn(0, "last"))));
      assertEquals(List.of(new WriteResult.Ended(new Outcome.Unknown())), ends);
    }
  }

  /**
   * The second shard is the home. The coordinator dies with a majority, at each step of the
   * transaction. One node is away before, so the survivor has all that its shard has committed.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void ruleD7_aTransactionIsAppliedWholeOrSaved(int lostShard) {
    Set<String> outcomes = new TreeSet<>();
    for (int steps = 0; !outcomes.contains("acknowledged"); steps += 4) {
      try (var cluster = cluster(2, EngineKind.MEMORY)) {
        List<SimNode> lost = nodesOf(cluster, lostShard, false);
        cluster.kill(lost.getLast());
        cluster.pass(2_000);
        List<String> keys = List.of(keyIn(0, "txn-pair"), keyIn(1, "txn-pair"));
        var both =
            new Transaction(
                keys.stream().<Transaction.Op>map(key -> Commands.put(key, "v")).toList(),
                Optional.empty());
        List<Outcome.OfWrite> answer =
            cluster.begin(lost.getFirst(), (store, deadline) -> store.write(NAME, both, deadline));
        for (int i = 0; i < steps && answer.isEmpty(); i++) {
          cluster.step();
        }
        boolean isAcknowledged = answer.stream().anyMatch(Outcome.Committed.class::isInstance);
        RecoveryCommand.loseDisks(cluster, lost);
        RecoveryCommand command = recover(cluster);
        var convergence = new ConvergenceChecker(cluster.context(), cluster.nodes());
        cluster.until("all locks have ended", () -> convergence.locked().isEmpty());
        long applied =
            keys.stream().filter(key -> read(cluster, key) instanceof Outcome.Found).count();
        assertTrue(applied == 2 || applied == 0 && !isAcknowledged, "after " + steps + " steps");
        assertTrue(applied == 0 || command.saved().isEmpty(), "what is applied isn't saved");
        outcomes.add(
            isAcknowledged ? "acknowledged" : command.saved().isEmpty() ? "other" : "saved");
      }
    }
    assertTrue(outcomes.contains("saved"), outcomes::toString);
  }

  /** With one more entry than its followers, a deposed leader gives its lock another ticket. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void ruleD7_aCommittedWriteThatADeposedLeaderHasPreparedIsAppliedOrSaved(int moreEntries) {
    try (var cluster = cluster(2, EngineKind.MEMORY)) {
      SimNode survivor = survivor(cluster);
      List<SimNode> lost = nodesOf(cluster, 0, false);
      SimNode coordinator = nodesOf(cluster, 1, false).getFirst();
      cluster.transferLeadership(survivor);
      cluster.write(coordinator, Commands.put(keyIn(0, "warm"), "it learns who leads"));
      lost.forEach(other -> cluster.cut(survivor, other));
      for (int i = 0; i < moreEntries; i++) {
        cluster.offer(survivor, cluster.shard(), Commands.put(keyIn(0, "other"), "uncommitted"));
      }
      List<String> keys = List.of(keyIn(0, "txn-pair"), keyIn(1, "txn-pair"));
      var both =
          new Transaction(
              keys.stream().<Transaction.Op>map(key -> Commands.put(key, "v")).toList(),
              Optional.empty());
      assertInstanceOf(Outcome.Committed.class, cluster.write(coordinator, both));

      RecoveryCommand.loseDisks(cluster, lost, survivor);
      RecoveryCommand command = recover(cluster);
      var convergence = new ConvergenceChecker(cluster.context(), cluster.nodes());
      cluster.until("all locks have ended", () -> convergence.locked().isEmpty());

      boolean isApplied = read(cluster, keys.getFirst()) instanceof Outcome.Found;
      assertEquals(moreEntries == 0, isApplied);
      assertEquals(isApplied, command.saved().isEmpty());
    }
  }

  /**
   * The survivor stops hearing its leader at each moment of a resharding, and the others go on for
   * a while. So its log ends before, within or after the split or merge that the map shows.
   */
  @ParameterizedTest
  @CsvSource({"1, 2, 0", "1, 2, 400", "2, 1, 0", "2, 1, 400"})
  @Tag("slow")
  void ruleD7_aSurvivorFromAnyStepOfAReshardingGivesAllKeys(int before, int after, int lagMillis) {
    boolean isOver = false;
    for (int millis = 0; !isOver; millis += 25) {
      try (var cluster = cluster(before, EngineKind.ROCKSDB)) {
        cluster.nodes().forEach(node -> node.disk().faults().pretendSize(MILLI / 8));
        cluster.reshard(after);
        cluster.pass(millis);
        isOver = cluster.shards().size() == after && cluster.map().reshardOf(NAME).isEmpty();
        loseTwoVoters(cluster, lagMillis);
        recover(cluster);
        assertHasFirstKeys(cluster);
      }
    }
  }

  @Test
  void ruleD7_theSurvivorOutlastsRestartsAndGoesAfterTheRecovery() {
    try (var cluster = cluster(2, EngineKind.ROCKSDB)) {
      SimNode survivor = survivor(cluster);
      long replica = cluster.replica(survivor).id();
      RecoveryCommand.loseDisks(cluster, lost(cluster));
      cluster.propose(lossOf(cluster).fence(0));
      cluster.pass(30_000);
      cluster.losePower(survivor);
      cluster.boot(survivor);
      cluster.pass(5_000);
      assertEquals(replica, cluster.map().recoveries().survivors().getFirst().replica());
      recover(cluster);
      assertHasFirstKeys(cluster);
      cluster.until("its files are deleted", () -> survivor.hasDeleted(replica));
    }
  }

  /** A survivor applies its log only when its node has saved the map with the fence. */
  @Test
  void aStuckSurvivorBecomesCompleteWithoutAChangeOfTheMap() {
    try (var cluster = cluster(2, EngineKind.MEMORY)) {
      SimNode survivor = survivor(cluster);
      RecoveryCommand.loseDisks(cluster, lost(cluster));
      cluster.pass(20_000);
      ClusterMap map = askAdmin(cluster, survivor, core -> core.context().map());
      ClusterState unfenced = cluster.map();
      cluster.propose(lossOf(cluster).fence(0));
      for (long end = cluster.now() + 35_000 * MILLI; cluster.now() < end; cluster.step()) {
        map.saved(unfenced);
      }
      assertFalse(plan(cluster, survivor).refused().isEmpty(), "it is stuck");
      map.saved(cluster.map());
      cluster.pass(1_500);
      RecoveryPlan plan = plan(cluster, survivor);
      assertTrue(plan.isFinal() && plan.refused().isEmpty(), plan::toString);
    }
  }

  @Test
  void aFillWhoseSurvivorDiesNeedsAnotherDecision() {
    try (var cluster = cluster(2, EngineKind.MEMORY)) {
      SimNode survivor = survivor(cluster);
      RecoveryCommand.loseDisks(cluster, lost(cluster));
      cluster.pass(20_000); // the other shards get their third replicas back
      var command = new RecoveryCommand(cluster);
      cluster.until(
          "a successor is asked for",
          () -> cluster.shards().getFirst().phase() == ShardPhase.REPLACING);
      cluster.kill(survivor);
      cluster.until("it is dead", () -> cluster.map().isDead(survivor.id()));
      ShardLoss loss = lossOf(cluster);
      assertEquals(ShardPhase.LOST, loss.shards().getFirst().phase());
      assertTrue(loss.refusalToFence(cluster.map(), loss.ids(), List.of()).isPresent());
      assertTrue(RequestValidation.removeLost(cluster.map(), survivor.id()).isPresent());
      assertFalse(cluster.map().isEmpty(survivor.id()), "its id may come back");
      cluster.boot(survivor);
      cluster.until("it goes on by itself", command::isDone);
      assertHasFirstKeys(cluster);
    }
  }

  /** The replicas of the successor become survivors, and those without all keys are refused. */
  @Test
  void aFillThatIsCancelledAfterAnyPageCanBeBegunAgain() {
    try (var cluster = cluster(2, EngineKind.MEMORY)) {
      RecoveryCommand.loseDisks(cluster, lost(cluster));
      var command = new RecoveryCommand(cluster);
      for (long bytes : new long[] {0, 1, 200}) {
        cluster.until("a successor has begun", () -> filledBytes(cluster) >= bytes);
        cluster.propose(lossOf(cluster).cancellingFills(cluster.map()).fence(0));
        assertEquals(ShardPhase.LOST, cluster.shards().getFirst().phase());
      }
      cluster.until("the keyspace has recovered", command::isDone);
      assertHasFirstKeys(cluster);
    }
  }

  /** Negative until a replica of the successor has a state. */
  private static long filledBytes(DirectedCluster cluster) {
    return cluster.map().withSameRange(cluster.shards().getFirst()).stream()
        .flatMap(
            shard -> cluster.nodes().stream().flatMap(node -> node.replica(shard.id()).stream()))
        .filter(replica -> replica.machine().shardState().isPresent())
        .mapToLong(replica -> replica.machine().keyValues().orElseThrow().fillPosition().bytes())
        .max()
        .orElse(-1);
  }

  private static SimNode survivor(DirectedCluster cluster) {
    return nodesOf(cluster, 0, true).getFirst();
  }

  private static List<SimNode> lost(DirectedCluster cluster) {
    List<SimNode> lost = nodesOf(cluster, 0, false);
    assertEquals(2, lost.size(), "the replicas are spread");
    return lost;
  }

  /** The nodes of one of two shards that have a replica of the other one too, or that have none. */
  private static List<SimNode> nodesOf(DirectedCluster cluster, int shard, boolean hasBoth) {
    return cluster.nodes().stream()
        .filter(node -> cluster.isPlaced(cluster.shards().get(shard).id(), node))
        .filter(node -> cluster.isPlaced(cluster.shards().get(1 - shard).id(), node) == hasBoth)
        .toList();
  }

  private static void loseTwoVoters(DirectedCluster cluster, int lagMillis) {
    List<SimNode> voters =
        cluster.nodes().stream()
            .filter(node -> cluster.shards().getFirst().votingNodes().contains(node.id()))
            .sorted(
                Comparator.comparing(
                    node -> cluster.leading(cluster.shard()).equals(Optional.of(node))))
            .toList();
    cluster.isolate(voters.getFirst());
    cluster.pass(lagMillis);
    RecoveryCommand.loseDisks(cluster, voters.reversed().subList(0, 2), voters.getFirst());
  }

  private static DirectedCluster cluster(int shards, EngineKind engine) {
    var limits =
        new ReplicaContext.Limits(1024, 4 << 20, 64 << 20, 4096, 1024, 96 << 10, 64 << 20, 128);
    var cluster =
        DirectedCluster.of(new Scenario.Shape(5, shards, 3, engine), limits, DirectedCluster.WAL);
    cluster.raiseLevel();
    cluster.pass(6_000);
    for (int i = 0; i < KEYS; i++) {
      cluster.write(Commands.put("first" + i, "old"));
    }
    cluster.untilConverged();
    return cluster;
  }

  private static RecoveryCommand recover(DirectedCluster cluster) {
    var command = new RecoveryCommand(cluster);
    cluster.until("the keyspace has recovered", command::isDone);
    return command;
  }

  private static RecoveryPlan plan(DirectedCluster cluster, SimNode at) {
    ShardLoss loss = lossOf(cluster);
    return askAdmin(
        cluster,
        at,
        core -> new RecoverySteps(cluster.context(), core, loss.keyspace()).plan(loss));
  }

  private static <T> T askAdmin(
      DirectedCluster cluster, SimNode at, Function<NodeComponents, T> request) {
    List<T> answers = new ArrayList<>();
    at.serveAdmin(core -> answers.add(request.apply(core)));
    cluster.until("the node answers", () -> !answers.isEmpty());
    return answers.getFirst();
  }

  private static ShardLoss lossOf(DirectedCluster cluster) {
    return new ShardLoss.Evidence(cluster.map(), _ -> true, _ -> NodeHealth.SOUND, _ -> false)
        .all()
        .getFirst();
  }

  private static void assertHasFirstKeys(DirectedCluster cluster) {
    for (int i = 0; i < KEYS; i++) {
      assertEquals("old", text(found(cluster, "first" + i)));
    }
  }

  private static Outcome.Found found(DirectedCluster cluster, String key) {
    return assertInstanceOf(Outcome.Found.class, read(cluster, key), key);
  }

  private static Outcome read(DirectedCluster cluster, String key) {
    return cluster.ask(
        cluster.node(4),
        (store, deadline) ->
            store.read(NAME, SimClient.bytes(key), Consistency.LINEARIZABLE, deadline));
  }

  private static String text(Outcome.Found found) {
    return new String(found.value(), StandardCharsets.UTF_8);
  }

  private static Command.Write add(String name, RequestId id) {
    return new Command.Add(
        SimClient.bytes(keyIn(0, name)),
        1,
        0,
        9,
        OptionalLong.empty(),
        false,
        Condition.ALWAYS,
        Optional.of(id));
  }

  private static Command.Write expiring(String name, long ttlMillis) {
    return new Command.Put(
        SimClient.bytes(keyIn(0, name)),
        new byte[1],
        OptionalLong.of(ttlMillis),
        Condition.ALWAYS,
        Optional.empty());
  }

  private static String keyIn(int shard, String prefix) {
    return IntStream.range(0, KEYS)
        .mapToObj(i -> prefix + i)
        .filter(key -> HashRange.even(2).get(shard).contains(Commands.delete(key).hash()))
        .findFirst()
        .orElseThrow();
  }
}
