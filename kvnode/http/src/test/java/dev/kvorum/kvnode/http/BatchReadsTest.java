package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The store has two shards: for keys of even and of odd length. */
class BatchReadsTest {

  @AutoClose
  private final TestServers fake =
      new TestServers(
          new HttpLimits(
              1 << 10,
              1 << 20,
              10_000,
              new HttpLimits.Concurrency(100, 1000, 3 << 20),
              HttpLimits.Timeouts.DEFAULT));

  @Test
  void readsOfOneShardAreOneGroupEvenIfTheyRepeatAKey() throws IOException {
    batch(Stream.of("a", "bb", "c", "a", "dd").map(BatchReadsTest::get));
    assertEquals(List.of("a a c", "bb dd"), groups());
  }

  @Test
  void aReadAfterAWriteOfItsKeyIsInALaterGroup() throws IOException {
    List<String> answers =
        batch(Stream.of(get("a"), "{\"key\":\"a\",\"value\":\"x\"}", get("a"), get("a")));
    assertEquals(List.of("a", "a a"), groups());
    assertTrue(answers.getFirst().contains("404"), answers.getFirst());
    assertEquals("{\"status\":200,\"etag\":\"\\\"1\\\"\",\"value\":\"x\"}", answers.get(3));
  }

  /** Were memory not given back, later batches would read line by line, without groups. */
  @Test
  void valuesThatDoNotFitTheirGroupAreReadAgain() throws IOException {
    for (int round = 0; round < 15; round++) {
      assertEquals(List.of("0 1 2 2 3 4", "4"), groupsWithValuesOf(50_000));
    }
  }

  /** Small values give their memory back in one sum, which must not be forgotten at the end. */
  @Test
  void smallValuesGiveAllTheirMemoryBack() throws IOException {
    for (int round = 0; round < 300; round++) {
      assertEquals(List.of("0 1 2 2 3 4"), groupsWithValuesOf(2_500));
    }
  }

  /** Only one group at a time has memory here, so each batch leaves places unused. */
  @Test
  void placesThatNoLineTookAreGivenBack() throws IOException {
    var little = new HttpLimits.Concurrency(100, 16, 100_000);
    var limits = new HttpLimits(1 << 10, 1 << 20, 10_000, little, HttpLimits.Timeouts.DEFAULT);
    try (var small = new TestServers(limits)) {
      for (int round = 0; round < 10; round++) {
        small.client("POST /kv/default", String.join("\n", get("a"), get("bb"), get("c")));
      }
      small.store.readGroups.clear();
      small.client("POST /kv/default", String.join("\n", get("a"), get("c")));
      assertEquals(
          List.of(2), small.store.readGroups.stream().map(group -> group.keys().size()).toList());
    }
  }

  @Test
  void largeValuesAreReadOneByOne() throws IOException {
    assertEquals(List.of("0 1 2 2 3 4"), groupsWithValuesOf(400_000));
  }

  /** The largest of these values fits no group. */
  @ParameterizedTest
  @CsvSource({"65536, 200", "65537, 413", "400000, 413"})
  void aBatchThatPrefersSmallValuesGetsOnlyThese(int bytes, int status) throws IOException {
    for (int key = 0; key < 9; key++) {
      byte[] value = new byte[key % 4 == 0 ? 1 : bytes];
      fake.store.rows.put(RawConnection.latin1("" + key), new FakeStore.Row(value, key));
    }
    String head = "POST /kv/default\r\nPrefer: short-lock-wait, small-values";
    String gets =
        IntStream.range(0, 9).mapToObj(key -> get("" + key)).collect(Collectors.joining("\n"));
    assertEquals(
        IntStream.range(0, 9)
            .mapToObj(key -> "{\"status\":" + (key % 4 == 0 ? 200 : status))
            .toList(),
        fake.client(head, gets).text().lines().limit(9).map(line -> line.split(",")[0]).toList());
    assertTrue(fake.client(head, get("1")).text().startsWith("{\"status\":200"), "a line alone");
  }

  private List<String> groupsWithValuesOf(int bytes) throws IOException {
    for (int key = 0; key < 5; key++) {
      fake.store.rows.put(
          RawConnection.latin1("" + key),
          new FakeStore.Row(RawConnection.latin1("v".repeat(bytes)), key));
    }
    fake.store.readGroups.clear();
    List<String> answers = batch(IntStream.of(0, 1, 2, 2, 3, 4).mapToObj(key -> get("" + key)));
    assertEquals(
        "012234",
        answers.stream()
            .limit(6)
            .map(line -> line.substring(24, 25))
            .collect(Collectors.joining()));
    return groups();
  }

  @Test
  void eachLineCountsInTheMetricsByItsOwnOutcome() throws IOException {
    fake.store.writes = Optional.of(Outcome.NoLeader::new);
    batch(Stream.of(get("a"), get("b"), "{\"key\":\"c\",\"value\":\"x\"}"));
    assertEquals(
        List.of(
            "kvorum_batch_lines_total{operation=\"get\",outcome=\"not_found\",} 2.0",
            "kvorum_batch_lines_total{operation=\"put\",outcome=\"refused\",} 1.0"),
        fake.admin("GET /metrics")
            .text()
            .lines()
            .filter(line -> line.startsWith("kvorum_batch_lines_total") && !line.endsWith(" 0.0"))
            .sorted()
            .toList());
  }

  private static String get(String key) {
    return "{\"op\":\"get\",\"key\":\"%s\"}".formatted(key);
  }

  private List<String> batch(Stream<String> lines) throws IOException {
    return fake.client("POST /kv/default", lines.collect(Collectors.joining("\n")))
        .text()
        .lines()
        .toList();
  }

  private List<String> groups() {
    return fake.store.readGroups.stream()
        .map(
            group ->
                group.keys().stream()
                    .map(key -> new String(key, StandardCharsets.UTF_8))
                    .collect(Collectors.joining(" ")))
        .sorted()
        .toList();
  }
}
