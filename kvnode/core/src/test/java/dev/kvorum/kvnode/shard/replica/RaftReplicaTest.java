package dev.kvorum.kvnode.shard.replica;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Await;
import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.log.LogBase;
import dev.kvorum.kvnode.peer.RoundTrips;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.TestGroup.Member;
import dev.kvorum.kvnode.shard.replica.background.MovedBytes;
import dev.kvorum.kvnode.shard.replica.background.TestQueues;
import dev.kvorum.kvnode.shard.replica.context.ComparisonListener;
import dev.kvorum.kvnode.shard.replica.context.NodePressure;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import dev.kvorum.kvnode.shard.route.ResultWaiter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftReplicaTest {

  @TempDir private Path folder;
  @AutoClose private TestGroup group;

  @Test
  void aReadThatCameDuringARoundIsProvenWithoutWaitingForATick() {
    Member follower = followerOfThree();
    List<ReadResult> first = read(follower);
    follower.replica.doWork();
    List<ReadResult> second = read(follower);
    group.settle(); // without any passing time
    assertEquals(1, first.size());
    assertEquals(1, second.size());
  }

  @Test
  void aWriteWhoseDeadlineHasPassedIsNotMade() {
    alone();
    List<WriteResult> ends = new ArrayList<>();
    member().replica.offer(PendingWrite.of(put("k", "v"), group.clock.nanos(), ends::add));
    group.settle();
    assertEquals(List.of(new WriteResult.Ended(new Outcome.NoLeader())), ends);
    assertEquals(
        new WriteResult.Ended(new Outcome.Created(1)), group.write(member(), put("k", "v")));
  }

  @Test
  void moreThanItsQueueHoldsIsBusyWhereverItWaits() {
    group = new TestGroup(folder, 3, EngineUnderTest.MEMORY, TestGroup.SMALL);
    Member cutOff = group.member(0);
    group.delivers = _ -> false;
    int most = TestGroup.SMALL.queuedMax();
    List<ReadResult> ends = new ArrayList<>();
    for (int i = 0; i < most; i++) {
      assertTrue(cutOff.replica.offer(endless(ends)));
    }
    assertFalse(cutOff.replica.offer(endless(ends)), "the inbox is full");
    group.settle();
    assertEquals(most, cutOff.replica.queued());
    assertTrue(cutOff.replica.offer(endless(ends)));
    group.settle();
    assertEquals(List.of(new ReadResult.Refused(new Outcome.Busy(Limit.REPLICA_QUEUE))), ends);
  }

  @Test
  void closingEndsWaitingAndLaterRequests() {
    Member cutOff = cutOffLeader();
    List<WriteResult> proposed = group.offer(cutOff, put("k", "v"));
    List<ReadResult> asked = read(cutOff);
    group.settle();
    assertEquals(0, proposed.size() + asked.size());
    List<WriteResult> inInbox = group.offer(cutOff, put("k", "v"));
    List<ReadResult> readInInbox = read(cutOff);
    cutOff.replica.close();
    assertEquals(List.of(new WriteResult.Ended(new Outcome.Unknown())), proposed);
    assertEquals(List.of(new WriteResult.Ended(new Outcome.NoLeader())), inInbox);
    assertEquals(List.of(new ReadResult.Refused(new Outcome.NoLeader())), asked);
    assertEquals(List.of(new ReadResult.Refused(new Outcome.NoLeader())), readInInbox);
    assertEquals(List.of(new ReadResult.Refused(new Outcome.NoLeader())), read(cutOff));
  }

  @Test
  void requestsOfferedWhileItClosesEndOnce() {
    group = new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    var taken = new AtomicInteger();
    var ended = new AtomicInteger();
    var closing = new AtomicBoolean();
    List<Thread> offering = new ArrayList<>();
    RaftReplica replica = member().replica;
    for (int i = 0; i < 4; i++) {
      offering.add(
          Thread.ofPlatform()
              .start(
                  () -> {
                    boolean last;
                    do {
                      last = closing.get();
                      var read =
                          new PendingRead(PendingRead.Proof.ROUND, 0, _ -> ended.incrementAndGet());
                      taken.addAndGet(replica.offer(read) ? 1 : 0);
                    } while (!last);
                  }));
    }
    while (taken.get() < 1000) {
      Thread.onSpinWait();
    }
    replica.close();
    closing.set(true);
    offering.forEach(Await::ended);
    assertEquals(taken.get(), ended.get());
  }

  /** A turn is only given when the replica asks for one, so a lost wake-up makes this test hang. */
  @Test
  void noWakeUpIsLost() {
    group = new TestGroup(folder, 3, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    var turns = new java.util.concurrent.Semaphore(0);
    RaftReplica replica = wokenBy(turns);
    var stopping = new AtomicBoolean();
    Thread driver =
        Thread.ofPlatform()
            .start(
                () -> {
                  while (!stopping.get()) {
                    turns.acquireUninterruptibly();
                    replica.doWork();
                    replica.apply();
                  }
                });
    assertTimeoutPreemptively(
        Duration.ofMinutes(5),
        () -> {
          List<Thread> clients = new ArrayList<>();
          for (int i = 0; i < 3; i++) {
            clients.add(Thread.ofVirtual().start(() -> refusedWrites(replica, 3_000)));
          }
          for (Thread client : clients) {
            client.join();
          }
        });
    stopping.set(true);
    turns.release();
    Await.ended(driver);
  }

  private RaftReplica wokenBy(java.util.concurrent.Semaphore turns) {
    Member member = member();
    var context =
        new ReplicaContext(
            group.clock,
            member.disk,
            member.wal,
            null,
            new RoundTrips(),
            group.map,
            TestQueues.immediate(),
            ReplicaContext.Limits.DEFAULT,
            new MovedBytes(),
            NodePressure.withoutPeers(),
            new EventLog(group.clock, group.map),
            ComparisonListener.NONE);
    var options =
        new ReplicaOptions(
            1,
            77,
            ReplicaOptions.Keeping.IN_SNAPSHOTS,
            dev.kvorum.kvnode.raft.RaftOptions.DEFAULT,
            1);
    var restoredState =
        dev.kvorum.kvnode.raft.InitialStates.founder(
            dev.kvorum.kvnode.raft.Membership.of(List.of(77L, 78L), List.of(), 1));
    return new RaftReplica(
        options,
        context,
        _ -> turns.release(),
        ScriptedLog.machine(member.engine),
        restoredState,
        LogBase.State.IN_ENGINE);
  }

  private static void refusedWrites(RaftReplica replica, int count) {
    for (int i = 0; i < count; i++) {
      var end = new ResultWaiter<WriteResult>();
      assertTrue(replica.offer(PendingWrite.of(put("k", "v"), Long.MAX_VALUE, end)));
      assertTrue(end.await() instanceof WriteResult.NotLeader);
    }
  }

  @Test
  void aRetiringReplicaRedirectsQueuedRequestsAndReportsProposedWritesAsUnknown() {
    Member leader = cutOffLeader();
    List<WriteResult> proposed = group.offer(leader, put("k", "v"));
    leader.replica.doWork();
    List<WriteResult> waiting = group.offer(leader, put("k", "v"));
    List<ReadResult> reads = read(leader);
    leader.replica.retire();
    List<WriteResult> late = group.offer(leader, put("k", "v"));
    reads.addAll(read(leader));
    assertEquals(List.of(new WriteResult.Ended(new Outcome.Unknown())), proposed);
    assertTrue(waiting.getFirst() instanceof WriteResult.NotLeader, waiting.toString());
    assertTrue(late.getFirst() instanceof WriteResult.NotLeader, late.toString());
    var noLeader = new ReadResult.Refused(new Outcome.NoLeader());
    assertEquals(List.of(noLeader, noLeader), reads);
    assertEquals(0, leader.replica.doWork());
    assertFalse(leader.replica.wantsTicks());
  }

  @Test
  void ticksDependOnNoAbsoluteTime() {
    group = new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    group.clock.nanos = Long.MIN_VALUE / 4;
    member().kill();
    member().open();
    group.leader();
    List<ReadResult> ends = new ArrayList<>();
    member()
        .replica
        .offer(
            new PendingRead(
                PendingRead.Proof.ROUND, group.clock.nanos() + FakeClock.MILLI, ends::add));
    group.passMillis(50);
    assertEquals(1, ends.size());
    assertTrue(member().replica.status().applied() > 0, "the status is renewed at ticks");
  }

  @Test
  void staleReadersAskForOneProbeNotForOneEach() {
    Member follower = followerOfThree();
    int before = group.sent.size();
    for (int i = 0; i < 10_000; i++) {
      follower.replica.probe();
    }
    assertTrue(follower.replica.doWork() <= 1);
    assertEquals(before + 1, group.sent.size(), "one question to the leader");
  }

  /** A replica whose engine flushes to a slow disk. */
  @Test
  void withoutRoomInItsEngineALeaderGoesOnLeadingAndAnswersLater() {
    group = new TestGroup(folder, 3, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    Member leader = group.leader();
    leader.engine.hasRoom = false;
    List<WriteResult> ends = group.offer(leader, put("k", "v"));
    group.passMillis(5_000);
    assertEquals(List.of(), ends);
    assertTrue(leader.replica.leads());
    assertTrue(leader.replica.wantsTicks());
    leader.engine.hasRoom = true;
    group.passMillis(10);
    assertEquals(List.of(new WriteResult.Ended(new Outcome.Created(1))), ends);
  }

  private Member member() {
    return group.member(0);
  }

  private void alone() {
    group = new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    group.leader();
  }

  private Member followerOfThree() {
    group = new TestGroup(folder, 3, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    Member leader = group.leader();
    group.passMillis(100);
    return group.members.stream().filter(member -> member != leader).findFirst().orElseThrow();
  }

  private Member cutOffLeader() {
    group = new TestGroup(folder, 3, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    Member leader = group.leader();
    group.passMillis(100);
    group.delivers = _ -> false;
    return leader;
  }

  private List<ReadResult> read(Member at) {
    List<ReadResult> ends = new ArrayList<>();
    assertTrue(at.replica.offer(endless(ends)));
    return ends;
  }

  private static PendingRead endless(List<ReadResult> ends) {
    return new PendingRead(PendingRead.Proof.ROUND, Long.MAX_VALUE / 2, ends::add);
  }
}
