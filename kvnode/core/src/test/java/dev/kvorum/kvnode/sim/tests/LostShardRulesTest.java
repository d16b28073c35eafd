package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.DiskFile;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.LossCommand;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.PartitionLocks;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.read.LockPage;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A keyspace with one replica, whose upper shard is on node 2. */
class LostShardRulesTest {
  private static final String NAME = "single";
  private static final long TIMEOUT_NANOS = 30_000 * MILLI;
  private final DirectedCluster cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY);
  private final SimNode home = cluster.node(2);

  @BeforeEach
  void create() {
    cluster.raiseLevel();
    cluster.createKeyspace(
        NAME,
        EngineKind.MEMORY,
        List.of(List.of(cluster.node(0).id()), List.of(home.id())),
        KeyspaceMode.RAFT);
    cluster.pass(6_000);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void ruleD4_aNodeThatWasFencedDuringAPauseTakesNoWrite() {
    cluster.isolate(home);
    home.pause(15_000 * MILLI);
    fence();
    List<Outcome.OfWrite> answer = send(home, put(1));
    cluster.until("it runs again", () -> !home.paused());
    cluster.pass(500);
    cluster.rejoin(home);
    cluster.until("it knows that it was removed", home::wasRemoved);
    assertEquals(List.of(), answer, "the write has waited until the node ended");
  }

  /**
   * A power cut may undo the last change of the second copy of {@code node.json}. If that copy had
   * a higher running time for the given-up node than the first, the sound disk would look old.
   */
  @Test
  void rule3_aSoundDiskDoesNotLookOldAfterAPeerWasGivenUp() throws IOException {
    SimNode sound = cluster.node(0);
    byte[] earlierCopy = sound.disk().bytes("node.copy.json");
    cluster.kill(home);
    fence();
    cluster.pass(70_000);
    cluster.kill(sound);
    try (DiskFile copy = sound.disk().create("node.copy.json")) {
      copy.write(new ByteBuffer[] {ByteBuffer.wrap(earlierCopy)}, 0);
    }

    cluster.boot(sound);

    assertFalse(sound.disk().exists("wal/damaged"));
  }

  /** Two of three replicas are a majority, and the three other nodes are that of meta. */
  @Test
  void ruleD4_twoNodesThatWereFencedDuringAPauseTakeNoWrite() {
    var shape = new Scenario.Shape(5, 1, 3, EngineKind.MEMORY);
    try (var five = DirectedCluster.of(shape, DirectedCluster.ROOMY, DirectedCluster.WAL)) {
      five.raiseLevel();
      five.pass(6_000);
      long shard = five.shard();
      SimNode leader = five.leader();
      SimNode follower =
          five.others(leader).stream()
              .filter(n -> five.isPlaced(shard, n))
              .findFirst()
              .orElseThrow();
      for (SimNode paused : List.of(leader, follower)) {
        five.isolate(paused);
        paused.pause(20_000 * MILLI);
      }
      five.mend(leader, follower); // the link was cut from both ends
      five.mend(leader, follower);
      five.until(
          "both are dead",
          () -> five.map().isDead(leader.id()) && five.map().isDead(follower.id()));
      five.propose(lossOf(five).fence(0));
      List<Outcome.OfWrite> answer =
          five.begin(
              leader,
              (store, _) ->
                  store.write(
                      ClusterState.DEFAULT_KEYSPACE,
                      put(0),
                      leader.clock().nanos() + TIMEOUT_NANOS));
      five.until("they run again", () -> !leader.paused());
      five.pass(500);
      List.of(leader, follower).forEach(five::rejoin);
      five.until("the leader knows that it was removed", leader::wasRemoved);
      assertEquals(List.of(), answer, "the write has waited until the node ended");
    }
  }

  @ParameterizedTest
  @EnumSource
  void ruleD4_aNodeThatWasFencedDuringAPauseTakesNoForwardedWrite(KeyspaceMode mode) {
    var shape = new Scenario.Shape(5, 1, 3, EngineKind.MEMORY);
    try (var five = DirectedCluster.of(shape, DirectedCluster.ROOMY, DirectedCluster.WAL)) {
      five.raiseLevel();
      SimNode owner = five.node(4);
      SimNode gateway = five.node(3);
      five.createKeyspace(NAME, EngineKind.MEMORY, List.of(List.of(owner.id())), mode);
      five.pass(6_000);
      List<SimNode> rest = five.nodes().subList(0, 3);
      for (SimNode paused : List.of(owner, gateway)) {
        rest.forEach(other -> five.cut(paused, other));
        paused.pause(20_000 * MILLI);
      }
      five.until(
          "both are dead", () -> five.map().isDead(owner.id()) && five.map().isDead(gateway.id()));
      five.propose(lossOf(five).fence(0));
      five.until("they run again", () -> !owner.paused());
      List<Outcome.OfWrite> answer =
          five.begin(gateway, (store, deadline) -> store.write(NAME, put(0), deadline));
      five.pass(500);
      List.of(owner, gateway).forEach(node -> rest.forEach(other -> five.mend(node, other)));
      five.until("the write ends", () -> !answer.isEmpty());
      Outcome.OfWrite outcome = answer.getFirst();
      assertTrue(
          outcome instanceof Outcome.Refusal || outcome instanceof Outcome.Unknown,
          outcome::toString);
    }
  }

  @Test
  void anOnlyReplicaServesWithoutMetaAfterSomeSeconds() {
    cluster.nodes().forEach(cluster::kill);
    cluster.boot(home);
    List<Outcome.OfWrite> answer = send(home, put(1));
    cluster.pass(7_000);
    assertInstanceOf(Outcome.Created.class, answer.getFirst());
  }

  @Test
  void ruleD6_theSuccessorCommitsNoAttemptFromBeforeTheFence() {
    cluster.kill(home);
    List<Outcome.OfWrite> answer =
        send(cluster.node(0), new Transaction(List.of(put(0), put(1)), Optional.empty()));
    ShardLoss loss = fence();
    cluster.propose(new LossCommand.Replace(loss.keyspace().id(), loss.ids(), List.of(), 0));
    cluster.until(
        "it has ended", () -> !answer.isEmpty() && cluster.map().fencedShardsOf(NAME).isEmpty());
    List<Outcome.OfWrite> later = send(cluster.node(0), put(0));
    cluster.until("the key is free", () -> !later.isEmpty());
    assertInstanceOf(Outcome.Created.class, later.getFirst());
  }

  /** Nobody knows whether the lost home has committed the write that the other shard prepared. */
  @Test
  void ruleD6_aPreparedWriteWhoseHomeIsFencedCanBeSaved() {
    cluster.kill(home);
    send(cluster.node(0), new Transaction(List.of(put(0), put(1)), Optional.empty()));
    Keyspace keyspace = fence().keyspace();
    cluster.pass(1_000);
    List<LockPage> pages = new ArrayList<>();
    cluster
        .node(0)
        .serveAdmin(
            core -> pages.add(core.backups().undecided(cluster.map(), keyspace, LockPage.FIRST)));
    cluster.until("it has read the locks", () -> !pages.isEmpty());
    assertEquals(
        List.of(put(0).hash()),
        pages.getFirst().locks().stream().map(PartitionLocks::hash).toList());
  }

  private ShardLoss fence() {
    cluster.until("the node is dead", () -> cluster.map().isDead(home.id()));
    ShardLoss loss = lossOf(cluster);
    cluster.propose(loss.fence(0));
    cluster.until("it is fenced", () -> cluster.map().isFencedNode(home.id()));
    return loss;
  }

  private static ShardLoss lossOf(DirectedCluster cluster) {
    return new ShardLoss.Evidence(cluster.map(), _ -> true, _ -> NodeHealth.SOUND, _ -> false)
        .all()
        .getFirst();
  }

  private List<Outcome.OfWrite> send(SimNode at, Command command) {
    return cluster.begin(
        at, (store, _) -> store.write(NAME, command, at.clock().nanos() + TIMEOUT_NANOS));
  }

  private static Command.Write put(int shard) {
    return IntStream.range(0, 50)
        .<Command.Write>mapToObj(i -> Commands.put("txn" + i, "x"))
        .filter(put -> HashRange.even(2).get(shard).contains(put.hash()))
        .findFirst()
        .orElseThrow();
  }
}
