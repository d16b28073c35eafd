package dev.kvorum.kvnode.shard.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A leader holds its writes for a cut. */
class WriteHoldTest {

  private static final long CUT = 9;

  @TempDir private Path folder;
  private final List<HoldResult> results = new ArrayList<>();
  private TestGroup group;
  private TestGroup.Member leader;

  @BeforeEach
  void elect() {
    group = new TestGroup(folder, 3, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    leader = group.leader();
    group.write(leader, ScriptedLog.put("first", "v"));
  }

  @AfterEach
  void close() {
    results.stream()
        .filter(HoldResult.Held.class::isInstance)
        .forEach(held -> ((HoldResult.Held) held).view().close());
    group.close();
  }

  @Test
  void theViewHasAllThatWasProposedAndLaterWritesWait() {
    group.offer(leader, ScriptedLog.put("proposed", "v"));
    leader.replica.holdWrites(CUT, WriteHold.Purpose.BACKUP, results::add);
    List<WriteResult> later = group.offer(leader, ScriptedLog.put("later", "v"));
    group.passMillis(100);
    assertEquals(2, held().view().counters().version());
    assertEquals(List.of(), later);
    assertTrue(confirm().orElseThrow() >= 90 * FakeClock.MILLI, "the duration of the hold");
    group.until(() -> !later.isEmpty());
    assertEquals(List.of(new WriteResult.Ended(new Outcome.Created(3))), later);
  }

  @Test
  void oneSlowHoldDelaysTheNextSnapshotLittleAndManyTakeThreePercent() {
    List<Integer> begun = new ArrayList<>();
    for (int second = 0; second < 60; second++) {
      if (!leader.replica.refusesSnapshots()) {
        leader.replica.holdWrites(CUT, WriteHold.Purpose.SNAPSHOT, results::add);
        begun.add(second);
      }
      group.passMillis(1_000);
    }

    assertEquals(List.of(0, 3, 6, 18, 35, 51), begun);
  }

  /** Otherwise the hold ends without a view, and its rest refuses snapshots for seconds. */
  @ParameterizedTest
  @EnumSource(names = {"SNAPSHOT", "STANDBY"})
  void aLeaderThatLagsHoldsForNoSnapshotOrStandbyUntilItHasCaughtUp(WriteHold.Purpose purpose) {
    group.delivers = _ -> false;
    List<WriteResult> slow = group.offer(leader, ScriptedLog.put("slow", "v"));
    group.passMillis(400);
    assertFalse(leader.replica.refusesSnapshots());
    group.passMillis(150);

    leader.replica.holdWrites(CUT, purpose, results::add);
    group.settle();
    assertEquals(List.of(new HoldResult.Busy()), results);

    group.delivers = _ -> true;
    group.until(() -> !slow.isEmpty());
    group.passMillis(10);
    assertTrue(leader.replica.leads());
    assertFalse(leader.replica.refusesSnapshots());
  }

  @Test
  void stepsOfTheShardWaitToo() {
    hold();
    leader.replica.offer(
        PendingWrite.of(new ShardCommand.Freeze(2, 7), Long.MAX_VALUE / 2, _ -> {}));
    group.passMillis(100);
    assertTrue(leader.replica.machine().shardState().orElseThrow().isServing());
    leader.replica.releaseHold(CUT);
    group.passMillis(50);
    assertFalse(leader.replica.machine().shardState().orElseThrow().isServing());
  }

  @Test
  void aHoldEndsByItselfAndCannotBeConfirmedThen() {
    hold();
    List<WriteResult> waiting = group.offer(leader, ScriptedLog.put("k", "v"));
    group.passMillis(450);
    assertEquals(List.of(), waiting);
    group.passMillis(100);
    assertEquals(1, waiting.size());
    assertEquals(OptionalLong.empty(), confirm());
  }

  /** It hears nothing of its successor, so it still takes itself for the leader. */
  @Test
  void aLeaderThatWasDeposedDoesNotConfirm() {
    long id = leader.replica.id();
    group.until(() -> leader.replica.status().quiet());
    group.delivers = message -> message.route().from() != id && message.route().to() != id;
    List<TestGroup.Member> others =
        group.members.stream().filter(member -> member != leader).toList();
    others.forEach(member -> member.replica.disconnected(leader.node));
    group.until(() -> others.stream().anyMatch(member -> member.replica.leads()));
    assertTrue(leader.replica.leads());
    hold();
    assertEquals(OptionalLong.empty(), confirm());
  }

  @Test
  void aFollowerAndALeaderThatHoldsForAnotherCutRefuse() {
    hold();
    leader.replica.holdWrites(CUT + 8, WriteHold.Purpose.BACKUP, results::add);
    group.members.stream()
        .filter(member -> member != leader)
        .findFirst()
        .orElseThrow()
        .replica
        .holdWrites(CUT, WriteHold.Purpose.BACKUP, results::add);
    group.settle();
    assertEquals(1, results.stream().filter(HoldResult.Refused.class::isInstance).count());
    assertTrue(results.contains(new HoldResult.Busy()));
    assertTrue(confirm().isPresent(), "the first hold goes on");
  }

  private void hold() {
    leader.replica.holdWrites(CUT, WriteHold.Purpose.BACKUP, results::add);
    group.until(() -> !results.isEmpty());
  }

  private HoldResult.Held held() {
    return assertInstanceOf(HoldResult.Held.class, results.getFirst());
  }

  private OptionalLong confirm() {
    List<OptionalLong> answers = new ArrayList<>();
    leader.replica.confirmHold(CUT, held().term(), answers::add);
    group.until(() -> !answers.isEmpty());
    return answers.getFirst();
  }
}
