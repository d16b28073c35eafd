package dev.kvorum.kvnode.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.Entry;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.Range;
import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.config.ConfigReader;
import dev.kvorum.kvnode.process.NodeServer;
import dev.kvorum.kvnode.process.ProcessCluster;
import dev.kvorum.kvnode.shard.route.NodeControl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Drawn keys go from a real node through each format that {@code kv} writes, into keyspaces with
 * and without a default TTL. They arrive with the same bytes and the same end, and expired ones
 * stay away.
 */
@Tag("process")
class CopyPropertyTest {

  private static final int KEYS = 40;
  private static final List<String> TARGETS = List.of("plain", "expiring");
  private static final List<String> PIECES =
      List.of(
          "a", "1", " ", ",", ";", "\t", "\"", "'", "\n", "\r", "\\", "=", "+", "-", "@", "Ł", "😀",
          "\0", "\ufeff", "key", "never", "{", "}");

  /** The files are older than this when they are imported, so a TTL that restarts is noticed. */
  private static final long SHORT_TTL_MILLIS = 4000;

  private static final long TOLERANCE_MILLIS = 2000;

  @TempDir private static Path folder;
  private static NodeServer node;
  private static int port;

  /** A key as a node has it; the end is empty for a permanent key. */
  private record Stored(byte[] value, Optional<Long> endMillis) {}

  @BeforeAll
  static void start() throws IOException {
    port = FreePorts.first(3);
    Map<String, String> flags =
        Map.of(
            "data", folder.resolve("node").toString(),
            "form", "127.0.0.1:" + (port + 2),
            "client-port", Integer.toString(port),
            "admin-port", Integer.toString(port + 1),
            "peer-port", Integer.toString(port + 2));
    node = NodeServer.start(ConfigReader.read(flags, Map.of()));
    ProcessCluster.await(
        "the node is ready", () -> node.control().status().phase() == NodeControl.Phase.READY);
    kv(0, "", "keyspaces create plain --shards=1");
    kv(0, "", "keyspaces create expiring --shards=1 --ttl=7d");
    kv(0, "", "keyspaces create leaderless --shards=1 --mode=leaderless");
  }

