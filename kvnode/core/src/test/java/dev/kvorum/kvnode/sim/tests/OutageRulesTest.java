package dev.kvorum.kvnode.sim.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.OperationPhase;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.time.TimeGap;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Keys with a TTL through outages and wrong dates. The nodes can't tell an outage from a date that
 * is set while all are down, so these tests set the date.
 */
class OutageRulesTest {

  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final long DAY = 24 * HOUR;
  private static final long YEAR = 365 * DAY;

  /** The simulated time that a test takes at most, and all that new leaders may add to a life. */
  private static final long SLACK = 60_000;

  private DirectedCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({"1, MEMORY", "3, MEMORY", "3, ROCKSDB", "3, LMDB", "3, LEVELDB", "5, MEMORY"})
  void ruleA25_notEvenTheFirstReadFindsAKeyThatEndedInAnOutage(int nodes, EngineKind engine) {
    begin(nodes, engine);
    put("session", HOUR);
    put("licence", YEAR);
    switchOff(30 * DAY);
    List<List<Outcome.OfRead>> first =
        cluster.nodes().stream().map(node -> beginRead(node, "session")).toList();
    cluster.until("all have answered", () -> first.stream().noneMatch(List::isEmpty));
    first.forEach(answer -> assertInstanceOf(Outcome.Missing.class, answer.getFirst()));
    assertRemaining("licence", YEAR - 30 * DAY);
  }

  @Test
  void ruleA25_theFirstWriteAfterAnOutageHasItsWholeLifeAndARetryIsStillKnown() {
    begin();
    Command once = ScriptedLog.named("once", ScriptedLog.put("lock", "a", HOUR));
    Outcome.OfWrite answer = cluster.write(once);
    switchOff(DAY);
    put("lock", HOUR);
    assertEquals(answer, cluster.write(once));
    assertRemaining("lock", HOUR);
  }

  @Test
  void aFollowerThatReturnsByASnapshotReportsTheRemainingLife() {
    cluster = DirectedCluster.ofThree(DirectedCluster.TIGHT);
    cluster.raiseLevel();
    SimNode away = cluster.others(cluster.leader()).getFirst();
    cluster.kill(away);
    put("licence", YEAR);
    for (int i = 0; i < 40; i++) {
      cluster.write(Commands.put("large", "v".repeat(10_000)));
      cluster.pass(100);
    }
    cluster.boot(away);
    cluster.until(
        "it has the key",
        () ->
            away.replica(cluster.shard()).isPresent()
                && cluster.replica(away).status().applied() > 40);

    long remaining =
        assertInstanceOf(Outcome.Found.class, cluster.readLocally(away, "licence"))
            .ttlMillis()
            .orElseThrow();
    assertTrue(Math.abs(remaining - YEAR) <= SLACK, Duration.ofMillis(remaining)::toString);
  }

  @Test
  void ruleA9_theFirstTenSecondsOfAnOutageDoNotCount() {
    begin();
    put("lock", 3_000);
    switchOff(8_000);
    assertInstanceOf(Outcome.Found.class, read("lock"));
  }

  @ParameterizedTest
  @EnumSource(TimeCommand.Decision.class)
  void ruleA25_aLongOutageWaitsForADecisionThatSparesLaterKeys(TimeCommand.Decision decision) {
    begin();
    put("old", YEAR);
    switchOff(60 * DAY);
    put("new", HOUR);
    assertRemaining("old", YEAR);
    decide(decision);
    cluster.until("the gap is closed", () -> gaps().isEmpty());
    assertRemaining("old", decision == TimeCommand.Decision.COUNT ? YEAR - 60 * DAY : YEAR);
    assertRemaining("new", HOUR);
  }

  @Test
  void readsGoOnWhileAnOutageIsCounted() {
    begin();
    for (int group = 0; group < 40; group++) {
      List<Command.Write> puts =
          IntStream.range(100 * group, 100 * group + 100)
              .<Command.Write>mapToObj(number -> ScriptedLog.put("k" + number, "", DAY))
              .toList();
      cluster.offer(cluster.leader(), cluster.shard(), new WriteGroup(puts, Optional.empty()));
      cluster.pass(50);
    }
    switchOff(60 * DAY);
    put("new", HOUR);
    decide(TimeCommand.Decision.COUNT);
    cluster.until("it counts", () -> gaps().getFirst().phase() == TimeGap.Phase.COUNTING);
    assertRemaining("new", HOUR);
    assertFalse(gaps().isEmpty(), "the read has waited for the end");
  }

