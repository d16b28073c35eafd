package dev.kvorum.kvnode.shard.route;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.named;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.writer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Await;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.ComparisonCommand;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.StepCompleted;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where requests go, on a node without replicas (999) in a cluster of three (100, 101 and 102). */
class RouterTest {

  private static final long SELF = 999;
  private static final byte[] CREATED = ReplyCodec.encode(new Outcome.Created(1));
  private static final byte[] MISSING =
      ReplyCodec.encode(new Outcome.Missing(OptionalLong.empty()));

  private final FakePeers peers = new FakePeers();
  private final ClusterMap map = new ClusterMap();
  private final LocalShards local = new LocalShards(Clock.SYSTEM, () -> true);
  private final DeadlineWatch watch = new DeadlineWatch(Clock.SYSTEM);
  private final Router router = router(SELF, map, local);

  private Router router(long self, ClusterMap known, LocalShards here) {
    return new Router(
        new NodeContext(self, known, here, peers, Clock.SYSTEM),
        _ -> false,
        watch,
        new RetryStats(),
        Thread::startVirtualThread,
        1);
  }

  RouterTest() {
    TestGroup.learnAtFloor(map, TestGroup.record(3, 3, 1));
  }

  @Test
  void aWriteGoesToOneNodeAfterTheOtherAndFollowsAHint() {
    peers.script = (node, _) -> new PeerResponse.Replied(node == 102 ? CREATED : elsewhere(102));
    assertEquals(new Outcome.Created(1), write());
    assertEquals(List.of(100L, 102L), peers.asked);
    peers.asked.clear();
    assertEquals(new Outcome.Created(1), write());
    assertEquals(List.of(102L), peers.asked, "the hint is remembered");
  }

  @Test
  void aHintIsReplacedWhenAnotherNodeLeads() {
    for (long leader : List.of(102L, 101L)) {
      peers.script =
          (node, _) -> new PeerResponse.Replied(node == leader ? CREATED : elsewhere(leader));
      assertEquals(new Outcome.Created(1), write(2_000));
      peers.asked.clear();
      assertEquals(new Outcome.Created(1), write(2_000));
      assertEquals(List.of(leader), peers.asked);
    }
  }

  @Test
  void aWriteThatWasNotSentIsTriedElsewhere() {
    peers.script =
        (node, _) ->
            node == 101 ? new PeerResponse.Replied(CREATED) : new PeerResponse.NotTaken("no lane");
    assertEquals(new Outcome.Created(1), write());
    assertEquals(List.of(100L, 101L), peers.asked);
  }

  @Test
  void aLostWriteWithoutAWriterIsUnknownAndNeverTriedAgain() {
    peers.script = (_, _) -> new PeerResponse.Lost("the lane broke");

    assertEquals(new Outcome.Unknown(), writeWithoutWriter());
    assertEquals(1, peers.asked.size());
  }

  @Test
  void aLostWriteWithAnIdempotencyKeyIsTriedAgain() {
    peers.script =
        (node, _) ->
            node == 101
                ? new PeerResponse.Replied(CREATED)
                : new PeerResponse.Lost("the lane broke");
    assertEquals(new Outcome.Created(1), writeOnce(10_000));
    assertEquals(List.of(100L, 101L), peers.asked);
  }

  @Test
  void aLostWriteIsNotRepeatedInAnotherKeyspaceOfTheSameName() {
    ClusterState empty = map.state().orElseThrow();
    map.update(withKeyspace(empty, "carts"));
    peers.script =
        (_, _) -> {
          map.update(withKeyspace(withKeyspace(empty, "other"), "carts"));
          return peers.asked.size() == 1
              ? new PeerResponse.Lost("the lane broke")
              : new PeerResponse.Replied(CREATED);
        };
    assertEquals(
        new Outcome.Unknown(), router.write("carts", named("once", put("k", "v")), in(10_000)));
    assertEquals(1, peers.asked.size());
  }

  private static ClusterState withKeyspace(ClusterState before, String name) {
    var nodes = new KeyspaceCommand.ShardNodes(List.of(100L, 101L, 102L));
    ClusterState planned =
        new KeyspaceCommand.Create(
                name,
                EngineKind.MEMORY,
                List.of(nodes),
                0,
                0,
                0,
                1,
                KeyspaceMode.RAFT,
                HistoryKeeps.KEYS)
            .next(before);
    ShardDescriptor shard = planned.allShardsOf(name).findFirst().orElseThrow();
    return new StepCompleted(shard.id(), shard.epoch(), 1).next(planned);
  }

  @Test
  void aLostWriteStaysUnknownWhenItsRetriesAreRefused() {
    peers.script =
        (_, _) ->
            peers.asked.size() == 1
                ? new PeerResponse.Lost("the lane broke")
                : new PeerResponse.Busy();
    untilAskedAgain(millis -> assertEquals(new Outcome.Unknown(), writeOnce(millis)));
  }

