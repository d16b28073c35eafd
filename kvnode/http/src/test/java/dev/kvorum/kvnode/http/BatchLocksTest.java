package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.http.common.HttpOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lines for one shard, where the keys X and Y are locked, a is free, and L has a large value. */
class BatchLocksTest {
  private static final String GET = "\"op\":\"get\"";
  private static final String PUT = "\"value\":\"x\"";
  private static final String TOUCH = "\"op\":\"touch\",\"ttl\":\"1h\"";
  private static final String SHORT_WAIT = "\r\nPrefer: short-lock-wait";

  private final HeapBudget heap = HeapBudget.ofHeap(512 << 20);
  private final TestServers fake = new TestServers(HttpOptions.onAnyPort().with(heap));

  @BeforeEach
  void fill() {
    fake.store.locked.addAll(Set.of("X", "Y"));
    for (String key : List.of("X", "Y", "a", "L")) {
      var row =
          new FakeStore.Row(RawConnection.latin1(key.repeat(key.equals("L") ? 300_000 : 1)), 1);
      fake.store.rows.put(RawConnection.latin1(key), row);
    }
  }

  @AfterEach
  void allMemoryIsGivenBack() {
    assertEquals(0, fake.servers.drain(Duration.ofSeconds(30)).cutOff());
    assertEquals(0, heap.account(HeapShare.REQUESTS).usedBytes());
  }

  /** All orders of three keys that have a locked one. */
  static Stream<String> batches() {
    return IntStream.range(0, 64)
        .mapToObj(
            n -> "" + "XYaL".charAt(n & 3) + "XYaL".charAt(n >> 2 & 3) + "XYaL".charAt(n >> 4))
        .filter(
            keys ->
                keys.contains("X")
                    && (!keys.contains("Y") || keys.indexOf('X') < keys.indexOf('Y')));
  }

  @ParameterizedTest
  @MethodSource("batches")
  void withAShortWaitOnlyTheLockedLinesAreRefusedAndSoon(String keys) throws IOException {
    long began = System.nanoTime();
    assertEquals(expected(keys), statuses("?timeout=60s" + SHORT_WAIT, keys));
    assertTrue(System.nanoTime() - began < Duration.ofSeconds(4).toNanos(), "a line has waited");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Xa", "aXYa", "XaXL"})
  void theFreeLinesAreReadAlthoughALockedLineTakesAllTheTime(String keys) throws IOException {
    long began = System.nanoTime();
    assertEquals(expected(keys), statuses("?timeout=2s", keys));
    assertTrue(System.nanoTime() - began >= Duration.ofSeconds(2).toNanos(), "it has not waited");
  }

  @Test
  void aLockedLineGetsItsValueWhenTheLockEnds() throws IOException {
    CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS).execute(fake.store.locked::clear);
    assertEquals("200 200 200 200", statuses("", "XaYX"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Y", "L"})
  void aShortLockEndsWhileALineBeforeItIsStuck(String key) throws IOException {
    fake.store.locked.add(key);
    CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS)
        .execute(() -> fake.store.locked.remove(key));
    assertEquals("in-transaction 200 200", statuses("?timeout=4s", "X" + key + key));
  }

  @ParameterizedTest
  @ValueSource(strings = {GET, PUT, TOUCH})
  void moreLockedKeysThanLinesUnderWayLeaveRoomForAFreeOne(String operation) throws IOException {
    String keys =
        IntStream.range(0x100, 0x280).mapToObj(Character::toString).collect(Collectors.joining());
    fake.store.locked.addAll(List.of(keys.split("")));
    assertEquals(
        "in-transaction ".repeat(keys.length()) + "200",
        statuses(operation, "?timeout=3s", keys + "a"));
  }

  @ParameterizedTest
  @ValueSource(strings = {PUT, TOUCH})
  void aWriteWaitsForItsLockUnlessItsBatchPrefersAShortWait(String operation) throws IOException {
    assertEquals("in-transaction 200", statuses(operation, SHORT_WAIT, "Xa"));
    CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS).execute(fake.store.locked::clear);
    assertEquals("200 200", statuses(operation, "", "Xa"));
  }

  private static String expected(String keys) {
    return keys.replaceAll("[aL]", "200 ").replaceAll("[XY]", "in-transaction ").strip();
  }

  private String statuses(String options, String keys) throws IOException {
    return statuses(GET, options, keys);
  }

  private String statuses(String operation, String options, String keys) throws IOException {
    String lines =
        keys.chars()
            .mapToObj(key -> "{%s,\"key\":\"\\u%04x\"}".formatted(operation, key))
            .collect(Collectors.joining("\n"));
    return fake.client("POST /kv/default" + options, lines)
        .text()
        .lines()
        .limit(keys.length())
        .map(line -> line.contains("in-transaction") ? "in-transaction" : line.substring(10, 13))
        .collect(Collectors.joining(" "));
  }
}
