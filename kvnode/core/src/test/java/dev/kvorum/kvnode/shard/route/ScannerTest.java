package dev.kvorum.kvnode.shard.route;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.Projection;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** safety rule 23. */
class ScannerTest {

  private static final int MUCH = 1 << 20;

  private static final ScanRequest SOME =
      new ScanRequest(KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 100, MUCH);

  private final Scanner scanner = new Scanner(Thread::startVirtualThread);

  @Test
  void walkingAllPagesGivesEveryKeyOnceAndInOrder() {
    for (long seed = 0; seed < 150; seed++) {
      var random = new SplittableRandom(seed);
      List<ShardDescriptor> shards = shards(random.nextInt(1, 5 * Scanner.WAVE_SHARDS));
      NavigableMap<String, String> all = new TreeMap<>();
      for (int i = random.nextInt(300); i > 0; i--) {
        all.put(anyKey(random), "v".repeat(random.nextInt(30)));
      }
      Direction direction = random.nextBoolean() ? Direction.FORWARD : Direction.REVERSE;
      KeyRange range = random.nextBoolean() ? KeyRange.ALL : new KeyRange(bytes("b"), bytes("x"));
      int rowsMax = random.nextInt(1, 60);
      int bytesMax = random.nextBoolean() ? MUCH : random.nextInt(1, 300);
      List<String> walked =
          walk(
              shards,
              all,
              new ScanRequest(range, direction, Consistency.LINEARIZABLE, rowsMax, bytesMax));
      NavigableMap<String, String> within =
          range == KeyRange.ALL ? all : all.subMap("b", true, "x", false);
      List<String> expected =
          new ArrayList<>(
              direction == Direction.FORWARD ? within.keySet() : within.descendingKeySet());
      assertEquals(expected, walked, "seed " + seed);
    }
  }

  @Test
  void aPageHoldsAtMostItsRowsAndEndsWithTheRowThatExceedsItsBytes() {
    NavigableMap<String, String> all = new TreeMap<>();
    for (int i = 10; i < 50; i++) {
      all.put("k" + i, "0123456789");
    }
    List<ShardDescriptor> shards = shards(4);
    ScanRequest rows =
        new ScanRequest(KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 7, MUCH);
    assertEquals(7, page(shards, all, rows).rows().size());
    ScanRequest few =
        new ScanRequest(KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 100, 30);
    assertEquals(List.of("k10", "k11", "k12"), keys(page(shards, all, few)));
    ScanRequest one =
        new ScanRequest(KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 100, 1);
    assertEquals(List.of("k10"), keys(page(shards, all, one)));
  }

  @Test
  void thePageThatReachesTheEndSaysSo() {
    NavigableMap<String, String> all = new TreeMap<>();
    all.put("a", "");
    all.put("b", "");
    ScanRequest exactly =
        new ScanRequest(KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 2, MUCH);
    assertEquals(Optional.empty(), page(shards(3), all, exactly).more());
    assertEquals(Optional.empty(), page(shards(3), new TreeMap<>(), exactly).more());
  }

  /** Beyond the end of its answer a shard may have more keys, which no other answer shows. */
  @Test
  void rowsBeyondTheEndOfAnAnswerThatHasMoreAreLeftOut() {
    List<ShardDescriptor> shards = shards(2);
    ScanRequest request =
        new ScanRequest(KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 10, MUCH);
    ScanResult result =
        page(
            shards,
            request,
            (shard, _) ->
                shard.id() == 1
                    ? new ShardScan.Rows(
                        shard.range(), List.of(row("a"), row("m")), ShardScan.Rest.MORE)
                    : new ShardScan.Rows(
                        shard.range(), List.of(row("b"), row("z")), ShardScan.Rest.NOTHING));
    ScanResult.Page page = (ScanResult.Page) result;
    assertEquals(List.of("a", "b", "m"), keys(page));
    assertEquals("m\0", new String(page.more().orElseThrow().start(), StandardCharsets.UTF_8));
  }

  @Test
  void aPageThatEndsInAFolderSkipsItOnlyIfItHasARowOfIt() {
    var folders = new Projection(Projection.Content.SIZES, 0, bytes("/"));
    var listing =
        new ScanRequest(
            SOME.range(),
            SOME.direction(),
            SOME.consistency(),
            SOME.rowsMax(),
            SOME.bytesMax(),
            folders);
    for (String live : List.of("a", "m/1")) {
      var page =
          (ScanResult.Page)
              page(
                  shards(2),
                  listing,
                  (shard, _) ->
                      shard.id() == 1
                          ? new ShardScan.Deleted(shard.range(), bytes("m/5"))
                          : new ShardScan.Rows(
                              shard.range(), List.of(row(live)), ShardScan.Rest.NOTHING));
      assertEquals(live.equals("a"), page.more().orElseThrow().contains(bytes("m/6")));
    }
  }

