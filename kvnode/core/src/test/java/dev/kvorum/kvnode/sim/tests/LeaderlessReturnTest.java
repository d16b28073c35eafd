package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.delete;
import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.register.RegisterMachine;
import dev.kvorum.kvnode.shard.machine.register.RegisterReader;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.RouteTestAccess;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.checkers.JournalHistory;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How a leaderless replica that was away becomes current: by journals, or by a sweep. */
@Tag("gate")
class LeaderlessReturnTest {

  private static final String CARTS = "carts";

  /** A journal has room for between one and two chunks, of about 120 writes each. */
  private static final int JOURNAL_CHUNKS = 2;

  private static final int MORE_THAN_A_JOURNAL = 300;

  private DirectedCluster cluster;
  private SimNode stays;
  private SimNode away;

  private void begin(EngineKind engine) {
    var shape = new Scenario.Shape(3, 1, 3, engine);
    cluster = DirectedCluster.of(shape, DirectedCluster.ROOMY, DirectedCluster.WAL);
    stays = cluster.node(0);
    away = cluster.node(2);
    cluster.raiseLevel();
    cluster.nodes().forEach(node -> node.heap.limitJournals(JOURNAL_CHUNKS));
    cluster.createKeyspace(CARTS, 1, KeyspaceMode.LEADERLESS, _ -> true);
    cluster.until("it serves", () -> cluster.isServing(CARTS));
    cluster.pass(5_000); // for the first sweeps
    write(stays, put("deleted", "v"));
    cluster.pass(3_000);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void aKilledReplicaIsCurrentBeforeItsSweepEnds(EngineKind engine) {
    begin(engine);
    for (int i = 1; i <= MORE_THAN_A_JOURNAL; i++) { // and more than a page of a sweep
      write(stays, put("a" + i, "v".repeat(1_000)));
      if (i % 50 == 0) {
        cluster.pass(1_500);
      }
    }
    long begun = cluster.now();
    cluster.isolate(away);
    writeToOne(away, put("alone", "v"));
    cluster.kill(away);
    List<String> missed = missWrites(50);
    cluster.network().arriveLate(away, 30 * MILLI); // so that the sweep rests for long
    cluster.rejoin(away);
    cluster.boot(away);

    assertHasAllOnceCurrent(missed);
    assertFalse(hasSweptSince(away, begun));

    for (SimNode other : cluster.others(away)) {
      cluster.until("the others are current", () -> isCurrent(other));
      assertEquals(Optional.of("v"), valueAt(other, "alone"));
      assertFalse(hasSweptSince(other, begun));
    }
    assertEquals(0, cluster.totals().counted(JournalHistory.GAPS));
    cluster.until("the sweep follows", () -> hasSweptSince(away, begun));
  }

  @Test
  void bothSidesOfAPartitionGetEachOthersWritesWithoutASweep() {
    begin(EngineKind.MEMORY);
    long begun = cluster.now();
    cluster.isolate(away);
    writeToOne(away, put("alone", "v"));
    List<String> missed = missWrites(50);
    cluster.pass(3_000);
    cluster.rejoin(away);

    cluster.until("it has the writes", () -> hasAll(missed));
    cluster.until("the others have its write", () -> valueAt(stays, "alone").isPresent());
    cluster.pass(5_000);
    assertTrue(cluster.nodes().stream().allMatch(this::isCurrent));
    assertTrue(cluster.nodes().stream().noneMatch(node -> hasSweptSince(node, begun)));
  }

  @Test
  void aFrozenReplicaNeedsNoSweep() {
    begin(EngineKind.MEMORY);
    long begun = cluster.now();
    away.pause(10 * SECOND);
    List<String> missed = missWrites(50);
    cluster.pass(15_000);

    assertHasAllOnceCurrent(missed);
    assertTrue(cluster.nodes().stream().noneMatch(node -> hasSweptSince(node, begun)));
  }

  /** Otherwise it is called current with the newest writes alone. */
  @Test
  void ruleL14_aReplicaThatMissedMoreThanTheJournalsHoldIsCurrentAfterASweep() {
    begin(EngineKind.MEMORY);
    long begun = cluster.now();
    cluster.kill(away);
    List<String> missed = missWrites(MORE_THAN_A_JOURNAL);
    cluster.network().arriveLate(away, 30 * MILLI);
    cluster.boot(away);

    assertHasAllOnceCurrent(missed);
    assertTrue(hasSweptSince(away, begun));

    cluster.pass(10_000);
    long again = cluster.now();
    cluster.isolate(away);
    List<String> later = writeKeys("later", 10);
    cluster.rejoin(away);
    cluster.until("the journals serve again", () -> hasAll(later));
    cluster.pass(5_000);
    assertFalse(hasSweptSince(away, again));
  }

  /** Otherwise a restart during the sweep hides the gap. */
  @Test
  void ruleL14_aGapOutlastsARestart() {
    begin(EngineKind.MEMORY);
    cluster.kill(away);
    List<String> missed = missWrites(MORE_THAN_A_JOURNAL);
    cluster.isolate(away);
    cluster.boot(away);
    cluster.pass(300); // its first sweep fails, and the next one comes a second later
    cluster.rejoin(away);
    cluster.until("it finds the gaps", () -> cluster.totals().counted(JournalHistory.GAPS) > 0);
    assertFalse(hasAll(missed));
    cluster.kill(away);
    cluster.boot(away);

    assertHasAllOnceCurrent(missed);
  }

  @Test
  void aNodeWithAnEmptyDiskIsCurrentAfterASweep() {
    begin(EngineKind.MEMORY);
    cluster.kill(away);
    away.wipe();
    List<String> missed = missWrites(10);
    cluster.join(away);

    assertHasAllOnceCurrent(missed);
    assertTrue(RegisterMachine.of(replica(away).machine()).registerState().comparedEpoch() > 0);
  }

  /** Journals prove nothing about rows that an engine has lost. */
  @Test
  void ruleL9_journalsLetNoDeletionBeForgotten() {
    begin(EngineKind.MEMORY);
    cluster.isolate(away);
    write(stays, delete("deleted"));
    cluster.pass(Scenario.DIRECTED_SWEEP_INTERVAL.toMillis());
    cluster.until("old versions are closed", () -> shard().deletions().closed() > 0);
    long begun = cluster.now();
    cluster.rejoin(away);

    cluster.until("it is forgotten", () -> shard().deletions().forgotten() > 0);
    for (SimNode node : cluster.nodes()) {
      assertTrue(hasSweptSince(node, begun));
      assertEquals(Optional.empty(), valueAt(node, "deleted"));
    }
  }

  /** Also deletes a key that all replicas have. */
  private List<String> missWrites(int count) {
    write(stays, delete("deleted"));
    return writeKeys("z", count);
  }

  private List<String> writeKeys(String prefix, int count) {
    List<String> keys = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    keys.forEach(key -> write(stays, put(key, "v")));
    return keys;
  }

  private void write(SimNode at, Command.Write command) {
    assertDone(cluster.ask(at, (store, until) -> store.write(CARTS, command, until)));
  }

  private void writeToOne(SimNode at, Command.Write command) {
    assertDone(cluster.ask(at, (store, until) -> store.writeToOne(CARTS, command, until)));
  }

  private static void assertDone(Outcome.OfWrite outcome) {
    assertTrue(
        outcome instanceof Outcome.Replaced || outcome instanceof Outcome.Deleted,
        outcome::toString);
  }

  private void assertHasAllOnceCurrent(List<String> missed) {
    cluster.until("it is current", () -> isCurrent(away));
    assertTrue(hasAll(missed));
  }

  private boolean hasAll(List<String> missed) {
    return valueAt(away, "deleted").isEmpty()
        && missed.stream().allMatch(key -> valueAt(away, key).isPresent());
  }

  /** In the node's own engine. */
  private Optional<String> valueAt(SimNode node, String key) {
    var reader = new RegisterReader(replica(node).machine());
    return reader
        .find(SimClient.bytes(key), reader.epoch())
        .orElseThrow()
        .value()
        .map(value -> new String(value, StandardCharsets.UTF_8));
  }

  private boolean isCurrent(SimNode node) {
    return node.local()
        .flatMap(local -> local.leaderlessReplica(shard().id()))
        .filter(replica -> RouteTestAccess.isCurrent(node.local().orElseThrow(), replica))
        .isPresent();
  }

  private boolean hasSweptSince(SimNode node, long nanos) {
    return RouteTestAccess.millisSinceSweep(node.local().orElseThrow(), replica(node)).stream()
        .anyMatch(millis -> millis * MILLI <= cluster.now() - nanos);
  }

  private RaftReplica replica(SimNode node) {
    return node.local().orElseThrow().leaderlessReplica(shard().id()).orElseThrow();
  }

  private ShardDescriptor shard() {
    return cluster.map().shardsOf(CARTS).getFirst();
  }
}
