package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.meta.ClusterState.DEFAULT_KEYSPACE;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.named;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.Stage;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.RequestTrace;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The stages of a request name the node that is paused. */
class PausedNodeTraceTest {

  private static final long PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

  private final DirectedCluster cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY);
  private final SimNode leader;
  private final SimNode asked;
  private final SimNode third;

  PausedNodeTraceTest() {
    cluster.raiseLevel();
    cluster.pass(1_000);
    leader = cluster.leader();
    asked = cluster.others(leader).getFirst();
    third = cluster.others(leader).getLast();
    cluster.write(put("first", ""));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aPausedFollowerIsASilentPeerOfAForwardedWrite() {
    third.pause(PAUSE_NANOS);
    cluster.write(put("k", "wakes the group"));
    cluster.pass(3_000);

    List<String> stages = texts(write(DEFAULT_KEYSPACE, put("k", "v")));

    assertEquals(
        List.of(
            "route shard=1 node=%d served-by=%d attempts=1"
                .formatted(asked.ordinal(), leader.ordinal()),
            "forward node=" + leader.ordinal(),
            "queue",
            "log",
            "quorum",
            "peer node=" + asked.ordinal(),
            "peer node=" + third.ordinal() + " result=silent",
            "apply"),
        stages);
  }

  @Test
  void aPausedLeaderIsAForwardWithoutAnswer() {
    third.pause(PAUSE_NANOS);
    leader.pause(PAUSE_NANOS);

    List<Stage> stages = write(DEFAULT_KEYSPACE, put("k", "v"));

    assertEquals(
        List.of(
            "route shard=1 node=" + asked.ordinal() + " attempts=1 result=no-answer",
            "forward node=" + leader.ordinal() + " result=no-answer"),
        texts(stages));
  }

  @Test
  void aPausedLeaderIsAnEarlierAttemptOfAWriteThatMayBeRepeated() {
    leader.pause(PAUSE_NANOS);

    List<Stage> stages = write(DEFAULT_KEYSPACE, named("once", put("k", "v")));

    assertEquals(
        "attempt node=" + leader.ordinal() + " result=no-answer count=1",
        slowest(stages.subList(1, stages.size())));
    assertEquals(Stage.Kind.APPLY, stages.getLast().kind());
  }

  @Test
  void aPausedLeaderIsTheOneThatAReadIndexWaitedFor() {
    leader.pause(PAUSE_NANOS);

    List<Stage> stages =
        traced(
            (store, until) ->
                store.read(DEFAULT_KEYSPACE, bytes("k"), Consistency.LINEARIZABLE, until));

    assertEquals("read-index proof=round leader=" + leader.ordinal(), slowest(stages));
  }

  @Test
  void aPausedLeaderlessReplicaIsMissingInItsRounds() {
    cluster.createKeyspace("carts", 1, KeyspaceMode.LEADERLESS, _ -> true);
    cluster.until("it serves", () -> cluster.isServing("carts"));
    cluster.pass(5_000);
    third.pause(PAUSE_NANOS);

    List<String> stages = texts(write("carts", put("k", "v")));

    assertEquals(3, stages.size(), stages::toString);
    assertTrue(stages.get(1).startsWith("round request=version answered="), stages::toString);
    assertTrue(
        stages.get(2).matches("round request=store answered=.,. missing=" + third.ordinal()),
        stages::toString);
  }

  private List<Stage> write(String keyspace, Command command) {
    return traced((store, until) -> store.write(keyspace, command, until));
  }

  private List<Stage> traced(BiFunction<KeyValueStore, Long, Outcome> request) {
    return cluster.ask(
        asked,
        (store, until) -> {
          var trace = new RequestTrace(asked.clock());
          trace.call(() -> request.apply(store, until));
          return trace.stages();
        });
  }

  private static String slowest(List<Stage> stages) {
    return text(stages.stream().max(Comparator.comparingLong(Stage::nanos)).orElseThrow());
  }

  private static List<String> texts(List<Stage> stages) {
    return stages.stream().map(PausedNodeTraceTest::text).toList();
  }

  private static String text(Stage stage) {
    return (stage.kind().label() + " " + stage.detail()).strip();
  }
}