  @ParameterizedTest
  @ValueSource(ints = {-57, 1, 40, 273})
  void ruleA25_aStartOfAllNodesInAWrongYearLeavesNoTrace(int years) {
    begin();
    put("old", 10 * DAY);
    switchOff(DAY + years * YEAR);
    put("new", HOUR);
    assertRemaining("old", 10 * DAY);
    jump(-years * YEAR);
    cluster.pass(6_000);
    assertEquals(List.of(), gaps());
    assertRemaining("old", 9 * DAY);
    assertRemaining("new", HOUR);
  }

  @ParameterizedTest
  @ValueSource(ints = {-57 * 365, -3, 3, 400, 273 * 365})
  void ruleA24_theDateOfAMinorityCountsForNothing(int days) {
    begin();
    put("old", 10 * DAY);
    SimNode wrong = cluster.node(0);
    SimNode late = cluster.node(2);
    cluster.nodes().forEach(cluster::kill);
    jump(DAY);
    wrong.clock().jump(days * DAY);
    cluster.others(late).forEach(cluster::boot);
    cluster.pass(3_000);
    put("new", HOUR);
    assertRemaining("old", 10 * DAY);
    cluster.boot(late);
    cluster.pass(2_000);
    assertRemaining("old", 9 * DAY);
    assertRemaining("new", HOUR);
  }

  static Stream<Arguments> jumpsAndDelays() {
    return Stream.of(-DAY, DAY)
        .flatMap(
            jump -> Stream.of(0, 150, 300, 450, 3_400).map(delay -> Arguments.of(jump, delay)));
  }

  @ParameterizedTest
  @MethodSource("jumpsAndDelays")
  void ruleA25_aJumpUnderRunningNodesIsNoOutageWheneverTheLeaderRestarts(
      long jump, int delayMillis) {
    begin();
    put("session", HOUR);
    SimNode leader = cluster.leader();
    jump(jump);
    cluster.pass(delayMillis);
    cluster.kill(leader);
    cluster.boot(leader);
    cluster.pass(100);
    cluster.transferLeadership(leader);
    cluster.pass(5_000);
    switchOff(0);
    assertRemaining("session", HOUR);
  }

  /** What a shard holds when the date goes back. */
  enum Content {
    NOTHING,
    KEY_WITHOUT_TTL,
    KEY_WITH_TTL
  }

  @ParameterizedTest
  @EnumSource(Content.class)
  void ruleA30_aLockSurvivesARestartThatOnlyUndoesAStepBack(Content content) {
    begin();
    switch (content) {
      case NOTHING -> {}
      case KEY_WITHOUT_TTL -> cluster.write(Commands.put("plain", "v"));
      case KEY_WITH_TTL -> put("licence", YEAR);
    }
    jump(-DAY);
    cluster.pass(6_000);
    if (content != Content.NOTHING) {
      switchOff(2 * HOUR); // with the wrong date, and the nodes forget the step
    }
    put("lock", HOUR);
    switchOff(DAY);
    assertRemaining("lock", HOUR);
    assertEquals(TimeGap.Phase.UNDECIDED, gaps().getLast().phase());

    put("session", 5 * HOUR);
    switchOff(2 * HOUR);
    cluster.pass(2_000);
    assertRemaining("session", 3 * HOUR);
  }

  @Test
  void ruleA30_aLeaderThatHasMissedAStepBackExpiresNothing() {
    begin();
    SimNode first = cluster.leader();
    SimNode second = cluster.others(first).getFirst();
    SimNode right = cluster.others(first).getLast();
    cluster.isolate(right);
    List.of(first, second).forEach(node -> node.clock().jump(-DAY));
    cluster.pass(10_000);
    put("lock", HOUR);
    cluster.kill(second);
    cluster.pass(4_000);
    cluster.rejoin(right);
    cluster.transferLeadership(right);
    cluster.pass(5_000);
    first.clock().set();
    cluster.pass(2_000);
    assertRemaining("lock", HOUR);
  }