  /**
   * The lost attempt may have applied both lines before a split. Its repeat leaves the second line
   * to the child, which is busy (safety rule A19).
   */
  @Test
  void aMovedLineOfALostGroupStaysUnknownWhenItsNewShardRefusesIt() {

    var onlyFirst = new Outcome.GroupWritten(List.of(new Outcome.Created(1), Outcome.NOT_DONE));
    peers.script =
        (_, _) ->
            switch (peers.asked.size()) {
              case 1 -> new PeerResponse.Lost("the lane broke");
              case 2 -> new PeerResponse.Replied(ReplyCodec.encode(onlyFirst));
              default -> new PeerResponse.Busy();
            };
    var group = new WriteGroup(List.of(put("a", "v"), put("b", "v")), Optional.of(writer(1, 1)));
    assertEquals(
        List.of(new Outcome.Created(1), new Outcome.Unknown()),
        router.writeGroup("default", group, in(10_000)));
  }

  @Test
  void aLostWriteThatFindsNoLeaderAgainIsUnknown() {
    peers.script =
        (_, _) ->
            peers.asked.size() == 1
                ? new PeerResponse.Lost("broke")
                : new PeerResponse.NotTaken("no lane");
    assertEquals(new Outcome.Unknown(), writeOnce(60));
  }

  @Test
  void aWriteWhoseAnswerCannotBeReadIsUnknownToo() {
    peers.script = (_, _) -> new PeerResponse.Replied(new byte[] {2, 1});

    assertEquals(new Outcome.Unknown(), writeWithoutWriter());
    assertEquals(1, peers.asked.size());
  }

  @Test
  void aLostReadIsTriedElsewhere() {
    peers.script =
        (node, _) ->
            node == 102
                ? new PeerResponse.Replied(MISSING)
                : new PeerResponse.Lost("the lane broke");
    assertEquals(new Outcome.Missing(OptionalLong.empty()), read());
    assertEquals(List.of(100L, 101L, 102L), peers.asked);
  }

  @Test
  void aGroupOfReadsIsTriedElsewhereAndRefusedAsAWhole() {
    var group = new ReadGroup(List.of(bytes("a"), bytes("b")), 100);
    peers.script =
        (node, _) ->
            new PeerResponse.Replied(
                ReplyCodec.encode(
                    List.of(
                        node == 101 ? new Outcome.Busy(Limit.UNKNOWN) : new Outcome.NoLeader())));
    assertEquals(
        Collections.nCopies(2, new Outcome.Busy(Limit.UNKNOWN)),
        router.readGroup("default", group, in(10_000)));
    assertEquals(List.of(100L, 101L), peers.asked);
  }

  @Test
  void busyIsReturnedAtOnce() {
    peers.script = (_, _) -> new PeerResponse.Busy();
    assertEquals(new Outcome.Busy(Limit.PEER_QUEUE), writeWithoutWriter());
    assertEquals(new Outcome.Busy(Limit.PEER_QUEUE), read());
    assertEquals(2, peers.asked.size());
  }

  @Test
  void noAnswerWithinTheDeadlineIsNoLeader() {
    untilAskedAgain(millis -> assertEquals(new Outcome.NoLeader(), write(millis)));
    assertEquals(
        new Outcome.NoLeader(),
        router.read("default", bytes("k"), Consistency.LINEARIZABLE, in(30)));
  }

  /** If two nodes name each other as the leader, the router pauses between attempts. */
  @Test
  void hintsInACircleAreFollowedSlowly() {
    peers.script = (node, _) -> new PeerResponse.Replied(elsewhere(node == 100 ? 101 : 100));
    assertEquals(new Outcome.NoLeader(), write(60));
    assertTrue(peers.asked.size() <= 2 * (60 / 5 + 2), "asked " + peers.asked.size() + " times");
  }

  @Test
  void aHintToTheAskingNodeIsNotFollowed() {
    peers.script = (node, _) -> new PeerResponse.Replied(node == 101 ? CREATED : elsewhere(SELF));
    assertEquals(new Outcome.Created(1), write());
    assertEquals(List.of(100L, 101L), peers.asked);
  }

  @Test
  void aSilentNodeIsGivenUpAtTheDeadline() {
    Thread watching = Thread.ofPlatform().start(watch);
    peers.script = (_, _) -> FakePeers.SILENCE;
    assertEquals(new Outcome.Unknown(), write(1));
    watch.stop();
    Await.ended(watching);
  }