  /** So a client gets on where very many keys in a row are deleted. */
  @Test
  void aPageMayEndAmongDeletedKeys() {
    for (Direction direction : Direction.values()) {
      ScanRequest request =
          new ScanRequest(KeyRange.ALL, direction, Consistency.LINEARIZABLE, 10, MUCH);
      ScanResult.Page page =
          (ScanResult.Page)
              page(
                  shards(2),
                  request,
                  (shard, _) ->
                      shard.id() == 1
                          ? new ShardScan.Deleted(shard.range(), row("m").key())
                          : new ShardScan.Rows(
                              shard.range(),
                              List.of(row(direction == Direction.FORWARD ? "z" : "a")),
                              ShardScan.Rest.NOTHING));
      assertEquals(List.of(), keys(page));
      KeyRange more = page.more().orElseThrow();
      assertEquals(
          direction == Direction.FORWARD ? "m\0 to " : " to m",
          new String(more.start(), StandardCharsets.UTF_8)
              + " to "
              + (direction == Direction.FORWARD
                  ? ""
                  : new String(more.end(), StandardCharsets.UTF_8)));
    }
  }

  @Test
  void streamsThatOverlapOrLeaveAHoleMakeNoPage() {
    List<ShardDescriptor> shards = shards(2);
    long half = HashRange.END / 2;
    Optional<ScanResult> noPage = Optional.empty();
    assertEquals(
        noPage, covering(shards, new HashRange(0, half), new HashRange(half + 1, HashRange.END)));
    assertEquals(
        noPage, covering(shards, new HashRange(0, half + 1), new HashRange(half, HashRange.END)));
    assertEquals(noPage, covering(shards, HashRange.ALL, HashRange.ALL));
    assertEquals(noPage, covering(shards, new HashRange(0, half), new HashRange(0, half)));
    assertTrue(
        covering(shards, new HashRange(half, HashRange.END), new HashRange(0, half)).orElseThrow()
            instanceof ScanResult.Page);
  }

  @Test
  void aShardThatShowsNothingLeavesAHole() {
    Scanner.ShardScanner<ShardDescriptor> frozen =
        (shard, _) ->
            shard.id() == 2
                ? new ShardScan.KeyNotInShard()
                : new ShardScan.Rows(shard.range(), List.of(), ShardScan.Rest.NOTHING);
    assertEquals(Optional.empty(), scanner.page(shards(2), SOME, frozen));
  }

  @Test
  void theRefusalOfOneShardRefusesThePage() {
    ScanRequest request =
        new ScanRequest(KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 10, MUCH);
    ScanResult result =
        page(
            shards(3),
            request,
            (shard, _) ->
                shard.id() == 3
                    ? new ShardScan.Refused(new Outcome.Busy(Limit.REPLICA_QUEUE))
                    : new ShardScan.Rows(shard.range(), List.of(), ShardScan.Rest.NOTHING));
    assertEquals(new ScanResult.Refused(new Outcome.Busy(Limit.REPLICA_QUEUE)), result);
  }

  @Test
  void aShardThatFailsEndsTheScan() {
    ScanRequest request =
        new ScanRequest(KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 10, MUCH);
    Scanner.ShardScanner<ShardDescriptor> failing =
        (shard, _) -> {
          if (shard.id() == 2) {
            throw new IllegalStateException("its engine is closed");
          }
          return new ShardScan.Rows(shard.range(), List.of(), ShardScan.Rest.NOTHING);
        };
    assertThrows(IllegalStateException.class, () -> page(shards(2), request, failing));
  }

  @Test
  void theShardsShareThePageBetweenThem() {
    ScanRequest request =
        new ScanRequest(KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 512, MUCH);
    List<ScanRequest> parts = java.util.Collections.synchronizedList(new ArrayList<>());
    page(
        shards(64),
        request,
        (shard, part) -> {
          parts.add(part);
          return new ShardScan.Rows(shard.range(), List.of(), ShardScan.Rest.NOTHING);
        });
    assertEquals(64, parts.size());
    assertTrue(
        parts.stream().mapToLong(ScanRequest::bytesMax).sum() < 4L * MUCH,
        parts.getFirst().toString());
    assertTrue(
        parts.stream().mapToLong(ScanRequest::rowsMax).sum() < 4L * 512,
        parts.getFirst().toString());
  }

  /** Otherwise a page of a few megabytes needs that much memory for each shard. */
  @Test
  void ofLargeRowsFewAreFetchedAndFewerAreKept() {
    NavigableMap<String, String> all = new TreeMap<>();
    for (int i = 1000; i < 3000; i++) {
      all.put("k" + i, "v".repeat(MUCH / 16));
    }
    var fetched = new AtomicInteger();
    ScanRequest request =
        new ScanRequest(KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 512, MUCH / 16);
    ScanResult result =
        page(
            shards(64),
            request,
            (shard, part) -> {
              ShardScan scan = scan(shard, all, part);
              fetched.addAndGet(((ShardScan.Rows) scan).rows().size());
              return scan;
            });
    assertEquals(List.of("k1000"), keys((ScanResult.Page) result));
    assertTrue(fetched.get() <= 3 * Scanner.WAVE_SHARDS, fetched + " rows for a page of one");
  }