  @Test
  void ruleA30_outagesAfterACorrectedDateWaitForOneDecision() {
    begin();
    put("licence", YEAR);
    jump(-YEAR);
    cluster.pass(6_000);
    switchOff(DAY);
    cluster.pass(2_000);
    assertRemaining("licence", YEAR);
    decide(TimeCommand.Decision.COUNT);
    cluster.until("the gap is closed", () -> gaps().isEmpty());
    switchOff(2 * DAY);
    cluster.pass(2_000);
    assertRemaining("licence", YEAR - 3 * DAY);
    assertEquals(
        List.of(1L, 2L),
        cluster
            .replica(cluster.leader())
            .machine()
            .keyValues()
            .orElseThrow()
            .time()
            .counted()
            .stream()
            .map(outage -> (outage.millis() + SLACK) / DAY)
            .toList());
  }

  @ParameterizedTest
  @EnumSource(names = {"FREEZING", "ABSORBING", "ADOPTING"})
  void ruleA26_anOutageInAMergeCountsOnceForBothShards(OperationPhase phase) {
    begin();
    cluster.reshard(2);
    cluster.until("the split has ended", () -> cluster.map().operations().isEmpty());
    List<String> keys = cluster.shards().stream().map(this::keyOf).toList();
    keys.forEach(key -> put(key, 10 * DAY));
    cluster.reshard(1);
    cluster.until(
        "the merge is " + phase,
        () -> cluster.map().merges().anyMatch(merge -> merge.phase() == phase));
    switchOff(DAY);
    cluster.pass(2_000);
    untilMerged();
    keys.forEach(key -> assertRemaining(key, 9 * DAY));
  }

  private void begin() {
    begin(3, EngineKind.MEMORY);
  }

  private void begin(int nodes, EngineKind engine) {
    var shape = new Scenario.Shape(nodes, 1, Math.min(nodes, 3), engine);
    cluster = DirectedCluster.of(shape, DirectedCluster.ROOMY, DirectedCluster.WAL);
    cluster.raiseLevel();
    cluster.pass(500);
  }

  private void switchOff(long millis) {
    cluster.nodes().forEach(cluster::kill);
    jump(millis);
    cluster.nodes().forEach(cluster::boot);
  }

  private void jump(long millis) {
    cluster.nodes().forEach(node -> node.clock().jump(millis));
  }

  private void decide(TimeCommand.Decision decision) {
    SimNode leader = cluster.leader();
    long deadline = leader.clock().nanos() + Duration.ofSeconds(5).toNanos();
    var write =
        new PendingWrite(decision.encode(), PendingWrite.DiskSpace.FREED, deadline, _ -> {});
    assertTrue(cluster.replica(leader).offer(write));
  }

  private void untilMerged() {
    cluster.until("one shard is left", () -> cluster.map().operations().isEmpty());
    assertEquals(1, cluster.shards().size());
  }

  private String keyOf(ShardDescriptor shard) {
    return IntStream.range(0, 100)
        .mapToObj(number -> "k" + number)
        .filter(key -> cluster.owner(SimClient.bytes(key)) == shard.id())
        .findFirst()
        .orElseThrow();
  }

  private void put(String key, long ttlMillis) {
    assertInstanceOf(
        Outcome.Created.class, cluster.write(ScriptedLog.put(key, "value", ttlMillis)));
  }

  private List<TimeGap> gaps() {
    return cluster.replica(cluster.leader()).machine().keyValues().orElseThrow().time().gaps();
  }

  private List<Outcome.OfRead> beginRead(SimNode at, String key) {
    return cluster.begin(
        at,
        (store, until) ->
            store.read(
                ClusterState.DEFAULT_KEYSPACE,
                SimClient.bytes(key),
                Consistency.LINEARIZABLE,
                until));
  }

  private Outcome.OfRead read(String key) {
    List<Outcome.OfRead> answer = beginRead(cluster.leader(), key);
    cluster.until("an answer", () -> !answer.isEmpty());
    return answer.getFirst();
  }

  private void assertRemaining(String key, long millis) {
    long remaining =
        assertInstanceOf(Outcome.Found.class, read(key), key).ttlMillis().orElseThrow();
    assertTrue(Math.abs(remaining - millis) <= SLACK, key + " has " + Duration.ofMillis(remaining));
  }
}
