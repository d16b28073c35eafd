package dev.kvorum.kvnode.shard.replica.thread;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Await;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.log.LogBase;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.log.WalAppend;
import dev.kvorum.kvnode.log.WalOptions;
import dev.kvorum.kvnode.log.WalWriter;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.RoundTrips;
import dev.kvorum.kvnode.raft.InitialStates;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.raft.RestoredState;
import dev.kvorum.kvnode.raft.RoleName;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.PendingRead;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.ReadResult;
import dev.kvorum.kvnode.shard.replica.Wakeup;
import dev.kvorum.kvnode.shard.replica.background.MovedBytes;
import dev.kvorum.kvnode.shard.replica.background.TestQueues;
import dev.kvorum.kvnode.shard.replica.context.ComparisonListener;
import dev.kvorum.kvnode.shard.replica.context.NodePressure;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import dev.kvorum.kvnode.shard.route.ResultWaiter;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaThreadTest {

  private static final Duration ENOUGH = Duration.ofMinutes(5);

  private final ReplicaThread replicaThread = new ReplicaThread(Clock.SYSTEM, Optional.empty());
  private final Wal wal = openLog();

  @Test
  void aGroupOfOneServesManyClientsAtOnce() {
    RaftReplica replica = replica(1, Clock.SYSTEM, List.of(1L));
    replicaThread.add(replica);
    var writer = new WalWriter(wal);
    begin(1); // before the replica's first append
    Thread log = Thread.ofPlatform().daemon().start(writer);
    Thread turns = Thread.ofPlatform().daemon().start(replicaThread);
    assertTimeoutPreemptively(ENOUGH, () -> assertEquals(8 * 200, writesOfMany(replica)));
    replicaThread.stop();
    Await.ended(turns);
    writer.stop();
    Await.ended(log);
  }

  /** Otherwise the thread never sleeps again. */
  @Test
  void theWakeupOfARemovedLastReplicaIsTaken() {
    RaftReplica replica = replica(1, Clock.SYSTEM, List.of(1L));
    replica.retire();
    var woken = new ArrayDeque<>(List.of(replica));
    new ReplicaTurns(Clock.SYSTEM).giveWoken(woken);
    assertEquals(0, woken.size());
  }

  @Test
  void aNodeAloneServesManyClientsOnAVirtualThread() {
    var writer = new WalWriter(wal);
    var alone = new ReplicaThread(Clock.SYSTEM, Optional.of(writer));
    RaftReplica replica = replica(alone, 1, Clock.SYSTEM, List.of(1L));
    alone.add(replica);
    begin(1);
    Thread log = Thread.ofPlatform().daemon().start(writer);
    Thread turns = Thread.ofPlatform().daemon().start(alone);
    assertTimeoutPreemptively(
        ENOUGH,
        () -> {
          awaitTick(alone, Thread::isVirtual);
          assertEquals(8 * 200, writesOfMany(replica));
        });
    alone.stop();
    Await.ended(turns);
    writer.stop();
    Await.ended(log);
    assertEquals(
        LogPosition.FOUNDING.index() + 1 + 8 * 200, replica.machine().engine().appliedIndex());
  }

  /**
   * Otherwise readers of a slow engine hold all carrier threads, and other nodes get no heartbeats
   * meanwhile.
   */
  @Test
  void aNodeThatIsNotAloneRunsItsReplicasOnAPlatformThread() {
    var writer = new WalWriter(wal);
    var alone = new ReplicaThread(Clock.SYSTEM, Optional.of(writer));
    alone.add(replica(alone, 1, Clock.SYSTEM, List.of(1L)));
    begin(1);
    Thread log = Thread.ofPlatform().daemon().start(writer);
    Thread turns = Thread.ofPlatform().daemon().start(alone);
    assertTimeoutPreemptively(
        ENOUGH,
        () -> {
          awaitTick(alone, Thread::isVirtual);
          alone.add(replica(alone, 3, Clock.SYSTEM, List.of(3L, 4L)));
          awaitTick(alone, thread -> thread == turns);
        });
    alone.stop();
    Await.ended(turns);
    writer.stop();
    Await.ended(log);
  }

  @Test
  void aFailureOnTheVirtualThreadEndsTheReplicaThread() {
    var writer = new WalWriter(wal);
    var alone = new ReplicaThread(Clock.SYSTEM, Optional.of(writer));
    alone.add(replica(alone, 1, Clock.SYSTEM, List.of(1L)));
    begin(1);
    Thread log = Thread.ofPlatform().daemon().start(writer);
    alone.everyTick(
        _ -> {
          if (Thread.currentThread().isVirtual()) {
            throw new IllegalStateException("for the test");
          }
        });
    var failure = new CompletableFuture<Throwable>();
    Thread turns =
        Thread.ofPlatform()
            .daemon()
            .uncaughtExceptionHandler((_, thrown) -> failure.complete(thrown))
            .start(alone);
    assertTimeoutPreemptively(
        ENOUGH, () -> assertTrue(failure.get().getCause().getMessage().contains("for the test")));
    Await.ended(turns);
    writer.stop();
    Await.ended(log);
  }

  /** Otherwise meta's leader misses its heartbeats while a shard is busy. */
  @Test
  void idleReplicasTickWhileABusyOneWakesItselfForEver() {
    RaftReplica busy = replica(1, Clock.SYSTEM, List.of(1L, 2L));
    var ticks = new CountDownLatch(20);
    var counting =
        new Clock() {
          @Override
          public long nanos() {
            ticks.countDown();
            return Clock.SYSTEM.nanos();
          }

          @Override
          public long wallMillis() {
            return Clock.SYSTEM.wallMillis();
          }
        };
    replicaThread.add(busy);
    replicaThread.add(replica(3, counting, List.of(3L, 4L)));
    new Object() {
      void again(WriteResult ignored) {
        if (ticks.getCount() > 0) { // a stopped replica refuses at once, which would recurse
          busy.offer(PendingWrite.of(put("k", "v"), Long.MAX_VALUE, this::again));
        }
      }
    }.again(null);
    Thread turns = Thread.ofPlatform().daemon().start(replicaThread);
    assertTimeoutPreemptively(ENOUGH, () -> ticks.await());
    replicaThread.stop();
    Await.ended(turns);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFollowerDoesNotCountTheTimeThatItsThreadStalls(boolean isInTurn) {
    var clock = new FakeClock();
    RaftReplica slow = replica(1, clock, List.of(1L, 2L));
    RaftReplica other = replica(3, clock, List.of(3L, 4L));
    var turns = new ReplicaTurns(clock);
    turns.add(slow);
    turns.add(other);
    Runnable stall = () -> clock.passMillis(5_000);
    if (isInTurn) {
      slow.execute(stall);
    } else {
      turns.runBetween(stall);
    }
    turns.give(turns.replicas());
    turns.give(turns.replicas());
    assertEquals(RoleName.FOLLOWER, other.status().role());

    clock.passMillis(600);
    turns.give(turns.replicas());
    assertEquals(RoleName.PRE_CANDIDATE, other.status().role());
  }

  @Test
  void aReplicaThatIsOpenedDuringAStallCampaignsInTime() {
    var clock = new FakeClock();
    var turns = new ReplicaTurns(clock);
    turns.runBetween(
        () -> {
          clock.passMillis(5_000);
          turns.add(replica(1, clock, List.of(1L, 2L)));
        });
    clock.passMillis(600);
    turns.give(turns.replicas());
    assertEquals(RoleName.PRE_CANDIDATE, turns.replicas().getFirst().status().role());
  }

  @Test
  void aStopEndsAllThatWaits() {
    RaftReplica replica = replica(1, Clock.SYSTEM, List.of(1L, 2L));
    replicaThread.add(replica);
    Thread turns = Thread.ofPlatform().daemon().start(replicaThread);
    var refused = new CountDownLatch(100);
    Consumer<ReadResult> ended = _ -> refused.countDown();
    for (int i = 0; i < 100; i++) {
      assertTrue(replica.offer(new PendingRead(PendingRead.Proof.ROUND, Long.MAX_VALUE, ended)));
    }
    replicaThread.stop();
    Await.ended(turns);
    assertTimeoutPreemptively(ENOUGH, () -> refused.await());
    var late = new CountDownLatch(1);
    replica.offer(new PendingRead(PendingRead.Proof.ROUND, Long.MAX_VALUE, _ -> late.countDown()));
    assertEquals(0, late.getCount());
  }

  /** Returns the number of writes made by eight clients. */
  private static int writesOfMany(RaftReplica replica) throws InterruptedException {
    var created = new AtomicInteger();
    List<Thread> clients = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      int client = i;
      clients.add(
          Thread.ofVirtual().start(() -> created.addAndGet(writes(replica, "client-" + client))));
    }
    for (Thread client : clients) {
      client.join();
    }
    return created.get();
  }

  private static void awaitTick(ReplicaThread replicaThread, Predicate<Thread> onThread)
      throws InterruptedException {
    var ticked = new CountDownLatch(1);
    replicaThread.everyTick(
        _ -> {
          if (onThread.test(Thread.currentThread())) {
            ticked.countDown();
          }
        });
    ticked.await();
  }

  private static int writes(RaftReplica replica, String key) {
    int done = 0;
    while (done < 200) {
      var end = new ResultWaiter<WriteResult>();
      if (replica.offer(PendingWrite.of(put(key, "v"), Long.MAX_VALUE, end))
          && end.await() instanceof WriteResult.Ended(Outcome.OfWrite outcome)
          && !(outcome instanceof Outcome.Refusal)) {
        done++;
      }
    }
    return done;
  }

  @Test
  void aRemovedReplicaEndsItsRequestsAndGetsNoTurns() {
    RaftReplica staying = replica(1, Clock.SYSTEM, List.of(1L, 2L));
    RaftReplica leaving = replica(3, Clock.SYSTEM, List.of(3L, 4L));
    replicaThread.add(staying);
    replicaThread.add(leaving);
    Thread turns = Thread.ofPlatform().daemon().start(replicaThread);
    var end = new ResultWaiter<WriteResult>();
    var read = new ResultWaiter<ReadResult>();
    var done = new CountDownLatch(1);
    replicaThread.remove(
        leaving,
        () -> {
          leaving.offer(PendingWrite.of(put("k", "v"), Long.MAX_VALUE, end));
          leaving.offer(new PendingRead(PendingRead.Proof.ROUND, Long.MAX_VALUE, read));
          leaving.retire();
          done.countDown();
        });
    assertTimeoutPreemptively(ENOUGH, () -> done.await());
    assertEquals(List.of(staying), replicaThread.replicas());
    replicaThread.stop();
    Await.ended(turns);
    assertTrue(leaving.hasEnded());
    assertEquals(0, leaving.queued());
  }

  private RaftReplica replica(long replica, Clock clock, List<Long> voters) {
    return replica(replicaThread, replica, clock, voters);
  }

  private RaftReplica replica(Wakeup wakeup, long replica, Clock clock, List<Long> voters) {
    var context =
        new ReplicaContext(
            clock,
            new SimDisk(9),
            wal,
            null,
            new RoundTrips(),
            new ClusterMap(),
            TestQueues.immediate(),
            ReplicaContext.Limits.DEFAULT,
            new MovedBytes(),
            NodePressure.withoutPeers(),
            new EventLog(clock, new ClusterMap()),
            ComparisonListener.NONE);
    var options =
        new ReplicaOptions(
            1, replica, ReplicaOptions.Keeping.IN_SNAPSHOTS, RaftOptions.DEFAULT, replica);
    RestoredState restoredState = InitialStates.founder(Membership.of(voters, List.of(), 1));
    Engine engine = new MemoryStore().open(replica);
    engine.apply(new Batch(LogPosition.FOUNDING.index()));
    return new RaftReplica(
        options,
        context,
        wakeup,
        ScriptedLog.machine(engine),
        restoredState,
        LogBase.State.IN_ENGINE);
  }

  private void begin(long replica) {
    var logBase =
        new LogBase(
            1,
            LogPosition.FOUNDING,
            Membership.of(List.of(replica), List.of(), 1),
            LogBase.State.IN_ENGINE);
    wal.append(WalAppend.rebase(replica, logBase, () -> {}));
  }

  private static Wal openLog() {
    try {
      return Wal.open(new SimDisk(1), WalOptions.DEFAULTS.withSegmentBytes(1 << 20));
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
