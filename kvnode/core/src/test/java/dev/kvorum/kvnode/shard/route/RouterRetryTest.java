package dev.kvorum.kvnode.shard.route;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.shard.machine.SplitAndMergeTest;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where requests go while shards split and merge: safety rules 17, 19 and 23. */
class RouterRetryTest {

  private static final long PARENT = 1;
  private static final long CHILD = 2;
  private static final HashRange LOWER = HashRange.even(2).getFirst();
  private static final HashRange UPPER = HashRange.even(2).getLast();
  private static final String HIGH = SplitAndMergeTest.keyIn(UPPER, 0);

  private static final PeerResponse CREATED =
      new PeerResponse.Replied(ReplyCodec.encode(new Outcome.Created(1)));
  private static final PeerResponse MOVED =
      new PeerResponse.Replied(ReplyCodec.encode(new WriteResult.KeyNotInShard()));
  private static final PeerResponse NOT_LEADER =
      new PeerResponse.Replied(ReplyCodec.encode(new WriteResult.NotLeader(OptionalLong.empty())));
  private static final Outcome.OfRead MISSING = new Outcome.Missing(OptionalLong.empty());
  private static final ScanRequest ALL =
      new ScanRequest(KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 100, 1 << 20);

  private final FakePeers peers = new FakePeers();
  private final ClusterMap map = new ClusterMap();
  private final LocalShards local = new LocalShards(Clock.SYSTEM, () -> true);
  private final DeadlineWatch watch = new DeadlineWatch(Clock.SYSTEM);
  private final RetryStats retryStats = new RetryStats();
  private final Set<Long> silent = new HashSet<>();
  private final Router router = router(999, map, local);

  private Router router(long self, ClusterMap known, LocalShards here) {
    return new Router(
        new NodeContext(self, known, here, peers, Clock.SYSTEM),
        silent::contains,
        watch,
        retryStats,
        Thread::startVirtualThread,
        1);
  }

  RouterRetryTest() {
    TestGroup.learnAtFloor(map, TestGroup.record(3, 3, 1));
  }

  @Test
  void requestsPassOverASilentNode() {
    List<Long> asked = new ArrayList<>();
    peers.script =
        (node, _) -> {
          asked.add(node);
          return asked.size() < 3 ? CREATED : new PeerResponse.Replied(read(MISSING));
        };
    assertEquals(new Outcome.Created(1), write(10_000));
    silent.add(asked.getFirst());
    assertEquals(new Outcome.Created(1), write(10_000));
    assertEquals(MISSING, read(10_000));
    assertEquals(List.of(100L, 101L, 101L), asked);
  }

  @Test
  void aWriteOfAMovedKeyGoesToThePlannedChild() {
    long before = System.nanoTime();
    planned();
    peers.script = (_, request) -> request.shard() == PARENT ? MOVED : CREATED;
    assertEquals(new Outcome.Created(1), write(10_000));
    assertEquals(List.of(PARENT, CHILD), peers.shardsAsked);
    assertEquals(List.of(1L, 1L, 0L), counted(retryStats));
    assertTrue(retryStats.longestNanosSince(before) > 0);
    assertEquals(0, retryStats.longestNanosSince(System.nanoTime()));
  }

  @Test
  void aReadOfAMovedKeyGoesToThePlannedChild() {
    planned();
    peers.script =
        (_, request) -> request.shard() == PARENT ? MOVED : new PeerResponse.Replied(read(MISSING));
    assertEquals(MISSING, read(10_000));
    assertEquals(List.of(PARENT, CHILD), peers.shardsAsked);
  }

  @Test
  void aGroupForWhoseAnswerTheLinkHasNoRoomIsToBeReadOneByOne() {
    peers.script = (_, _) -> new PeerResponse.Busy();
    byte[] key = {1};
    long deadline = System.nanoTime() + 10_000_000_000L;
    assertEquals(
        List.of(), router.readGroup("default", new ReadGroup(List.of(key, key), 9), deadline));
    assertEquals(
        List.of(new Outcome.Busy(Limit.PEER_QUEUE)),
        router.readGroup("default", ReadGroup.of(key), deadline));
  }

