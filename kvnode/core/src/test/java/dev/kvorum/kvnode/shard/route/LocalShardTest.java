package dev.kvorum.kvnode.shard.route;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardChanges;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.LockPatience;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import dev.kvorum.kvnode.shard.replica.TestGroup.Member;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalShardTest {

  private static final Duration ENOUGH = Duration.ofMinutes(5);
  private static final Consistency LEASE = new Consistency.Lease();
  private static final Consistency STALE = new Consistency.Stale(Optional.empty());
  private static final Outcome.OfRead CURRENT =
      new Outcome.Found(bytes("v"), 1, OptionalLong.empty());

  @TempDir private Path folder;
  @AutoClose private TestGroup group;

  @Test
  void aLeaseReadNeedsNoRound() {
    LocalShard shard = leaderOfThreeWithAKey().shard();
    group.delivers = _ -> false;
    assertSame(CURRENT, blocking(() -> shard.read(bytes("k"), LEASE, deadline())));
  }

  @Test
  void eachGroupOfReadsNeedsARoundOfItsOwn() {
    LocalShard shard = leaderOfThreeWithAKey().shard();
    var reads = new ReadGroup(List.of(bytes("k"), bytes("other"), bytes("k")), 100);
    assertEquals(
        List.of(Outcome.Found.class, Outcome.Missing.class, Outcome.Found.class),
        blocking(() -> shard.readGroup(reads, deadline())).stream().map(Object::getClass).toList());
    group.delivers = _ -> false;
    assertEquals(
        List.of(new Outcome.NoLeader()), blocking(() -> shard.readGroup(reads, deadline())));
  }

  /** The replica doesn't run meanwhile. */
  @Test
  void aGroupOfOneAnswersWhileItsReplicaDoesNotRun() {
    LocalShard shard = aloneWithAKey().shard();
    for (Consistency each : List.of(Consistency.LINEARIZABLE, LEASE)) {
      assertSame(
          CURRENT,
          assertTimeoutPreemptively(
              ENOUGH, () -> shard.read(bytes("k"), each, group.clock.nanos())));
    }
    ShardRead stale = shard.read(bytes("k"), STALE, group.clock.nanos());
    assertEquals(0, staleness(stale).orElseThrow(), "it is never old");
  }

  @Test
  void aGroupOfOneThatHasJustStartedProvesItsReads() {
    Member member = aloneWithAKey();
    member.kill();
    member.open();
    assertFalse(member.replica.isOnlyMemberWithAllApplied(), "it has not replayed its log");
    assertSame(
        CURRENT,
        blocking(() -> member.shard().read(bytes("k"), Consistency.LINEARIZABLE, deadline())));
    assertTrue(member.replica.isOnlyMemberWithAllApplied());
  }

  /** Otherwise its answers lack what the new term's leader acknowledges. */
  @Test
  void aGroupOfOneServesNoReadsByItselfAfterALaterTerm() {
    Member member = aloneWithAKey();
    var stranger = new Message.Route(member.replica.shard(), 99, member.replica.id());
    member.replica.deliver(new Message.Heartbeat(stranger, 99, 0, 1));
    member.replica.doWork();
    assertFalse(member.replica.isOnlyMemberWithAllApplied());
  }

  /** A watch may have read a version in the engine before the state machine has published it. */
  @Test
  void aSingleReplicaGroupKeepsAWatchThatIsAheadOfThePublishedVersion() throws Exception {
    Member member = aloneWithAKey();
    var history = new ShardCommand.Configure(2, new ShardSettings(0, false, 0, 60_000));
    member.replica.offer(PendingWrite.of(history, deadline(), _ -> {}));
    group.passMillis(100);
    var request =
        new ChangesRequest(
            List.of(new WatchPosition(HashRange.ALL, 1, 2)),
            KeyRange.ALL,
            WatchedChanges.LATEST,
            10,
            1024);
    var answer = new FutureTask<>(() -> member.shard().changes(request, deadline()));
    member.engine.afterApply =
        () -> {
          member.engine.afterApply = () -> {};
          Thread watch = Thread.ofPlatform().daemon().start(answer);
          while (!answer.isDone() && watch.getState() != Thread.State.WAITING) {
            Thread.yield();
          }
        };
    group.write(member, put("k", "2"));
    group.passMillis(100);
    var answered = (ShardChanges.Answered) answer.get(ENOUGH.toSeconds(), TimeUnit.SECONDS);
    assertEquals(1, assertInstanceOf(ChangesResult.Page.class, answered.result()).changes().size());
  }

  /** Otherwise a watch that another replica has accepted ends here for want of a history. */
  @Test
  void aFollowerCatchesUpBeforeItSaysThatThereIsNoHistory() {
    Member leader = leaderOfThreeWithAKey();
    Member behind = group.members.stream().filter(each -> each != leader).findFirst().orElseThrow();
    group.delivers = message -> message.route().to() != behind.replica.id();
    var history = new ShardCommand.Configure(2, new ShardSettings(0, false, 0, 60_000));
    leader.replica.offer(PendingWrite.of(history, deadline(), _ -> {}));
    group.passMillis(20);
    group.write(leader, put("k", "2"));
    group.delivers = _ -> true;
    var request =
        new ChangesRequest(
            List.of(new WatchPosition(HashRange.ALL, 1, 1)),
            KeyRange.ALL,
            WatchedChanges.LATEST,
            10,
            1024);

    var answered =
        (ShardChanges.Answered) blocking(() -> behind.shard().changes(request, deadline()));

    assertEquals(1, assertInstanceOf(ChangesResult.Page.class, answered.result()).changes().size());
  }

  @Test
  void aClosedReplicaServesNoReads() {
    Member member = aloneWithAKey();
    member.replica.close();
    assertEquals(
        new ShardRead.Answered(new Outcome.NoLeader()),
        member.shard().read(bytes("k"), Consistency.LINEARIZABLE, deadline()));
  }

  /** safety rule 5. */
  @Test
  void aPauseBetweenReadAndLeaseCheckFallsBackToARound() {
    Member member = leaderOfThreeWithAKey();
    var gets = new AtomicInteger();
    member.engine.afterGet =
        () -> {
          if (gets.incrementAndGet() == 1) {
            group.clock.passMillis(10_000);
          }
        };
    assertSame(CURRENT, blocking(() -> member.shard().read(bytes("k"), LEASE, deadline())));
    assertEquals(2, gets.get(), "read again, after a proof");
  }

  @Test
  void followersConfirmTheirReadsWithTheLeader() {
    group = new TestGroup(folder, 3, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    Member leader = group.leader();
    group.write(leader, put("k", "v"));
    for (Member member : group.members) {
      assertSame(
          CURRENT,
          blocking(() -> member.shard().read(bytes("k"), Consistency.LINEARIZABLE, deadline())));
      assertSame(CURRENT, blocking(() -> member.shard().read(bytes("k"), LEASE, deadline())));
    }
  }

  /** safety rule 7. */
  @Test
  void aReplicaThatWasCutOffTellsItsAgeAndProvesABoundedRead() {
    group = new TestGroup(folder, 3, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    Member leader = group.leader();
    group.write(leader, put("k", "v"));
    group.passMillis(100); // until followers know the commit index from heartbeats
    Member follower =
        group.members.stream().filter(member -> member != leader).findFirst().orElseThrow();
    assertTrue(staleness(follower, STALE).isEmpty(), "never proven");
    group.passMillis(20); // the probe that this read has asked for
    assertTrue(staleness(follower, STALE).orElseThrow() <= millis(20));
    group.delivers = message -> message.route().from() != follower.replica.id();
    group.passMillis(1_000);
    assertTrue(staleness(follower, STALE).orElseThrow() >= millis(1_000));
    var bounded = new Consistency.Stale(Optional.of(Duration.ofMillis(500)));
    long soon = group.clock.nanos() + millis(50);
    assertEquals(
        new ShardRead.Answered(new Outcome.NoLeader()),
        blocking(() -> follower.shard().read(bytes("k"), bounded, soon)),
        "no proof to be had");
    group.delivers = _ -> true;
    assertTrue(staleness(follower, bounded).orElseThrow() <= millis(500));
  }

  @Test
  void aPauseAfterAStaleReadCountsInItsAge() {
    Member member = aloneWithAKey();
    var bounded = new Consistency.Stale(Optional.of(Duration.ofSeconds(1)));
    assertTrue(staleness(member, bounded).orElseThrow() <= millis(20));
    member.engine.afterGet = () -> group.clock.passMillis(30_000);
    assertTrue(staleness(member, STALE).orElseThrow() >= millis(30_000));
    member.engine.afterGet = () -> {};
    assertSame(
        CURRENT,
        blocking(() -> member.shard().read(bytes("k"), Consistency.LINEARIZABLE, deadline())));
    var gets = new AtomicInteger();
    member.engine.afterGet =
        () -> {
          if (gets.incrementAndGet() == 1) {
            group.clock.passMillis(30_000);
          }
        };
    assertTrue(staleness(member, bounded).orElseThrow() <= millis(1_000));
    assertEquals(2, gets.get(), "read again, after a proof");
  }

  @Test
  void aFullDiskRefusesPutsAndTakesDeletes() {
    Member member = aloneWithAKey();
    var full = new LocalShard(member.replica, group.clock, () -> false, ReadLimit.OF_PROCESS);
    var refused = new WriteResult.Ended(new Outcome.DiskFull());
    byte[] put = CommandCodec.encode(put("k", "w"));
    assertEquals(
        refused,
        blocking(
            () ->
                full.write(
                    put,
                    PendingWrite.DiskSpace.of(put("k", "w")),
                    LockPatience.UNTIL_DEADLINE,
                    deadline())));
    byte[] delete = CommandCodec.encode(ScriptedLog.delete("k"));
    var diskSpace = PendingWrite.DiskSpace.of(ScriptedLog.delete("k"));
    assertEquals(
        new WriteResult.Ended(new Outcome.Deleted(2)),
        blocking(() -> full.write(delete, diskSpace, LockPatience.UNTIL_DEADLINE, deadline())));
  }

  /** A voter that is gone may have had all entries. */
  @Test
  void onlyRunningVotersCountForASafeStop() {
    group = new TestGroup(folder, 3, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    Member leader = group.leader();
    group.write(leader, put("k", "v"));
    group.passMillis(200);
    List<Member> followers = group.members.stream().filter(member -> member != leader).toList();
    var all = new java.util.HashSet<>(group.members.stream().map(member -> member.node).toList());
    long stopping = followers.getFirst().node;
    assertTrue(
        blocking(() -> leader.shard().stopCheck(stopping, group.map, all, deadline())).safe());
    all.remove(followers.getLast().node);
    assertTrue(
        !blocking(() -> leader.shard().stopCheck(stopping, group.map, all, deadline())).safe());
    all.add(followers.getLast().node);
    followers.getLast().kill();
    group.passMillis(1_000);
    assertTrue(
        !blocking(() -> leader.shard().stopCheck(stopping, group.map, all, deadline())).safe());
  }

  private Member leaderOfThreeWithAKey() {
    group = new TestGroup(folder, 3, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    Member leader = group.leader();
    group.write(leader, put("k", "v"));
    return leader;
  }

  private Member aloneWithAKey() {
    group = new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    Member alone = group.leader();
    group.write(alone, put("k", "v"));
    return alone;
  }

  private OptionalLong staleness(Member member, Consistency consistency) {
    return staleness(blocking(() -> member.shard().read(bytes("k"), consistency, deadline())));
  }

  private static OptionalLong staleness(ShardRead read) {
    return ((Outcome.Found) ((ShardRead.Answered) read).outcome()).staleness();
  }

  private long deadline() {
    return group.clock.nanos() + millis(1_000_000);
  }

  private static long millis(long millis) {
    return millis * FakeClock.MILLI;
  }

  /**
   * Runs a blocking call and the group at the same time. Time passes only while a replica has
   * requests that wait.
   */
  private <T> T blocking(Supplier<T> call) {
    CompletableFuture<T> result =
        CompletableFuture.supplyAsync(call, task -> Thread.ofVirtual().start(task));
    while (!result.isDone()) {
      group.settle();
      boolean waits =
          group.members.stream()
              .anyMatch(member -> member.replica != null && member.replica.queued() > 0);
      if (waits) {
        group.passMillis(10);
      }
      Thread.onSpinWait();
    }
    return result.join();
  }

  private static void assertSame(Outcome.OfRead expected, ShardRead actual) {
    assertEquals(ReplyCodecText.of(new ShardRead.Answered(expected)), ReplyCodecText.of(actual));
  }

  /** Compares records with arrays by their bytes on the wire. */
  private static final class ReplyCodecText {
    static String of(ShardRead read) {
      return java.util.HexFormat.of().formatHex(ReplyCodec.encode(read));
    }
  }
}
