package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.client.Change;
import dev.kvorum.client.From;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.Range;
import dev.kvorum.client.Version;
import dev.kvorum.client.WatchListener;
import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Increments, restores to a time and watches of all changes, with real nodes. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class IncrementProcessTest {
  private static final int ACCOUNTS = 40;
  private static final int INCREMENTS = 20;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @AutoClose private ProcessCluster cluster;

  @Test
  void eachPointOfABankHasItsSumAndAWatchHasEachTransfer() throws Exception {
    start(3);
    kv("keyspaces create bank --shards 3 --history 1h --history-keeps values");
    try (Kvorum client = client()) {
      Keyspace bank = client.keyspace("bank");
      IntStream.range(0, ACCOUNTS).forEach(account -> bank.put("a" + account, "0"));
      var copy = new Copy();
      bank.watchAll("", From.START, copy);
      ProcessCluster.await("the list", () -> copy.balances.size() == ACCOUNTS);
      var isOver = new AtomicBoolean();
      var transfers = CompletableFuture.supplyAsync(() -> transferUntil(isOver, bank));
      List<String> points = new ArrayList<>(List.of(create("").path("id").asText()));
      for (int i = 0; i < INCREMENTS; i++) {
        switch (i) {
          case 4 -> kv("keyspaces set bank --shards 5");
          case 8 -> cluster.kill(2);
          case 12 -> cluster.start(2);
          case 16 -> kv("keyspaces set bank --shards 2");
          default -> {}
        }
        JsonNode made = create(" --incremental");
        assertEquals("[]", made.path("whole").toString());
        points.add(made.path("id").asText());
      }
      isOver.set(true);

      int changes = ACCOUNTS + 2 * transfers.get();
      ProcessCluster.await("all changes", () -> copy.applied.get() >= changes);
      assertEquals(changes, copy.applied.get());
      assertEquals(balances(bank), copy.balances);
      Set<Map<String, Long>> states = new HashSet<>();
      for (String point : points) {
        String name = "at-" + points.indexOf(point);
        kv("backup restore " + point + in() + " --keyspace bank --shards 1 --as " + name);
        Map<String, Long> restored = balances(client.keyspace(name));
        assertEquals(ACCOUNTS, restored.size());
        assertEquals(0, restored.values().stream().mapToLong(Long::longValue).sum(), point);
        states.add(restored);
      }
      assertTrue(states.size() > INCREMENTS / 2, "the points differ");
    }
  }

  @Test
  void aMistakeIsUndoneOnEachEngineAndOtherKeyspacesComeFromTheFullBackup() throws Exception {
    start(1);
    List<String> engines = List.of("memory", "rocksdb", "lmdb", "leveldb");
    assertFails(
        3,
        "keeps no values",
        "keyspaces create m --engine memory --history 1h --history-keeps values");
    assertFails(2, "needs a history", "keyspaces set default --history-keeps renewals");
    kv("put plain old");
    assertEquals("cut", create(" --incremental").path("source").asText());
    assertFails(3, "no keyspace has increments", "backup create --incremental --to " + backups());
    for (String engine : engines) {
      kv(
          "keyspaces create %1$s --engine %1$s --history 1h --history-keeps %2$s"
              .formatted(engine, engine.equals("memory") ? "renewals" : "values"));
      kv("put --keyspace %s --ttl 1h kept 1".formatted(engine));
      kv("put --keyspace %s gone 1".formatted(engine));
    }
    assertEquals(engines.size(), create(" --incremental").path("whole").size());
    Map<String, String> exports = new HashMap<>();
    for (String engine : engines) {
      try (Kvorum client = client()) {
        assertTrue(client.keyspace(engine).touch("kept", Duration.ofHours(3)));
      }
      kv("delete --keyspace %s gone".formatted(engine));
      kv("put --keyspace %s new 1".formatted(engine));
      exports.put(engine, export(engine));
    }
    kv("put plain new");
    JsonNode point = create(" --incremental");
    assertEquals(
        "[] [{\"name\":\"default\",\"reason\":\"no-renewals\"}]",
        point.path("whole") + " " + point.path("leftOut"));
    Instant mistake =
        Instant.ofEpochMilli(point.path("atMillis").asLong())
            .plusSeconds(2)
            .truncatedTo(ChronoUnit.SECONDS);
    ProcessCluster.await("the time of the mistake", () -> Instant.now().isAfter(mistake));
    engines.forEach(engine -> kv("delete --keyspace %s kept".formatted(engine)));
    create(" --incremental");

    String said = run(0, "backup restore --all --replace --before " + mistake + in()).err();

    assertTrue(said.contains("keyspace lmdb: increment " + point.path("id").asText()), said);
    assertTrue(said.contains("keyspace default: backup "), said);
    engines.forEach(engine -> assertEquals(exports.get(engine), export(engine)));
    assertEquals("old", kv("get plain").strip());
    assertEquals(engines.size(), create(" --incremental").path("whole").size());
  }

  @Test
  void noIncrementFollowsALinkThatIsMissingOrDamaged() throws Exception {
    start(1);
    kv("keyspaces set default --history 1h --history-keeps renewals");
    create("");
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      kv("put k" + i + " v");
      ids.add(create(" --incremental").path("id").asText());
    }

    Files.writeString(file(ids.get(1) + "/default/000001.ndjson.gz"), "other");
    assertFails(
        3, "increment " + ids.get(1) + " is damaged", "backup restore latest --replace" + in());
    assertEquals(3, kv("export").lines().count());
    assertFails(3, "increment " + ids.get(1) + " is damaged", "backup verify latest" + in());
    assertEquals(2, create(" --incremental").path("rows").asInt());
    assertEquals(3, kv("backup cat latest" + in()).lines().count());

    Files.delete(file(ids.getFirst() + "/manifest.json"));
    assertFails(3, "manifest.json is missing", "backup restore latest --replace" + in());
    assertEquals("[\"default\"]", create(" --incremental").path("whole").toString());
    kv("backup verify latest" + in());
  }

  /** The number of rows then depends on the size of the pages. */
  @Test
  void aKeyThatIsDeletedInManyPagesLeavesTheChainWhole() throws Exception {
    start(1);
    kv("keyspaces set default --shards 1 --history 1h --history-keeps renewals");
    create("");
    try (Kvorum client = client()) {
      for (int i = 0; i < 20; i++) {
        client.keyspace("default").put("lock", "held");
        client.keyspace("default").delete("lock");
        client.keyspace("default").put("large" + i, "v".repeat(100_000));
      }
    }
    create(" --incremental");

    assertEquals(20, kv("backup cat latest" + in()).lines().count());
  }

  @Test
  void anIncrementRunsBesideABackupAndLeavesAnotherIncrementAlone() throws Exception {
    start(1);
    kv("keyspaces set default --history 1h --history-keeps renewals");
    create("");

    cluster.admin(0, "POST", "/admin/cuts", "");
    assertEquals("increment", create(" --incremental").path("source").asText());
    cluster.admin(0, "POST", "/admin/cuts", "{\"incremental\":true}");
    assertTrue(create(" --incremental").path("skipped").asText().contains("under way"));
  }

  /** Applies each change once, as the manual says. */
  private static final class Copy implements WatchListener {
    final Map<String, Long> balances = new ConcurrentHashMap<>();
    final AtomicInteger applied = new AtomicInteger();
    private final Map<String, Version> versions = new HashMap<>();

    @Override
    public void onChange(Change change) {
      Version version = change.version().orElseThrow();
      if (version.compareTo(versions.getOrDefault(change.key(), Version.UNKNOWN)) > 0) {
        versions.put(change.key(), version);
        balances.put(change.key(), Long.valueOf(change.entry().orElseThrow().text()));
        applied.incrementAndGet();
      }
    }
  }

  private static int transferUntil(AtomicBoolean isOver, Keyspace bank) {
    var random = new SplittableRandom(68);
    int count = 0;
    for (; !isOver.get(); count++) {
      int from = random.nextInt(ACCOUNTS);
      int to = (from + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
      assertTrue(bank.atomic().add("a" + from, -5).add("a" + to, 5).commit().isCommitted());
    }
    return count;
  }

  private static Map<String, Long> balances(Keyspace bank) {
    Map<String, Long> balances = new HashMap<>();
    bank.scan(Range.all()).forEach(entry -> balances.put(entry.key(), Long.valueOf(entry.text())));
    return balances;
  }

  private void start(int nodes) throws IOException {
    cluster = ProcessCluster.ready(folder.resolve("nodes"), nodes);
  }

  private Kvorum client() {
    String endpoints =
        IntStream.range(0, cluster.size())
            .mapToObj(node -> "http://127.0.0.1:" + cluster.clientPort(cluster.size() - 1 - node))
            .collect(Collectors.joining(","));
    return Kvorum.builder().endpoints(endpoints).timeout(Duration.ofSeconds(60)).build();
  }

  /** With the TTL of a renewed key in hours. */
  private String export(String keyspace) {
    return kv("export --keyspace " + keyspace)
        .replaceAll("\"ttlMs\":(9|10)\\d{6},\"expiresAtMillis\":\\d+", "3 h");
  }

  private Path backups() {
    return folder.resolve("backups");
  }

  private String in() {
    return " --in " + backups();
  }

  private Path file(String end) throws IOException {
    try (Stream<Path> all = Files.walk(backups())) {
      return all.filter(each -> each.endsWith(end)).findFirst().orElseThrow();
    }
  }

  private JsonNode create(String options) throws IOException {
    return new ObjectMapper().readTree(kv("backup create --json --to " + backups() + options));
  }

  private String kv(String words) {
    return run(0, words).out();
  }

  private Typed run(int exitCode, String words) {
    return new KvRunner(cluster, 0).run(exitCode, words.split(" "));
  }

  private void assertFails(int exitCode, String expected, String words) {
    String err = run(exitCode, words).err();
    assertTrue(err.contains(expected), err);
  }
}
