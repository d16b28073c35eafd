package dev.kvorum.kvnode.shard.replica;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.LineageModel;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.SplitAndMergeTest;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.TestGroup.Member;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shard commands on their way through replicas, logs and snapshots. */
class ShardStepsTest {

  private static final HashRange LOWER = HashRange.even(2).getFirst();
  private static final HashRange UPPER = HashRange.even(2).getLast();
  private static final String LOW = SplitAndMergeTest.keyIn(LOWER, 0);
  private static final String HIGH = SplitAndMergeTest.keyIn(UPPER, 0);
  private static final WriteResult MOVED = new WriteResult.KeyNotInShard();

  @TempDir private Path folder;
  @AutoClose private TestGroup group;
  private final LineageModel lineageModel = new LineageModel();

  @Test
  void aSplitIsDecidedInTheOrderOfTheLogOnEveryReplica() {
    begin(3, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    Member leader = group.leader();
    List<WriteResult> ends = new ArrayList<>();
    offer(leader, PendingWrite.of(put(HIGH, "before"), deadline(), ends::add));
    offer(leader, PendingWrite.of(split(2), deadline(), ends::add));
    offer(leader, PendingWrite.of(put(HIGH, "after"), deadline(), ends::add));
    offer(leader, PendingWrite.of(put(LOW, "after"), deadline(), ends::add));
    group.until(() -> ends.size() == 4);
    assertEquals(new WriteResult.Ended(new Outcome.Created(1)), ends.getFirst());
    assertTrue(ends.get(1) instanceof WriteResult.Ended);
    assertEquals(List.of(MOVED, new WriteResult.Ended(new Outcome.Created(2))), ends.subList(2, 4));
    group.passMillis(200);
    for (Member member : group.members) {
      assertEquals(Optional.of("after@2"), SplitAndMergeTest.read(member.replica.machine(), LOW));
      assertEquals(LOWER, member.replica.machine().shardState().orElseThrow().range());
    }
  }

  @Test
  void aBlockedStepHoldsBackLaterEntriesAndIsRetriedOnTicks() {
    lineageModel.begin(ShardState.begin(2, UPPER, 1));
    begin(1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    Member alone = group.leader();
    group.write(alone, put(LOW, "v"));
    List<WriteResult> ends = new ArrayList<>();
    var split = new ShardCommand.Split(2, SplitAndMergeTest.child(9, UPPER));
    offer(alone, PendingWrite.of(split, deadline(), ends::add));
    offer(alone, PendingWrite.of(new ShardCommand.Absorb(3, 2, UPPER, 2), deadline(), ends::add));
    offer(alone, PendingWrite.of(put(LOW, "w"), deadline(), ends::add));
    group.passMillis(100);
    assertEquals(1, ends.size(), "the donor isn't frozen");
    assertTrue(alone.replica.wantsTicks());
    ScriptedLog donor = new ScriptedLog(lineageModel.of(2));
    donor.apply(put(HIGH, "the donor's"));
    donor.apply(new ShardCommand.Freeze(2, 7));
    group.settle();
    assertEquals(1, ends.size(), "nobody looks between ticks");
    group.until(() -> ends.size() == 3);
    assertEquals(new WriteResult.Ended(new Outcome.Replaced(3)), ends.getLast());
    assertEquals(
        Optional.of("the donor's@1"), SplitAndMergeTest.read(alone.replica.machine(), HIGH));
  }

  /** Otherwise it serves old values of keys that were changed in another shard since. */
  @Test
  void aReplicaThatLagsBehindASplitGetsTheStateAndNoKeysOfTheChildByASnapshot() {
    begin(3, EngineUnderTest.ROCKSDB, TestGroup.SMALL);
    Member leader = group.leader();
    group.write(leader, put(HIGH, "the child's"));
    Member behind =
        group.members.stream().filter(member -> member != leader).findFirst().orElseThrow();
    group.passMillis(200);
    assertEquals(
        Optional.of("the child's@1"), SplitAndMergeTest.read(behind.replica.machine(), HIGH));
    group.delivers = message -> message.route().to() != behind.replica.id();
    propose(leader, split(2));
    for (int i = 0; i < 100; i++) {
      group.write(leader, put(LOW, "v".repeat(100)));
    }
    group.delivers = _ -> true;
    long last = leader.replica.status().commit();
    group.until(() -> behind.engine.appliedIndex() >= last);
    group.passMillis(200);
    assertTrue(behind.replica.status().base() > 2, "it came by a snapshot");
    assertEquals(leader.replica.machine().shardState(), behind.replica.machine().shardState());
    assertEquals(Optional.empty(), behind.engine.get(EngineKeys.data(ScriptedLog.bytes(HIGH))));
    assertTrue(
        leader.engine.get(EngineKeys.data(ScriptedLog.bytes(HIGH))).isPresent(), "nobody cleaned");
  }

  @Test
  void theShardStateSurvivesARestart() {
    for (EngineUnderTest kind : List.of(EngineUnderTest.MEMORY, EngineUnderTest.ROCKSDB)) {
      begin(1, kind, ReplicaContext.Limits.DEFAULT);
      Member alone = group.leader();
      group.write(alone, put(HIGH, "v"));
      propose(alone, split(2));
      ShardState before = alone.replica.machine().shardState().orElseThrow();
      alone.kill();
      alone.open();
      Member again = group.leader();
      assertEquals(MOVED, group.write(again, put(HIGH, "w")));
      assertEquals(before, again.replica.machine().shardState().orElseThrow(), kind.name());
      group.close();
    }
  }

  private void begin(int replicas, EngineUnderTest kind, ReplicaContext.Limits limits) {
    group = new TestGroup(folder, replicas, kind, limits, lineageModel);
  }

  private void propose(Member at, ShardCommand command) {
    List<WriteResult> ends = new ArrayList<>();
    offer(at, PendingWrite.of(command, deadline(), ends::add));
    group.until(() -> !ends.isEmpty());
    assertTrue(ends.getFirst() instanceof WriteResult.Ended, ends.toString());
  }

  private static void offer(Member at, PendingWrite write) {
    assertTrue(at.replica.offer(write));
  }

  private long deadline() {
    return group.clock.nanos() + 60_000 * FakeClock.MILLI;
  }

  private static ShardCommand split(long epoch) {
    return new ShardCommand.Split(epoch, SplitAndMergeTest.child(9, UPPER));
  }
}