  @AfterAll
  static void stop() throws IOException {
    node.stop();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aCopyHasTheKeysValuesAndExpiriesOfItsSource(long seed) throws IOException {
    kv(0, "", "delete --all --yes");
    put(
        draw(new SplittableRandom(seed))
            + "{\"key\":\"token\",\"value\":\"\",\"ttlMs\":"
            + SHORT_TTL_MILLIS
            + "}\n");
    Map<String, String> files = files(folder.resolve("seed-" + seed));
    ProcessCluster.await(
        "the token expires", () -> !read("default").containsKey(hex("token".getBytes(UTF_8))));
    Map<String, Stored> source = read("default");
    String scanText = kv(0, "", "scan");
    Map<String, Stored> withoutTtls = new TreeMap<>(source);
    withoutTtls.replaceAll((_, stored) -> new Stored(stored.value(), Optional.empty()));

    for (String target : TARGETS) {
      files.forEach(
          (format, file) ->
              assertSame(
                  source,
                  imported(file, target),
                  "seed %d, %s into %s".formatted(seed, format, target)));
      Map<String, Stored> copy = imported(scanText, target + " --format=scan --ttl=none");
      assertSame(withoutTtls, copy, "seed %d, scan into %s".formatted(seed, target));
    }
  }

  /** Lines of a batch. */
  private static String draw(RandomGenerator random) {
    var lines = new StringBuilder();
    for (int i = 0; i < KEYS; i++) {
      String ttl =
          switch (random.nextInt(4)) {
            case 0 -> ",\"ttlMs\":" + random.nextLong(3_600_000, 86_400_000);
            case 1 -> ",\"ttlMs\":" + (TtlRules.TTL_MILLIS_MAX - random.nextLong(60_000, 120_000));
            default -> "";
          };
      lines.append(
          "{\"key64\":\"%s\",\"value64\":\"%s\"%s}\n"
              .formatted(base64(content(random, 1)), base64(content(random, 0)), ttl));
    }
    return lines.toString();
  }

  private static byte[] content(RandomGenerator random, int lengthMin) {
    int length = random.nextInt(lengthMin, 6);
    if (random.nextInt(4) == 0) {
      byte[] bytes = new byte[length];
      random.nextBytes(bytes);
      return bytes;
    }
    return random
        .ints(length, 0, PIECES.size())
        .mapToObj(PIECES::get)
        .collect(Collectors.joining())
        .getBytes(UTF_8);
  }

  /** Without {@code kv import}, which is what is tested. */
  private static void put(String lines) {
    kv(0, lines, "atomic -");
  }

  /** The source in each format that has expiries. */
  private static Map<String, String> files(Path scratch) throws IOException {
    Map<String, String> files = new TreeMap<>();
    for (String command :
        List.of(
            "export",
            "export --format=csv",
            "export --format=tsv",
            "export --snapshot",
            "scan --json")) {
      files.put(command, kv(0, "", command));
    }
    var gets = new StringBuilder();
    for (String key : read("default").keySet()) {
      Typed get = typed();
      get.run("get", "--json", "--key64=" + base64(HexFormat.of().parseHex(key)));
      gets.append(get.out()); // nothing if the token has expired meanwhile
    }
    files.put("get --json", gets.toString());
    Path backups = Files.createDirectories(scratch.resolve("backups"));
    kv(0, "", "backup create --keyspace=default --to=" + backups);
    files.put("backup cat", kv(0, "", "backup cat latest --in=" + backups));

    // A leaderless keyspace takes the permanent keys, and rejects the others.
    Path rejects = scratch.resolve("rejects");
    kv(0, "", "delete --all --yes --keyspace=leaderless");
    kv(3, files.get("export"), "import - --keyspace=leaderless --rejects=" + rejects);
    files.put("rejects", kv(0, "", "export --keyspace=leaderless") + Files.readString(rejects));
    return files;
  }

  private static Map<String, Stored> imported(String file, String keyspaceAndOptions) {
    String keyspace = keyspaceAndOptions.split(" ", 2)[0];
    kv(0, "", "delete --all --yes --keyspace=" + keyspace);
    kv(0, file, "import - --keyspace=" + keyspaceAndOptions);
    return read(keyspace);
  }

  /** By the keys in hex. */
  private static Map<String, Stored> read(String keyspace) {
    Map<String, Stored> keys = new TreeMap<>();
    try (Kvorum client = Kvorum.builder().endpoints("http://127.0.0.1:" + port).build()) {
      for (Entry entry : client.keyspace(keyspace).pages().scan(Range.all()).rows()) {
        Optional<Long> end = entry.ttl().map(ttl -> System.currentTimeMillis() + ttl.toMillis());
        keys.put(hex(entry.keyBytes()), new Stored(entry.value(), end));
      }
    }
    return keys;
  }

  private static void assertSame(
      Map<String, Stored> source, Map<String, Stored> copy, String what) {
    assertEquals(source.keySet(), copy.keySet(), what);
    source.forEach(
        (key, stored) -> {
          Stored copied = copy.get(key);
          assertArrayEquals(stored.value(), copied.value(), what + ", key " + key);
          long shift = copied.endMillis().orElse(0L) - stored.endMillis().orElse(0L);
          assertTrue(
              Math.abs(shift) < TOLERANCE_MILLIS,
              what + ", key " + key + " ends " + shift + " ms later");
        });
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static Typed typed() {
    return Typed.with("KVORUM_ENDPOINTS", "127.0.0.1:" + port)
        .and("KVORUM_ADMIN", "127.0.0.1:" + (port + 1));
  }

  private static String kv(int exitCode, String in, String words) {
    Typed kv = typed().in(in.getBytes(UTF_8));
    assertEquals(exitCode, kv.run(words.split(" ")), () -> words + ": " + kv.err());
    return kv.out();
  }
}
