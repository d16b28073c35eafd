package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.delete;
import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leaderless keyspaces, one rule of {@code docs/internals/safety.md} after another. */
@Tag("slow")
class LeaderlessRulesTest {
  private static final String CARTS = "carts";
  private static final long HOUR_MILLIS = 3_600_000;

  private DirectedCluster cluster;

  @BeforeEach
  void begin() {
    cluster = DirectedCluster.ofThree(DirectedCluster.TIGHT);
    cluster.raiseLevel();
    cluster.createKeyspace(CARTS, 1, KeyspaceMode.LEADERLESS, _ -> true);
    cluster.until("it serves", () -> cluster.isServing(CARTS));
    cluster.until("all replicas take part", () -> write(cluster.node(0), put("first", "")) > 0);
    cluster.pass(5_000); // for their first sweeps
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Returns the version; 0 if the write has failed. */
  private long write(SimNode at, Command.Write command) {
    return version(cluster.ask(at, (store, until) -> store.write(CARTS, command, until)));
  }

  private long writeToOne(SimNode at, Command.Write command) {
    return version(cluster.ask(at, (store, until) -> store.writeToOne(CARTS, command, until)));
  }

  private static long version(Outcome.OfWrite outcome) {
    return switch (outcome) {
      case Outcome.Replaced(long version) -> version;
      case Outcome.Deleted(long version) -> version;
      default -> 0;
    };
  }

  /** The value; {@code "-"} if there is none. */
  private String read(SimNode at, String key) {
    return text(read(at, key, Consistency.LINEARIZABLE));
  }

  /** The value at the replica on this node. */
  private String readHere(SimNode at, String key) {
    return text(read(at, key, new Consistency.Stale(Optional.empty())));
  }

  private Outcome.OfRead read(SimNode at, String key, Consistency consistency) {
    return cluster.ask(
        at, (store, until) -> store.read(CARTS, SimClient.bytes(key), consistency, until));
  }

  private static String text(Outcome.OfRead outcome) {
    return switch (outcome) {
      case Outcome.Found found -> new String(found.value(), StandardCharsets.UTF_8);
      case Outcome.Missing _ -> "-";
      case Outcome.Refusal refusal -> refusal.toString();
    };
  }

  /**
   * A node uses its own date only while it is cut off, so it takes a write before it is back.
   * Returns the version.
   */
  private long restartWithDateAhead(SimNode node, long millis) {
    node.clock().jump(millis);
    cluster.kill(node);
    cluster.isolate(node);
    cluster.boot(node);
    cluster.pass(4_000);
    long version = writeToOne(node, put("first", ""));
    assertTrue(version > 0);
    cluster.rejoin(node);
    return version;
  }

  /** Otherwise the write of a node whose date is behind disappears behind the one before it. */
  @Test
  void ruleL1_aLaterWriteStaysThoughTheDateOfItsNodeIsBehind() {
    restartWithDateAhead(cluster.node(0), HOUR_MILLIS);
    cluster.isolate(cluster.node(1)); // otherwise it learns the time of the others in advance
    long first = write(cluster.node(0), put("k", "first"));
    cluster.rejoin(cluster.node(1));
    long second = write(cluster.node(1), put("k", "second"));
    assertTrue(first > 0 && Long.compareUnsigned(second, first) > 0, first + " " + second);
    cluster.nodes().forEach(node -> assertEquals("second", read(node, "k")));
  }

  /** Otherwise the second attempt of a write replaces a later one. */
  @Test
  void ruleL2_aWriteThatIsSentAgainDoesNotComeBack() {
    SimNode writer = cluster.node(0);
    List<Outcome.OfWrite> end = writeWithoutAnswers(writer, put("k", "first"));
    assertEquals("first", read(cluster.node(1), "k"));
    assertTrue(write(cluster.node(1), put("k", "second")) > 0);

    cluster.rejoin(writer);
    cluster.until("the write ends", () -> !end.isEmpty());

    assertTrue(version(end.getFirst()) > 0);
    assertEquals("second", read(writer, "k"));
  }

  /** Begins a write that all replicas get, and cuts its node off before they confirm it. */
  private List<Outcome.OfWrite> writeWithoutAnswers(SimNode writer, Command.Write command) {
    cluster.others(writer).forEach(node -> cluster.network().arriveLate(node, 50 * MILLI));
    List<Outcome.OfWrite> end =
        cluster.begin(writer, (store, until) -> store.write(CARTS, command, until + 120 * SECOND));
    cluster.pass(75);
    cluster.isolate(writer);
    cluster.others(writer).forEach(node -> cluster.network().arriveLate(node, 0));
    cluster.pass(100);
    assertEquals(List.of(), end);
    return end;
  }

  private SimNode joinAnother() {
    SimNode another = cluster.add();
    cluster.join(another);
    cluster.until("it has joined", () -> cluster.map().node(another.id()).isPresent());
    return another;
  }

  /**
   * Otherwise one client reads a write that one replica has, and the next one reads the value
   * before it. The moment at which the writing node is cut off is tried out.
   */
  @Test
  void ruleL3_aValueThatOneClientReadIsVisibleToTheNext() {
    SimNode writer = cluster.node(0);
    int halfWritten = 0;
    for (int moment = 0; moment < 80; moment++) {
      String key = "k" + moment;
      write(cluster.node(1), put(key, "old"));
      List<Outcome.OfWrite> end =
          cluster.begin(writer, (store, until) -> store.write(CARTS, put(key, "new"), until));
      for (int i = 0; i < moment; i++) {
        cluster.step();
      }
      cluster.isolate(writer);
      cluster.pass(100);
      if (end.isEmpty() && readHere(writer, key).equals("new")) {
        halfWritten++;
      }
      cluster.mend(writer, cluster.node(1));
      String seen = read(cluster.node(1), key);
      cluster.isolate(writer);
      String then = read(cluster.node(2), key);
      assertTrue(seen.equals("old") || then.equals("new"), seen + ", then " + then);
      cluster.rejoin(writer);
      cluster.until("the write ends", () -> !end.isEmpty());
    }
    assertTrue(halfWritten > 0, "no write was only on the disk of its node");
  }

  /** Otherwise a node gives the versions of its last hour once more. */
  @Test
  void ruleL4_versionsRiseThoughANodeStartsWithAnEarlierDate() {
    SimNode node = cluster.node(0);
    long before = writeToOne(node, put("a", "v"));

    assertTrue(before > 0 && restartWithDateAhead(node, -HOUR_MILLIS) > before);
  }

  /** Otherwise the replicas whose clocks are behind never take it. */
  @Test
  void ruleL5_aWriteFromTheFutureIsTakenByAll() {
    restartWithDateAhead(cluster.node(0), 1_000 * HOUR_MILLIS);
    writeToOne(cluster.node(0), put("k", "v"));
    cluster.until(
        "all have it",
        () -> cluster.nodes().stream().allMatch(at -> readHere(at, "k").equals("v")));
  }

  /** Otherwise a replica that has left and one that missed a write are a majority without it. */
  @Test
  void ruleL6_aNodeWithAnOldMapFindsNoMajority() {
    SimNode another = joinAnother();
    write(cluster.node(0), put("k", "old"));
    SimNode replaced = cluster.node(2);
    cluster.pass(100);
    cluster.isolate(replaced);
    cluster.until(
        "it is replaced",
        () -> shard().votingNodes().contains(another.id()) && shard().isSettled());
    SimNode behind = cluster.node(1);
    cluster.isolate(behind);
    assertTrue(write(another, put("k", "new")) > 0);

    cluster.mend(replaced, behind);
    cluster.mend(replaced, behind); // both were cut off

    assertInstanceOf(Outcome.NoQuorum.class, read(replaced, "k", Consistency.LINEARIZABLE));
  }

  /** Otherwise a new replica and one that missed a write are a majority without it. */
  @Test
  void ruleL7_aVoterLeavesWhenEachMajorityWithoutItHasAllWrites() {
    SimNode another = joinAnother();
    for (int i = 0; i < 6_000; i++) { // so that a sweep takes long
      write(cluster.node(i % 3), put("k" + i, "v"));
    }
    SimNode behind = cluster.node(2);
    cluster.isolate(behind);
    assertTrue(write(cluster.node(0), put("z", "last")) > 0);
    List.of(behind, another).forEach(node -> cluster.network().arriveLate(node, 100 * MILLI));
    cluster.rejoin(behind);

    cluster.propose(new NodeCommand.NodeDrained(cluster.node(0).id()));
    cluster.until(
        "it has left",
        () ->
            another
                .map()
                .orElseThrow()
                .shardsOf(CARTS)
                .getFirst()
                .memberOn(cluster.node(0).id())
                .isEmpty());

    assertTrue(has(behind, "z") || has(another, "z"));
  }

  private boolean has(SimNode node, String key) {
    return cluster
            .history()
            .registers()
            .highestVersion(shard().replicaOn(node.id()).orElseThrow(), key)
        > 0;
  }

  /** Otherwise a write that was taken by a node alone goes with its replica. */
  @Test
  void ruleL8_aWriteHeldOnlyByAReplacedReplicaIsKept() {
    SimNode another = joinAnother();
    SimNode alone = cluster.node(2);
    cluster.isolate(alone);
    cluster.pass(100);
    assertTrue(writeToOne(alone, put("k", "alone")) > 0);
    cluster.until("it is replaced", () -> shard().placeOn(another.id()).isPresent());
    cluster.until("the new replica votes", () -> shard().votingNodes().contains(another.id()));
    assertEquals("-", read(another, "k"));
    cluster.rejoin(alone);
    cluster.until("the old replica goes", () -> shard().placeOn(alone.id()).isEmpty());
    assertEquals("alone", read(another, "k"));
  }

  /**
   * Otherwise a replica that ends with a full page takes the other one, which has more keys, for
   * its equal.
   */
  @Test
  void ruleL7_aReplicaTakesOverKeysBehindAFullPage() {
    for (int i = 1; i < 1024; i++) { // there is one key already
      assertTrue(write(cluster.node(i % 3), put("k%04d".formatted(i), "v")) > 0);
    }
    SimNode away = cluster.node(2);
    cluster.until("all have all", () -> readHere(away, "k1023").equals("v"));
    cluster.isolate(away);
    write(cluster.node(0), put("z", "behind"));
    cluster.pass(1_000);
    cluster.rejoin(away);
    cluster.until("it has the last key", () -> readHere(away, "z").equals("behind"));
  }

  /** Otherwise a write goes to the data of a keyspace that is being deleted. */
  @Test
  void ruleA2_aNodeThatMissedTheEndOfADropWritesToNoOldData() {
    long id = cluster.map().keyspace(CARTS).orElseThrow().id();
    cluster.propose(new KeyspaceCommand.Drop(id, 9, 0));
    SimNode late = cluster.node(2);
    cluster.until("it knows of the drop", () -> isClosed(late));
    cluster.isolate(late);
    cluster.until("the name is free", () -> cluster.map().keyspace(CARTS).isEmpty());
    cluster.network().mend(late, cluster.node(0));
    cluster.network().mend(cluster.node(0), late);
    assertEquals(0, write(late, put("k", "v")));
  }

  private static boolean isClosed(SimNode node) {
    return node.map().orElseThrow().shards().stream().anyMatch(it -> it.settings().closed());
  }

  private ShardDescriptor shard() {
    return cluster.map().shardsOf(CARTS).getFirst();
  }

  /** Otherwise a replica that was away brings a deleted value back. */
  @Test
  void ruleL9_aReplicaThatWasAwayBringsNoDeletedValueBack() {
    write(cluster.node(0), put("k", "v"));
    SimNode away = cluster.node(2);
    cluster.until("all have it", () -> readHere(away, "k").equals("v"));
    cluster.isolate(away);
    write(cluster.node(0), delete("k"));
    awaitRegularSweep();
    cluster.pass(30_000); // much longer than deletions are kept
    assertEquals("-", read(cluster.node(0), "k"));
    cluster.rejoin(away);
    cluster.until("it has the deletion", () -> readHere(away, "k").equals("-"));
    cluster.nodes().forEach(node -> assertEquals("-", read(node, "k")));
  }

  /** Otherwise it answers for the next replica on its node, with the values from before it left. */
  @Test
  void ruleL6_aRemovedReplicaThatIsNotDeletedYetEntersNoEpoch() {
    SimNode another = joinAnother();
    SimNode slow = cluster.node(2);
    write(cluster.node(0), put("k", "v"));
    cluster.until("all have it", () -> readHere(slow, "k").equals("v"));
    slow.disk().faults().slowBackground(1_000 * HOUR_MILLIS * MILLI);
    cluster.beginMove(shard().id(), slow, another);
    cluster.until("the replica is removed", () -> shard().placeOn(slow.id()).isEmpty());
    awaitForgotten(write(cluster.node(0), delete("k")));

    cluster.beginMove(shard().id(), another, slow);
    cluster.until("the node has a new replica", () -> shard().placeOn(slow.id()).isPresent());
    awaitRegularSweep();

    assertEquals("-", read(cluster.node(0), "k"));
  }

  @Test
  void aDeletionFromTheFutureIsForgottenInTime() {
    restartWithDateAhead(cluster.node(0), 1_000 * HOUR_MILLIS);

    awaitForgotten(writeToOne(cluster.node(0), delete("first")));
  }

  private void awaitRegularSweep() {
    cluster.pass(Scenario.DIRECTED_SWEEP_INTERVAL.toMillis());
  }

  private void awaitForgotten(long deletion) {
    assertTrue(deletion > 0);
    awaitRegularSweep();
    cluster.until("the deletion is forgotten", () -> shard().deletions().forgotten() >= deletion);
    cluster.pass(1_000);
  }

  /** Otherwise it brings a value back whose deletion is forgotten. */
  @Test
  void ruleL10_aWriteThatWasStuckForLongIsRefused() {
    SimNode writer = joinAnother();
    cluster.until("it takes writes", () -> write(writer, put("first", "")) > 0);
    assertTrue(shard().placeOn(writer.id()).isEmpty());
    List<Outcome.OfWrite> end = writeWithoutAnswers(writer, put("k", "stuck"));
    assertEquals("stuck", read(cluster.node(0), "k"));
    awaitForgotten(write(cluster.node(0), delete("k")));

    cluster.rejoin(writer);
    cluster.until("the write ends", () -> !end.isEmpty());

    assertEquals("-", read(cluster.node(0), "k"));
    assertEquals(List.of(new Outcome.Unknown()), end);
  }

  /** Otherwise an empty replica and one that missed a write are a majority without it. */
  @Test
  void ruleL11_aNodeWithAnEmptyDiskIsNoPartOfAMajority() {
    SimNode behind = cluster.node(2);
    cluster.isolate(behind);
    assertTrue(write(cluster.node(0), put("k", "v")) > 0);
    cluster.node(1).wipe();
    cluster.isolate(cluster.node(0));
    cluster.rejoin(behind);
    cluster.join(cluster.node(1));

    assertInstanceOf(Outcome.NoQuorum.class, read(behind, "k", Consistency.LINEARIZABLE));

    cluster.rejoin(cluster.node(0));
    cluster.until(
        "it has a new replica", () -> shard().votingNodes().contains(cluster.node(1).id()));
    assertEquals("v", read(cluster.node(1), "k"));
  }

  @Test
  void aSweepBringsBackARowThatAnEngineHasLost() {
    write(cluster.node(0), put("k", "v"));
    cluster.pass(100);
    SimNode damaged = cluster.node(2);
    Engine engine =
        damaged
            .local()
            .orElseThrow()
            .leaderlessReplica(shard().id())
            .orElseThrow()
            .machine()
            .engine();
    var loss = new Batch(engine.appliedIndex());
    loss.delete(EngineKeys.data(SimClient.bytes("k")));
    engine.apply(loss);
    assertEquals("-", readHere(damaged, "k"));

    awaitRegularSweep();
    cluster.until("it is back", () -> readHere(damaged, "k").equals("v"));
  }

  /** Otherwise a majority that has just started answers without what it has confirmed. */
  @Test
  void ruleL12_aReplicaAnswersWhenItHasItsLogAgain() {
    for (int i = 0; i < 200; i++) {
      write(cluster.node(i % 3), put("k", "v" + i));
    }
    cluster.pass(2_000); // for a snapshot
    write(cluster.node(0), put("k", "last"));
    cluster.nodes().forEach(cluster::losePower);
    cluster.nodes().forEach(cluster::boot);
    cluster.nodes().forEach(node -> node.disk().faults().slowLog(SECOND));
    assertEquals("last", read(cluster.node(0), "k"));
  }

  @Test
  void aReplicaReceivesMissedWritesOnceItsDiskHasRoomAgain() {
    SimNode full = cluster.node(2);
    full.disk()
        .faults()
        .limitCapacity(full.disk().usedBytes() + DirectedCluster.WAL.segmentBytes());
    cluster.until("it is full", () -> !full.hasRoom());
    assertTrue(write(cluster.node(0), put("k", "v")) > 0);
    cluster.pass(100);
    assertEquals("-", readHere(full, "k"));

    full.disk().faults().limitCapacity(Long.MAX_VALUE);

    cluster.until("it has the write", () -> readHere(full, "k").equals("v"));
  }

  @Test
  void aScanThroughANodeThatLacksManyKeysReturnsTheFirstOnes() {
    SimNode behind = cluster.node(2);
    cluster.isolate(behind);
    for (int i = 0; i < 300; i++) {
      write(cluster.node(0), put("k" + i, "v"));
    }
    behind.disk().faults().slowLog(200 * MILLI);
    cluster.isolate(cluster.node(0));
    cluster.rejoin(behind);
    var request =
        new ScanRequest(KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 3, 1 << 20);

    ScanResult result = cluster.ask(behind, (store, until) -> store.scan(CARTS, request, until));

    assertEquals(3, assertInstanceOf(ScanResult.Page.class, result).rows().size());
  }

  @Test
  void aNodeThatHasNotHeardOfANewKeyspaceWritesToIt() {
    SimNode late = joinAnother();
    cluster.until(
        "it follows meta",
        () -> write(late, put("k", "v")) > 0 && late.replica(ShardDescriptor.META).isPresent());
    cluster.pass(5_000);
    cluster.isolate(late);
    cluster.createKeyspace("new", 1, KeyspaceMode.LEADERLESS, node -> node != late.id());
    cluster.until("it serves", () -> cluster.isServing("new"));
    cluster.rejoin(late);

    Outcome.OfWrite outcome =
        cluster.ask(late, (store, until) -> store.write("new", put("k", "v"), until));

    assertInstanceOf(Outcome.Replaced.class, outcome);
  }
}