  /**
   * The leader's machine has lost power or the process is paused: no message says so, and another
   * node leads already.
   */
  @Test
  void aWriteWithAnIdempotencyKeyLeavesTimeForAnotherLeaderThanTheSilentOne() {
    Thread watching = Thread.ofPlatform().start(watch);
    peers.script = (node, _) -> node == 100 ? FakePeers.SILENCE : new PeerResponse.Replied(CREATED);
    assertEquals(
        new Outcome.Created(1), router.write("default", named("once", put("k", "v")), in(10_000)));
    assertEquals(List.of(100L, 101L), peers.asked);
    watch.stop();
    Await.ended(watching);
  }

  /**
   * For example while it receives a snapshot: the first read finds out, and few others go there.
   */
  @Test
  void aReplicaThatHadNoAnswerInTimeIsLeftOutForAWhile() {
    Thread watching = Thread.ofPlatform().start(watch);
    peers.script = (node, _) -> node == 100 ? FakePeers.SILENCE : new PeerResponse.Replied(MISSING);
    for (int i = 0; i < 10; i++) {
      assertEquals(
          new Outcome.Missing(OptionalLong.empty()),
          router.read("default", bytes("k"), Consistency.LINEARIZABLE, in(10_000)));
    }
    long asked = peers.asked.stream().filter(node -> node == 100).count();
    assertTrue(asked < 5, "it was asked " + asked + " times");
    watch.stop();
    Await.ended(watching);
  }

  /** The answer lacks writes that were acknowledged while it was on its way. */
  @Test
  void theAgeOfAStaleAnswerIncludesItsWay() {
    byte[] answer = ReplyCodec.encode((Outcome) new Outcome.Missing(OptionalLong.of(0)));
    peers.script =
        (_, _) -> {
          long until = System.nanoTime() + Duration.ofMillis(50).toNanos();
          while (System.nanoTime() - until < 0) {
            Thread.onSpinWait();
          }
          return new PeerResponse.Replied(answer);
        };
    var anyAge = new Consistency.Stale(Optional.empty());
    var read = (Outcome.Missing) router.read("default", bytes("k"), anyAge, in(1_000));
    long age = read.staleness().orElseThrow();
    assertTrue(age >= Duration.ofMillis(50).toNanos(), "it is said to be " + age + " ns old");
  }

  @Test
  void anUnknownKeyspaceIsReported() {
    assertEquals(new Outcome.NoSuchKeyspace(), router.write("other", put("k", "v"), in(1_000)));
    assertEquals(
        new Outcome.NoSuchKeyspace(),
        router.read("", bytes("k"), Consistency.LINEARIZABLE, in(1_000)));
    assertEquals(List.of(), peers.asked);
  }

  @Test
  void aNodeThatWaitsForAClusterKnowsNoKeyspaceEither() {
    var waiting = router(SELF, new ClusterMap(), local);
    assertEquals(new Outcome.NotAMember(), waiting.write("default", put("k", "v"), in(1_000)));
    assertEquals(
        new Outcome.NotAMember(),
        waiting.read("default", bytes("k"), Consistency.LINEARIZABLE, in(1_000)));
  }

