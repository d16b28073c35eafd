package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.named;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.OperationPhase;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimClock;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys with a TTL through merges and restarts of idle shards. */
class ShardTimeRulesTest {
  private static final long TTL_MILLIS = 60_000;
  private static final long HOUR_MILLIS = 3_600_000;

  private DirectedCluster cluster;
  private long receiver;
  private long donor;

  @BeforeEach
  void begin() {
    cluster =
        DirectedCluster.of(
            new Scenario.Shape(3, 2, 3, EngineKind.MEMORY),
            DirectedCluster.ROOMY,
            DirectedCluster.wal(SyncPolicy.ALWAYS));
    cluster.raiseLevel();
    cluster.pass(1_500); // until the nodes know how much room the others have
    receiver = cluster.shards().getFirst().id();
    donor = cluster.shards().getLast().id();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aRestartedFollowerOfAnIdleShardTellsTheTrueRestOfALife() {
    cluster.close();
    // Clocks that drift would make the leader log the date every few seconds.
    var shape = new Scenario.Shape(3, 1, 3, EngineKind.MEMORY);
    cluster =
        new DirectedCluster(
            Scenario.calm(Scenario.Kind.AGED, shape, DirectedCluster.ROOMY, DirectedCluster.WAL));
    cluster.pass(1_500);
    byte[] key = put(cluster.shard(), OptionalLong.of(HOUR_MILLIS));
    cluster.pass(300_000);
    SimNode follower = cluster.others(cluster.leader()).getFirst();
    cluster.kill(follower);
    cluster.boot(follower);
    cluster.pass(5_000);

    Outcome.OfRead read =
        cluster.ask(
            follower,
            (store, deadline) -> store.read("default", key, Consistency.LINEARIZABLE, deadline));

    long leftMillis = assertInstanceOf(Outcome.Found.class, read).ttlMillis().orElseThrow();
    assertEquals(HOUR_MILLIS - 305_000, leftMillis, 2_000);
  }

  @Test
  void ruleA9_aReceiverKeepsItsTimeForAKeyThatComesAfterTheMergeHasBegun() {
    putAnHourAhead(donor);
    put(receiver, OptionalLong.empty());
    cluster.reshard(1);
    untilMerge(OperationPhase.FREEZING);
    byte[] key = put(receiver, OptionalLong.of(TTL_MILLIS));
    untilMerged();
    assertRemaining(key, TTL_MILLIS / 2, TTL_MILLIS);
  }

  @Test
  void ruleA9_aFrozenDonorThatHasJustGotAKeyKeepsItsLifeInAShardAhead() {
    putAnHourAhead(receiver);
    put(donor, OptionalLong.empty());
    byte[] key = keyOf(donor);
    SimNode leader = cluster.leaderOf(donor);
    cluster.reshard(1);
    untilMerge(OperationPhase.FREEZING);
    cluster.offer(leader, donor, command(donor, OptionalLong.of(TTL_MILLIS)));
    cluster.pass(5_000);
    assertEquals(1, cluster.shards().size());
    assertRemaining(key, TTL_MILLIS / 2, TTL_MILLIS);
  }

  @Test
  void ruleA9_aKeyKeepsItsLifeInAnIdleReceiver() {
    put(receiver, OptionalLong.empty());
    cluster.pass(5_000);
    byte[] key = put(donor, OptionalLong.of(TTL_MILLIS));
    cluster.reshard(1);

    untilMerged();
    assertRemaining(key, TTL_MILLIS / 2, TTL_MILLIS);
  }

  @Test
  void aReceiverWithoutDeadlinesThatIsFarBehindMergesAtOnceAndKeepsItsIdempotencyKeys() {
    Command once = named("once", command(receiver, OptionalLong.empty()));
    Outcome.OfWrite first = assertInstanceOf(Outcome.Created.class, cluster.write(once));
    putAnHourAhead(donor);
    byte[] key = put(donor, OptionalLong.of(TTL_MILLIS));
    cluster.reshard(1);
    untilMerged();
    assertRemaining(key, TTL_MILLIS / 2, TTL_MILLIS);
    assertEquals(first, cluster.write(once));
  }

  @Test
  void aReceiverWithDeadlinesThatIsFarBehindKeepsTheIdempotencyKeysOfItsDonor() {
    putAnHourAhead(donor);
    Command once = named("once", command(donor, OptionalLong.empty()));
    Outcome.OfWrite first = assertInstanceOf(Outcome.Replaced.class, cluster.write(once));
    byte[] key = put(receiver, OptionalLong.of(TTL_MILLIS));
    cluster.reshard(1);
    untilMerged();
    assertRemaining(key, TTL_MILLIS / 2, TTL_MILLIS);
    assertEquals(first, cluster.write(once));
  }

  @Test
  void aRestartOfAllNodesGivesAKeyLittleOfItsTimeBack() {
    byte[] key = put(donor, OptionalLong.of(TTL_MILLIS));
    cluster.pass(45_000);
    cluster.nodes().forEach(cluster::kill);
    cluster.nodes().forEach(cluster::boot);
    assertRemaining(key, 5_000, 30_000);
  }

  @Test
  void ruleA9_aNewLeaderGoesOnFromAStampThatItAppliesOnlyAfterItsElection() {
    SimNode heir = leaveAKeyToAnHeir();
    cluster.untilConverged();
    cluster.write(heir, deletionOfNothing());
    assertRemaining(keyOf(donor), TTL_MILLIS - 1_000, TTL_MILLIS);
  }

  @Test
  void ruleA9_aWriteMovesNoTimeBeforeItsLeaderHasAppliedEarlierTerms() {
    SimNode heir = leaveAKeyToAnHeir();
    cluster.offer(heir, donor, deletionOfNothing());
    cluster.untilConverged();
    assertRemaining(keyOf(donor), TTL_MILLIS - 1_000, TTL_MILLIS);
  }

  @Test
  void ruleA9_aLeaderLeavesOutTheElectionsThatItHasSeenAsAFollower() {
    byte[] key = put(receiver, OptionalLong.of(TTL_MILLIS));
    cluster.pass(100);
    cluster.nodes().forEach(cluster::isolate);
    cluster.pass(5_000);
    cluster.nodes().forEach(cluster::rejoin);
    cluster.untilConverged();
    cluster.transferLeadership(cluster.others(cluster.leader()).getFirst());
    cluster.write(new Command.Delete(key, new Condition.Absent(), Optional.empty()));
    assertRemaining(key, TTL_MILLIS - 3_000, TTL_MILLIS);
  }

  @ParameterizedTest
  @CsvSource({"8000, 0", "42000, 32000"})
  void ruleA9_aKeyAgesOnlyAfterTenSecondsWithoutALeader(int outageMillis, long agedMillis) {
    byte[] key = put(receiver, OptionalLong.of(TTL_MILLIS));
    cluster.pass(100);
    cluster.nodes().forEach(cluster::isolate);
    cluster.pass(outageMillis);
    cluster.nodes().forEach(cluster::rejoin);
    cluster.untilConverged();
    cluster.write(new Command.Delete(key, new Condition.Absent(), Optional.empty()));
    assertRemaining(
        key,
        TTL_MILLIS - agedMillis * 11 / 10 - 3_000,
        TTL_MILLIS - agedMillis * 95 / 100); // simulated clocks drift
  }

  /**
   * A leader whose date is behind acknowledges a key after a long rest, and dies before another
   * replica applies it. Returns the next leader, which has yet to apply it.
   */
  private SimNode leaveAKeyToAnHeir() {
    put(donor, OptionalLong.empty());
    SimNode leader = cluster.leaderOf(donor);
    leader.clock().jump(-HOUR_MILLIS);
    cluster.pass(100_000);
    long before = loggedMillis(donor);
    List<WriteResult> ends =
        cluster.offer(leader, donor, command(donor, OptionalLong.of(TTL_MILLIS)));
    cluster.others(leader).forEach(other -> cluster.network().arriveLate(other, 20 * MILLI));
    cluster.until("the key is acknowledged", () -> !ends.isEmpty());
    cluster.kill(leader);
    SimNode heir = cluster.leaderOf(donor);
    assertEquals(before, loggedMillis(donor));
    cluster.boot(leader);
    return heir;
  }

  private Command deletionOfNothing() {
    return new Command.Delete(keyOf(donor), new Condition.VersionIs(1), Optional.empty());
  }

  /** The first write of a shard gives it the date of the nodes. */
  private void putAnHourAhead(long shard) {
    cluster.nodes().forEach(node -> node.clock().jump(HOUR_MILLIS));
    cluster.pass(3_000); // the nodes take the step for an absence, and refuse writes at first
    put(shard, OptionalLong.empty());
    cluster.nodes().forEach(node -> node.clock().set());
    assertTrue(loggedMillis(shard) > SimClock.DATE_MILLIS + HOUR_MILLIS);
    cluster.pass(5_000);
  }

  private byte[] put(long shard, OptionalLong ttlMillis) {
    Command.Put put = command(shard, ttlMillis);
    Outcome.OfWrite outcome = cluster.write(cluster.leaderOf(shard), put);
    assertTrue(
        outcome instanceof Outcome.Created || outcome instanceof Outcome.Replaced,
        outcome::toString);
    return put.key();
  }

  private Command.Put command(long shard, OptionalLong ttlMillis) {
    return new Command.Put(
        keyOf(shard), new byte[1], ttlMillis, Condition.ALWAYS, Optional.empty());
  }

  private byte[] keyOf(long shard) {
    return IntStream.range(0, 100)
        .mapToObj(number -> SimClient.bytes("k" + number))
        .filter(key -> cluster.owner(key) == shard)
        .findFirst()
        .orElseThrow();
  }

  private long loggedMillis(long shard) {
    return cluster.leaderOf(shard).replica(shard).orElseThrow().machine().stampMillis();
  }

  private void untilMerge(OperationPhase phase) {
    cluster.until(
        "a merge is " + phase,
        () -> cluster.map().merges().anyMatch(merge -> merge.phase() == phase));
  }

  private void untilMerged() {
    cluster.until("one shard is left", () -> cluster.map().operations().isEmpty());
    assertEquals(1, cluster.shards().size());
  }

  private void assertRemaining(byte[] key, long leastMillis, long mostMillis) {
    Outcome.OfRead outcome =
        cluster.ask(
            cluster.leaderOf(cluster.owner(key)),
            (store, until) ->
                store.read(ClusterState.DEFAULT_KEYSPACE, key, Consistency.LINEARIZABLE, until));
    long remaining = assertInstanceOf(Outcome.Found.class, outcome).ttlMillis().orElseThrow();
    assertTrue(remaining >= leastMillis && remaining <= mostMillis, remaining + " ms are left");
  }
}