  @Test
  void withoutAPlanANewerMapIsWaitedFor() {
    peers.script =
        (_, request) -> {
          if (request.shard() == PARENT) {
            done();
            return MOVED;
          }
          return CREATED;
        };
    assertEquals(new Outcome.Created(1), write(10_000));
    assertEquals(List.of(PARENT, CHILD), peers.shardsAsked);
  }

  @Test
  void aShardThatServesAgainIsFoundThoughTheMapStaysTheSame() {
    var asked = new AtomicInteger();
    peers.script = (_, _) -> asked.incrementAndGet() < 3 ? MOVED : CREATED;
    assertEquals(new Outcome.Created(1), write(10_000));
    assertEquals(List.of(PARENT, PARENT, PARENT), peers.shardsAsked);
  }

  @Test
  void aChildThatIsNotThereIsNoReasonNotToAskTheParentAgain() {
    planned();
    var asked = new AtomicInteger();
    peers.script =
        (_, request) ->
            request.shard() == CHILD ? NOT_LEADER : asked.incrementAndGet() < 2 ? MOVED : CREATED;
    assertEquals(new Outcome.Created(1), write(10_000));
    assertEquals(List.of(PARENT, CHILD, PARENT), peers.shardsAsked);
  }

  @Test
  void aRequestThatNoShardServesInTimeIsCountedAsFailed() {
    planned();
    peers.script = (_, _) -> MOVED;
    assertEquals(new Outcome.NoLeader(), write(40));
    assertEquals(List.of(1L, 1L, 1L), counted(retryStats));
    assertTrue(peers.asked.size() <= 2 * (40 / 5 + 2), "asked " + peers.asked.size() + " times");
    assertEquals(new Outcome.NoLeader(), read(20));
    assertEquals(List.of(2L, 2L, 2L), counted(retryStats));
  }

  @Test
  void aWriteWithoutAWriterThatMayBeAppliedAtThePlannedChildIsNotRetried() {
    planned();
    peers.script =
        (_, request) -> request.shard() == PARENT ? MOVED : new PeerResponse.Lost("the lane broke");
    var reading =
        new Transaction(
            List.of(new Transaction.Get(bytes(HIGH)), put(HIGH, "v")), Optional.empty());

    assertEquals(new Outcome.Unknown(), router.write("default", reading, in(10_000)));
    assertEquals(2, peers.asked.size());
  }

  @Test
  void aRequestThatFindsItsOwnerAtOnceIsNotCountedAsRetried() {
    peers.script = (_, _) -> CREATED;
    write(10_000);
    assertEquals(List.of(1L, 0L, 0L), counted(retryStats));
  }

  /** It may wait minutes for a large snapshot. */
  @Test
  void aLocalReplicaWithoutStateIsNotWaitedFor(@TempDir Path folder) {
    try (var group =
        new TestGroup(folder, 3, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT)) {
      TestGroup.Member here = group.member(0);
      here.replica.machine().unload();
      local.add(group.shard, here.replica);
      peers.script = (_, _) -> new PeerResponse.Replied(read(MISSING));
      var beside = router(here.node, group.map, local);
      var stale = new Consistency.Stale(Optional.empty());
      for (Consistency kind : List.of(stale, Consistency.LINEARIZABLE)) {
        peers.asked.clear();
        assertEquals(MISSING, beside.read("default", bytes(HIGH), kind, in(10_000)));
        assertEquals(1, peers.asked.size());
        assertTrue(peers.asked.getFirst() != here.node);
      }
    }
  }

  @Test
  void aScanAsksTheChildForTheSplitOffRange() {
    planned();
    peers.script = (_, request) -> rows(request.shard() == PARENT ? LOWER : UPPER);
    assertTrue(router.scan("default", ALL, in(10_000)) instanceof ScanResult.Page);
    assertEquals(List.of(PARENT, CHILD), peers.shardsAsked);
    assertEquals(List.of(1L, 0L, 0L), counted(retryStats), "and waits for nothing");
  }