  @Test
  void theReplicaHereIsAskedWhereItLeads(@TempDir Path folder) {
    try (var group =
        new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT)) {
      RaftReplica replica = group.leader().replica;
      var here = new LocalShards(group.clock, () -> true);
      here.add(group.shard, replica);
      var atLeader = router(100, group.map, here);
      long deadline = Long.MAX_VALUE / 2;
      assertEquals(
          new Outcome.Created(1),
          beside(group, () -> atLeader.write("default", put("k", "v"), deadline)));
      Outcome.OfRead found =
          beside(
              group,
              () -> atLeader.read("default", bytes("k"), Consistency.LINEARIZABLE, deadline));
      assertTrue(found instanceof Outcome.Found, found.toString());
      assertEquals(List.of(), peers.asked);
    }
  }

  @Test
  void aReplicaHereThatFollowsNamesTheLeader(@TempDir Path folder) {
    try (var group =
        new TestGroup(folder, 3, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT)) {
      TestGroup.Member leader = group.leader();
      group.passMillis(100);
      TestGroup.Member follower =
          group.members.stream().filter(member -> member != leader).findFirst().orElseThrow();
      var here = new LocalShards(group.clock, () -> true);
      here.add(group.shard, follower.replica);
      peers.script = (_, _) -> new PeerResponse.Replied(CREATED);
      var atFollower = router(follower.node, group.map, here);
      assertEquals(new Outcome.Created(1), atFollower.write("default", put("k", "v"), in(1_000)));
      assertEquals(List.of(leader.node), peers.asked);
    }
  }

  /** It may have been removed from its group without knowing it. */
  @Test
  void aReplicaHereThatKnowsOfNoLeaderIsNotWaitedFor(@TempDir Path folder) {
    try (var group =
        new TestGroup(folder, 3, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT)) {
      TestGroup.Member alone = group.member(0);
      var here = new LocalShards(group.clock, () -> true);
      here.add(group.shard, alone.replica);
      peers.script = (_, _) -> new PeerResponse.Replied(CREATED);
      var cutOff = router(alone.node, group.map, here);
      assertEquals(new Outcome.Created(1), cutOff.write("default", put("k", "v"), in(10_000)));
      assertEquals(1, peers.asked.size());
      assertTrue(peers.asked.getFirst() != alone.node);
    }
  }

  @Test
  void aSuspectIsReadOnlyAfterAllSoundVotersHaveFailed() {
    suspect(map, 100);
    peers.script = (_, _) -> new PeerResponse.Replied(MISSING);
    read();
    assertEquals(List.of(101L), peers.asked);

    peers.script =
        (node, _) ->
            node == 100 ? new PeerResponse.Replied(MISSING) : new PeerResponse.NotTaken("no lane");
    read();
    assertEquals(List.of(101L, 102L, 100L), peers.asked.stream().distinct().toList());

    peers.asked.clear();
    peers.script = (_, _) -> new PeerResponse.Replied(MISSING);
    read();
    assertEquals(List.of(101L), peers.asked, "a failure of an earlier request is not enough");
  }

  @Test
  void aSuspectHereIsNotRead(@TempDir Path folder) {
    try (var group =
        new TestGroup(folder, 3, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT)) {
      TestGroup.Member leader = group.leader();
      group.write(leader, put("k", "v"));
      var here = new LocalShards(group.clock, () -> true);
      here.add(group.shard, leader.replica);
      suspect(group.map, leader.node);
      peers.script = (_, _) -> new PeerResponse.Replied(MISSING);
      var stale = new Consistency.Stale(Optional.empty());

      assertInstanceOf(
          Outcome.Missing.class,
          router(leader.node, group.map, here).read("default", bytes("k"), stale, in(10_000)));
    }
  }

  private static void suspect(ClusterMap known, long node) {
    ClusterState state = known.state().orElseThrow();
    ShardDescriptor shard = state.shard(1).orElseThrow();
    List<Long> suspects = List.of(shard.replicaOn(node).orElseThrow());
    known.update(
        new ComparisonCommand.Compared(
                ComparisonCommand.Attempt.of(state, shard), 1, suspects, List.of())
            .next(state));
  }

  @Test
  void theFirstAttemptsOfALongRequestAreShort() {
    List<Integer> given = new ArrayList<>();
    peers.script =
        (_, request) -> {
          given.add(request.remainingMillis());
          return given.size() < 3
              ? new PeerResponse.Lost("the lane broke")
              : new PeerResponse.Replied(ReplyCodec.encode(new Outcome.Busy(Limit.UNKNOWN)));
        };
    router.read("default", bytes("k"), Consistency.LINEARIZABLE, in(60_000));
    assertEquals(3, given.size());
    assertTrue(given.get(0) <= 2_000, given::toString);
    assertTrue(given.get(1) > 2_000 && given.get(1) <= 4_000, given::toString);
    assertTrue(given.get(2) > 4_000 && given.get(2) <= 8_000, given::toString);
  }

  private static <T> T beside(TestGroup group, Supplier<T> call) {
    CompletableFuture<T> result =
        CompletableFuture.supplyAsync(call, task -> Thread.ofVirtual().start(task));
    while (!result.isDone()) {
      group.settle();
    }
    return result.join();
  }

  /**
   * Tries with ever longer deadlines, as a short one may pass before a busy machine sends the
   * second attempt.
   */
  private void untilAskedAgain(LongConsumer request) {
    for (long millis = 60; peers.asked.size() < 2; millis *= 2) {
      assertTrue(millis < 60_000, "nobody is asked again");
      peers.asked.clear();
      request.accept(millis);
    }
  }

  private Outcome.OfWrite write() {
    return write(10_000);
  }

  private Outcome.OfWrite write(long millis) {
    return router.write("default", put("k", "v"), in(millis));
  }

  /** A repeat could not return what it has read, so {@link NodeWriters} leaves it as it is. */
  private Outcome.OfWrite writeWithoutWriter() {
    List<Transaction.Op> operations = List.of(new Transaction.Get(bytes("k")), put("k", "v"));
    return router.write("default", new Transaction(operations, Optional.empty()), in(10_000));
  }

  private Outcome.OfWrite writeOnce(long millis) {
    return router.write("default", named("once", put("k", "v")), in(millis));
  }

  private Outcome.OfRead read() {
    return router.read("default", bytes("k"), Consistency.LINEARIZABLE, in(10_000));
  }

  private static long in(long millis) {
    return System.nanoTime() + Duration.ofMillis(millis).toNanos();
  }

  private static byte[] elsewhere(long leader) {
    return ReplyCodec.encode(new WriteResult.NotLeader(OptionalLong.of(leader)));
  }
}
