package dev.kvorum.kvnode.shard.replica;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A delay shows in its own stage of a write, and in no other. */
class WriteStagesTest {

  @AutoClose private TestGroup group;
  private TestGroup.Member leader;
  private List<TestGroup.Member> followers;

  @BeforeEach
  void elect(@TempDir Path folder) {
    group = new TestGroup(folder, 3, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    leader = group.leader();
    followers = group.members.stream().filter(member -> member != leader).toList();
    group.write(leader, put("first", ""));
  }

  @Test
  void aBusyReplicaThreadShowsInTheQueue() {
    List<Stage> stages = offer(5_000);
    group.clock.passMillis(30);
    group.settle();

    assertEquals("queue 30, log 0, quorum 0, peer 0, peer 0, apply 0", millis(stages));
  }

  @Test
  void theDiskOfTheLeaderShowsInTheLog() {
    leader.holdsLog = true;
    List<Stage> stages = offer(5_000);
    waitMillis(30);
    leader.holdsLog = false;
    group.settle();

    assertEquals("queue 0, log 30, quorum 0, peer 0, peer 0, apply 0", millis(stages));
  }

  @Test
  void slowFollowersShowInTheQuorumAndEachInItsPeer() {
    followers.forEach(follower -> follower.holdsLog = true);
    List<Stage> stages = offer(5_000);
    waitMillis(30);
    followers.getLast().holdsLog = false;
    group.settle();

    assertEquals("queue 0, log 0, quorum 30, peer 30, peer 30, apply 0", millis(stages));
    assertEquals(
        List.of(node(followers.getFirst()) + " result=pending", node(followers.getLast())),
        details(stages, Stage.Kind.PEER));
  }

  @Test
  void theEngineShowsInTheApply() {
    leader.engine.afterApply = () -> group.clock.passMillis(30);
    List<Stage> stages = offer(5_000);
    group.settle();

    assertEquals("queue 0, log 0, quorum 0, peer 0, peer 0, apply 30", millis(stages));
  }

  @Test
  void aWriteThatTimesOutSaysWhatItWaitedFor() {
    followers.forEach(follower -> follower.holdsLog = true);
    List<Stage> stages = offer(100);
    group.until(() -> !stages.isEmpty());

    assertEquals(List.of(""), details(stages, Stage.Kind.LOG));
    assertEquals(List.of("result=pending"), details(stages, Stage.Kind.QUORUM));
    assertEquals(List.of(), details(stages, Stage.Kind.APPLY));
  }

  @Test
  void aPeerIsNotCalledSilentBecauseItsGroupWasQuiescent() {
    group.until(() -> leader.replica.status().quiet());
    group.passMillis(3_000);
    group.delivers = message -> message.route().to() != followers.getFirst().replica.id();
    List<Stage> stages = offer(5_000);
    group.settle();

    assertEquals(
        node(followers.getFirst()) + " result=pending",
        details(stages, Stage.Kind.PEER).getFirst());
  }

  @Test
  void writesBeyondTheLimitHaveFewerStagesUntilThereIsRoomAgain() {
    for (int i = 0; i < TracedWrites.WRITES_MAX; i++) {
      offer(5_000);
    }
    List<Stage> beyond = offer(5_000);
    group.settle();
    List<Stage> later = offer(5_000);
    group.settle();

    assertEquals("queue 0, quorum 0", millis(beyond));
    assertEquals(List.of("includes=log,apply"), details(beyond, Stage.Kind.QUORUM));
    assertEquals(6, later.size());
  }

  private void waitMillis(long millis) {
    group.settle();
    group.passMillis(millis);
  }

  /** The list gets the stages when the write ends. */
  private List<Stage> offer(long timeoutMillis) {
    List<Stage> stages = new ArrayList<>();
    long deadline = group.clock.nanos() + timeoutMillis * FakeClock.MILLI;
    leader.replica.offer(
        PendingWrite.of(put("k", "v"), deadline, _ -> {}).traced(group.clock, stages::addAll));
    return stages;
  }

  private String node(TestGroup.Member member) {
    return "node=" + group.map.ordinalOf(member.node);
  }

  private static String millis(List<Stage> stages) {
    return String.join(
        ", ",
        stages.stream().map(s -> s.kind().label() + " " + s.nanos() / FakeClock.MILLI).toList());
  }

  private static List<String> details(List<Stage> stages, Stage.Kind kind) {
    return stages.stream().filter(stage -> stage.kind() == kind).map(Stage::detail).toList();
  }
}