  @Test
  void aScanWithinATagAsksTheChildIfTheOwnersAnswerLacksItsHash() {
    planned();
    peers.script = (_, request) -> rows(request.shard() == PARENT ? LOWER : UPPER);
    KeyRange tag = KeyRange.prefix(("{" + HIGH + "}").getBytes(StandardCharsets.UTF_8));
    assertTrue(router.scan("default", ALL.within(tag), in(10_000)) instanceof ScanResult.Page);
    assertEquals(List.of(PARENT, CHILD), peers.shardsAsked);
  }

  @Test
  void aScanWithoutMemoryForItsRowsWaitsForItAndReadsThemAgain() {
    var large = new ScanResult.Row(new byte[1], new byte[1 << 20], 1);
    var holder = local.scanMemory().open("default");
    while (holder.add(1 << 18)) {}
    peers.script =
        (_, _) ->
            new PeerResponse.Replied(
                ReplyCodec.encode(
                    new ShardScan.Rows(HashRange.ALL, List.of(large), ShardScan.Rest.NOTHING)));
    assertEquals(
        new ScanResult.Refused(new Outcome.Busy(Limit.SCAN_MEMORY)),
        router.scan("default", ALL, in(30)));
    CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS).execute(holder::close);
    assertEquals(
        1,
        assertInstanceOf(ScanResult.Page.class, router.scan("default", ALL, in(60_000)))
            .rows()
            .size());
  }

  @Test
  void aScanWithAHoleGoesOnAtAnotherReplica() {
    var first = new AtomicLong();
    peers.script =
        (node, _) -> {
          first.compareAndSet(0, node);
          return rows(node == first.get() ? LOWER : HashRange.ALL);
        };
    assertTrue(router.scan("default", ALL, in(10_000)) instanceof ScanResult.Page);
  }

  @Test
  void whileOneShardFailsAScanAsksNoOtherAgain() {
    done();
    peers.script =
        (_, request) ->
            shardsOf(request).contains(CHILD)
                ? new PeerResponse.Replied(
                    ReplyCodec.encode(new ShardScan.Unavailable(List.of(CHILD))))
                : rows(LOWER);
    assertEquals(
        new ScanResult.Refused(new Outcome.NoLeader()), router.scan("default", ALL, in(200)));
    assertEquals(1, Collections.frequency(peers.shardsAsked, PARENT));
  }

  @Test
  void aScanWithAHoleIsTriedAgainWithANewerMap() {
    peers.script =
        (_, request) -> {
          if (map.state().orElseThrow().version() == 1) {
            done();
          }
          return rows(shardsOf(request).contains(CHILD) ? HashRange.ALL : LOWER);
        };
    assertTrue(router.scan("default", ALL, in(10_000)) instanceof ScanResult.Page);
    assertEquals(2, peers.asked.size());
    assertEquals(List.of(1L, 1L, 0L), counted(retryStats));
  }

  @Test
  void aScanThatIsNeverWholeIsNoPage() {
    peers.script = (_, _) -> rows(LOWER);
    assertEquals(
        new ScanResult.Refused(new Outcome.NoLeader()), router.scan("default", ALL, in(30)));
    assertEquals(List.of(1L, 1L, 1L), counted(retryStats));
  }

  /** Otherwise it asks for a shard that no longer exists until its deadline. */
  @Test
  void aScanOfAShardThatIsGoneGoesOnWithANewerMap() {
    done();
    peers.script =
        (_, request) -> {
          if (shardsOf(request).contains(CHILD)) {
            merged();
            return new PeerResponse.NotTaken("it isn't here any more");
          }
          return rows(map.state().orElseThrow().version() == 2 ? LOWER : HashRange.ALL);
        };
    assertTrue(router.scan("default", ALL, in(10_000)) instanceof ScanResult.Page);
  }

  @Test
  void theLongestRetrySinceAnyTimeIsKnown() {
    var retryStats = new RetryStats();
    long second = 1_000_000_000;
    retryStats.ended(0, 5 * second);
    retryStats.ended(6 * second, 7 * second);
    retryStats.failed(6 * second, 8 * second);
    retryStats.ended(9 * second, 10 * second);
    assertEquals(5 * second, retryStats.longestNanosSince(5 * second));
    assertEquals(2 * second, retryStats.longestNanosSince(5 * second + 1));
    assertEquals(1 * second, retryStats.longestNanosSince(9 * second));
    assertEquals(0, retryStats.longestNanosSince(10 * second + 1));
    for (int i = 0; i < 1_000; i++) { // they waited for the same event
      retryStats.ended(11 * second + i, 20 * second);
    }
    assertEquals(9 * second, retryStats.longestNanosSince(0));
    for (long i = 21; i < 21 + 1_000; i++) {
      retryStats.ended(0, i * second);
      assertEquals(i * second, retryStats.longestNanosSince(i * second));
    }
  }

  /** The map has a planned child for the upper half, and a parent that still owns all. */
  private void planned() {
    shards(
        2,
        parent(HashRange.ALL, new ShardChange.Split(UPPER.from(), CHILD)),
        child(ShardPhase.PLANNED));
  }

  /** The map has the finished split. */
  private void done() {
    shards(2, parent(LOWER, ShardChange.NONE), child(ShardPhase.ACTIVE));
  }

  /** The map has the merge that undid the split. */
  private void merged() {
    shards(3, parent(HashRange.ALL, ShardChange.NONE));
  }

  private void shards(long version, ShardDescriptor... shards) {
    ClusterState before = map.state().orElseThrow();
    List<ShardDescriptor> all = new ArrayList<>(List.of(before.shards().getFirst()));
    all.addAll(List.of(shards));
    map.update(
        new ClusterState(
            version,
            before.clusterId(),
            before.nodes(),
            before.keyspaces(),
            all,
            List.of(),
            List.of(),
            before.next(),
            List.of(),
            List.of(),
            before.level(),
            before.access(),
            before.restores(),
            List.of(),
            before.topology(),
            0,
            before.recoveries()));
  }

  private ShardDescriptor parent(HashRange range, ShardChange shardChange) {
    ShardDescriptor before = map.state().orElseThrow().shard(PARENT).orElseThrow();
    return new ShardDescriptor(
        PARENT,
        before.keyspace(),
        range,
        2,
        before.replicas(),
        shardChange,
        ShardPhase.ACTIVE,
        ShardSettings.INITIAL,
        DeletionBounds.NONE,
        ShardComparison.NONE);
  }

  private ShardDescriptor child(ShardPhase phase) {
    ShardDescriptor parent = map.state().orElseThrow().shard(PARENT).orElseThrow();
    List<Placement> replicas =
        parent.replicas().stream()
            .map(place -> new Placement(place.replica() + 50, place.node(), place.standing()))
            .toList();
    return new ShardDescriptor(
        CHILD,
        parent.keyspace(),
        UPPER,
        1,
        replicas,
        ShardChange.NONE,
        phase,
        ShardSettings.INITIAL,
        DeletionBounds.NONE,
        ShardComparison.NONE);
  }

  private static List<Long> counted(RetryStats retryStats) {
    return List.of(retryStats.requests(), retryStats.retried(), retryStats.failures());
  }

  private static List<Long> shardsOf(ForwardedRequest scan) {
    return ((ForwardedRequest.Scan) scan).shards();
  }

  private static PeerResponse rows(HashRange covered) {
    return new PeerResponse.Replied(
        ReplyCodec.encode(new ShardScan.Rows(covered, List.of(), ShardScan.Rest.NOTHING)));
  }

  private static byte[] read(Outcome.OfRead outcome) {
    return ReplyCodec.encode(new ShardRead.Answered(outcome));
  }

  private Outcome.OfWrite write(long millis) {
    return router.write("default", put(HIGH, "v"), in(millis));
  }

  private Outcome.OfRead read(long millis) {
    return router.read("default", bytes(HIGH), Consistency.LINEARIZABLE, in(millis));
  }

  private static long in(long millis) {
    return System.nanoTime() + Duration.ofMillis(millis).toNanos();
  }
}