  /** With a few large values under a prefix, the shards that are asked first may have none. */
  @Test
  void whereTheFirstShardsHaveNoRowsNotAllOthersAreAskedAtOnce() {
    var asked = new AtomicInteger();
    var large = new AtomicInteger();
    page(
        shards(64),
        SOME,
        (shard, part) -> {
          List<ScanResult.Row> rows =
              asked.incrementAndGet() > Scanner.WAVE_SHARDS && part.range().equals(KeyRange.ALL)
                  ? List.of(new ScanResult.Row(bytes("k"), new byte[MUCH], 1))
                  : List.of();
          large.addAndGet(rows.size());
          return new ShardScan.Rows(shard.range(), rows, ShardScan.Rest.NOTHING);
        });
    assertTrue(large.get() <= 4 * Scanner.WAVE_SHARDS, large + " rows for a page of one");
  }

  /** Each wave takes as long as the shards' leaders need to confirm that they lead. */
  @Test
  void ofSmallRowsAllButTheFirstShardsAreAskedAtOnce() {
    int shards = 64;
    var others = new CountDownLatch(shards - Scanner.WAVE_SHARDS);
    var asked = new AtomicInteger();
    page(
        shards(shards),
        SOME,
        (shard, _) -> {
          if (asked.incrementAndGet() > Scanner.WAVE_SHARDS) {
            others.countDown();
            assertTrue(awaited(others), "it is asked only after others have answered");
          }
          return new ShardScan.Rows(shard.range(), List.of(row("k")), ShardScan.Rest.NOTHING);
        });
  }

  private static boolean awaited(CountDownLatch latch) {
    try {
      return latch.await(5, TimeUnit.MINUTES);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private List<String> walk(
      List<ShardDescriptor> shards, NavigableMap<String, String> all, ScanRequest first) {
    List<String> walked = new ArrayList<>();
    Optional<KeyRange> left = Optional.of(first.range());
    while (left.isPresent()) {
      var request =
          new ScanRequest(
              left.get(),
              first.direction(),
              first.consistency(),
              first.rowsMax(),
              first.bytesMax());
      ScanResult.Page page = page(shards, all, request);
      assertTrue(page.rows().size() <= first.rowsMax());
      assertTrue(page.more().isEmpty() || !page.rows().isEmpty(), "a page goes on or ends");
      walked.addAll(keys(page));
      left = page.more();
    }
    return walked;
  }

  private ScanResult.Page page(
      List<ShardDescriptor> shards, NavigableMap<String, String> all, ScanRequest request) {
    return (ScanResult.Page) page(shards, request, (shard, part) -> scan(shard, all, part));
  }

  private ScanResult page(
      List<ShardDescriptor> shards,
      ScanRequest request,
      Scanner.ShardScanner<ShardDescriptor> shardScanner) {
    return scanner.page(shards, request, shardScanner).orElseThrow();
  }

  private Optional<ScanResult> covering(
      List<ShardDescriptor> shards, HashRange first, HashRange second) {
    ScanRequest request =
        new ScanRequest(KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, 10, MUCH);
    return scanner.page(
        shards,
        request,
        (shard, _) ->
            new ShardScan.Rows(
                shard.id() == 1 ? first : second, List.of(), ShardScan.Rest.NOTHING));
  }

  /** The simplest possible shard. */
  private static ShardScan scan(
      ShardDescriptor shard, NavigableMap<String, String> all, ScanRequest part) {
    List<ScanResult.Row> rows = new ArrayList<>();
    long bytes = 0;
    var inOrder = part.direction() == Direction.FORWARD ? all : all.descendingMap();
    for (var pair : inOrder.entrySet()) {
      byte[] key = bytes(pair.getKey());
      if (!shard.range().contains(PartitionKey.hash(key)) || !part.range().contains(key)) {
        continue;
      }
      if (rows.size() >= part.rowsMax() || bytes >= part.bytesMax()) {
        return new ShardScan.Rows(shard.range(), rows, ShardScan.Rest.MORE);
      }
      rows.add(new ScanResult.Row(key, bytes(pair.getValue()), 1));
      bytes += key.length + pair.getValue().length();
    }
    return new ShardScan.Rows(shard.range(), rows, ShardScan.Rest.NOTHING);
  }

  private static String anyKey(SplittableRandom random) {
    var key = new StringBuilder();
    for (int i = random.nextInt(1, 4); i > 0; i--) {
      key.append((char) ('a' + random.nextInt(26)));
    }
    return key.toString();
  }

  private static ScanResult.Row row(String key) {
    return new ScanResult.Row(bytes(key), new byte[0], 1);
  }

  private static List<String> keys(ScanResult.Page page) {
    return page.rows().stream().map(row -> new String(row.key(), StandardCharsets.UTF_8)).toList();
  }

  private static List<ShardDescriptor> shards(int count) {
    return ClusterMap.initialState(TestGroup.record(1, 1, count))
        .shardsOf(ClusterState.DEFAULT_KEYSPACE);
  }
}
