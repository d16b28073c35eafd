package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.log.WalDamagedException;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/**
 * Does each {@link FileDamage} to each kind of file that a data directory with all engines has, and
 * to each {@link MarkerFile}. {@code -Ddamage.case=} runs the cases that match a pattern.
 */
@Tag("process")
@Tag("slow")
class FileDamageTest {

  private static final List<String> KEYSPACES =
      List.of("rocksdb", "lmdb", "leveldb", "memory", "leaderless");
  private static final int KEYS = 60;

  /** A warning needs a moment to appear. */
  private static final Duration STEADY = Duration.ofMillis(1_200);

  @TempDir private Path folder;
  private EmbeddedCluster cluster;
  private Layout layout;
  private String nodeId;

  private enum Layout {
    REPLICATED(3, 3),
    SINGLE_NODE(1, 1),
    /** Meta and the default keyspace still have three replicas. */
    UNREPLICATED(3, 1);

    private final int nodes;
    private final int replicas;

    Layout(int nodes, int replicas) {
      this.nodes = nodes;
      this.replicas = replicas;
    }
  }

  private record Case(String kind, Path file, FileDamage damage, Optional<MarkerFile> marker) {
    /** The node can't tell a changed boot id from a power cut. */
    boolean looksLikePowerCut() {
      return kind.equals("relaxed") && damage != FileDamage.DELETED;
    }

    boolean mayDamageLog() {
      return toString()
          .matches(
              ".*\\.seg.*|node.json OLDER|wal/damaged (?!DELETED).*|(given-up|removed|setting-aside) .*");
    }

    /** LMDB has no checksums: only a comparison of replicas finds a changed key or value. */
    boolean mayChange(String keyspace) {
      return keyspace.equals("lmdb") && file.endsWith("data.mdb") && damage == FileDamage.FLIPPED;
    }

    /**
     * An engine that opens with an earlier state doesn't show which of its files lacks the rest.
     */
    boolean isNamedIn(String warning) {
      return warning.contains(file.getFileName().toString())
          || kind.endsWith(".ldb") && warning.contains("Block corrupted") // a view merges files
          || kind.matches("shards/.*(MANIFEST-N|\\.log|data\\.mdb|\\.void)")
              && warning.contains("files in shards/ are missing, short or old");
    }

    @Override
    public String toString() {
      return kind + " " + damage;
    }
  }

  @TestFactory
  Stream<DynamicTest> aNodeHealsFromTheOthers() throws Exception {
    return tests(Layout.REPLICATED, this::checkHealing);
  }

  @TestFactory
  Stream<DynamicTest> aLastCopyStaysAndItsDamageIsNamed() throws Exception {
    return tests(Layout.SINGLE_NODE, this::checkLastCopy);
  }

  @TestFactory
  Stream<DynamicTest> aLastCopyStaysWhileItsNodeRebuildsOtherReplicas() throws Exception {
    return tests(Layout.UNREPLICATED, this::checkLastCopy);
  }

  private void checkHealing(Case tried) throws Exception {
    cluster.startAll();
    cluster.await(
        STEADY,
        () -> {
          String trouble = cluster.unrest();
          return trouble.isEmpty() ? read(tried, false) + warning() : trouble;
        });
    assertEquals(
        tried.mayDamageLog(),
        !nodeId.equals(nodeId()),
        "a node joins as a new one exactly if its log may be damaged");
    cluster.stop(1);
    cluster.stop(2);
    assertEquals("", read(tried, true), "the node has all data itself");
  }

  private void checkLastCopy(Case tried) throws Exception {
    Path directory = cluster.data(0).resolve(tried.file()).getParent();
    Map<ByteBuffer, Path> lost = dataFiles(directory);
    if (tried.kind().endsWith(".sst")) { // the sound replicas go on, and compact their tables
      lost.values().removeIf(file -> !file.endsWith(tried.file()));
    }
    if (tried.kind().endsWith(".void")) {
      String replica = tried.file().toString().split("\\.")[0];
      lost.values().removeIf(file -> !file.toString().contains(replica));
    }
    String warning = startAndRead(tried);
    if (!warning.isEmpty()) { // otherwise the damage was harmless
      System.out.println("warning of " + tried + ": " + warning);
      assertNotEquals("", startAndRead(tried), "the second start finds it too");
      lost.keySet().removeIf(content -> isTableOfAnotherReplica(content, warning));
      lost.keySet().removeAll(contents(cluster.data(0)).keySet());
      assertEquals(
          List.of(), List.copyOf(lost.values()), "deleted or overwritten after: " + warning);
      assertTrue(tried.isNamedIn(warning), "the file is named: " + warning);
      assertTrue(
          warning.contains("a backup") || warning.contains("docs/operate/lost-shards.md"),
          "a way out is named: " + warning);
    }
  }

  /** If RocksDB opens, its sound replicas compact their tables. A table names its column family. */
  private static boolean isTableOfAnotherReplica(ByteBuffer content, String warning) {
    Matcher damaged = Pattern.compile("replica (\\d+): its log").matcher(warning);
    Matcher family =
        Pattern.compile("(?s)column\\.family\\.id.{1,12}namer(\\d+)")
            .matcher(new String(content.array(), StandardCharsets.ISO_8859_1));
    return damaged.find() && family.find() && !damaged.group(1).equals(family.group(1));
  }

  private void checkExclusion() throws Exception {
    Map<ByteBuffer, Path> lost = dataFiles(cluster.data(0).resolve("shards"));
    for (int start = 0; start < 2; start++) {
      cluster.start(0);
      String detail = cluster.admin("/admin/status").required("detail").asText();
      assertTrue(detail.contains("the file relaxed") && detail.contains("must not vote"), detail);
      cluster.stop(0);
    }
    lost.keySet().removeAll(contents(cluster.data(0)).keySet());
    assertEquals(List.of(), List.copyOf(lost.values()), "deleted or overwritten");
  }

  /** Returns what the node says of its damage; nothing if all keys can be read. */
  private String startAndRead(Case tried) throws Exception {
    try (var _ = cluster) {
      cluster.startAll();
      cluster.await(
          layout == Layout.UNREPLICATED ? STEADY : Duration.ZERO,
          () -> {
            String failure = read(tried, false);
            return warning().isEmpty() ? failure : pendingRepairs();
          });
      return warning();
    } catch (WalDamagedException refusal) {
      return refusal.getMessage();
    }
  }

  /** The damaged shards that have other replicas. Their repair must spare the last copies. */
  private String pendingRepairs() throws IOException {
    JsonNode overview = cluster.admin("/admin/overview");
    List<JsonNode> damaged =
        damageIn(overview).flatMap(each -> each.path("shards").valueStream()).toList();
    return overview
        .path("shards")
        .valueStream()
        .filter(
            shard ->
                damaged.contains(shard.required("id")) && shard.required("replicas").size() > 1)
        .map(JsonNode::toString)
        .collect(Collectors.joining());
  }

  /** Fails for a wrong answer, and returns the first refusal of each keyspace. */
  private String read(Case tried, boolean isAlone) throws IOException {
    var refusals = new StringBuilder();
    for (String keyspace : KEYSPACES) {
      String alone = keyspace.equals("leaderless") ? "&r=one" : "&consistency=stale";
      for (int key = 0; key < KEYS; key++) {
        String path =
            "/kv/%s/k%d?timeout=%s".formatted(keyspace, key, isAlone ? "10s" + alone : "300ms");
        RawHttp.Answer answer = cluster.send("GET", path, "");
        if (answer.status() >= 500) {
          refusals.append(path).append(answer);
          break;
        }
        assertTrue(
            answer.body().equals(value(key)) || tried.mayChange(keyspace),
            () -> path + ": " + answer);
      }
    }
    return refusals.toString();
  }

  private String warning() throws IOException {
    return damageIn(cluster.admin("/admin/overview"))
        .map(JsonNode::toString)
        .collect(Collectors.joining());
  }

  private static Stream<JsonNode> damageIn(JsonNode overview) {
    return overview
        .path("warnings")
        .valueStream()
        .filter(each -> each.toString().contains("KvorumDataDamaged"));
  }

  private String nodeId() throws IOException {
    return cluster.admin("/admin/status").required("nodeId").asText();
  }

  private Stream<DynamicTest> tests(Layout chosen, ThrowingConsumer<Case> check) throws Exception {
    layout = chosen;
    Path live = Files.createDirectory(folder.resolve("live"));
    cluster = new EmbeddedCluster(live, layout.nodes, Map.of());
    fill();
    Path sound = Files.move(live, folder.resolve("sound"));
    return DynamicTest.stream(
        cases(sound.resolve("node0")).stream()
            .filter(each -> each.toString().matches(System.getProperty("damage.case", ".*"))),
        Case::toString,
        each -> {
          Directories.delete(live);
          copy(sound, live);
          if (each.marker().isPresent()) {
            each.marker().get().plant(cluster.data(0));
          }
          each.damage()
              .strike(
                  cluster.data(0).resolve(each.file()),
                  each.marker().isPresent() ? Optional.empty() : older(each.file()));
          try (var _ = cluster) {
            System.out.println("case: " + each);
            if (each.looksLikePowerCut()) {
              checkExclusion();
            } else {
              check.accept(each);
            }
          }
        });
  }

  /**
   * The child of a split has its keys in its engine's files or its snapshot, and not in the log.
   */
  private void fill() throws Exception {
    try (var _ = cluster) {
      cluster.startAll();
      cluster.await(Duration.ZERO, cluster::unrest);
      for (String name : KEYSPACES) {
        String option = name.equals("leaderless") ? "mode" : "engine";
        cluster.createKeyspace(
            name, layout.replicas, "--shards %d --%s %s".formatted(firstShards(), option, name));
      }
      writeAndSplit(0, 2 * firstShards());
    }
    copy(cluster.data(0), folder.resolve("older1"));
    try (var _ = cluster) {
      cluster.startAll();
      cluster.await(STEADY, cluster::unrest);
      copy(cluster.data(0), folder.resolve("older2"));
      writeAndSplit(KEYS / 2, 4 * firstShards());
      copy(cluster.data(0), folder.resolve("older3"));
      write(0, 1);
      cluster.await(STEADY, cluster::unrest);
      nodeId = nodeId();
    }
  }

  /** So many that each node has a replica of each keyspace. */
  private int firstShards() {
    return layout.nodes / layout.replicas;
  }

  private void writeAndSplit(int firstKey, int shards) throws Exception {
    for (int round = 0; round < firstShards(); round++) { // as much log in each layout
      write(firstKey, firstKey + KEYS / 2);
    }
    KEYSPACES
        .subList(0, 4)
        .forEach(name -> cluster.kv("shards set %d --keyspace %s".formatted(shards, name)));
    cluster.await(STEADY, cluster::unrest);
  }

  private void write(int from, int to) throws IOException {
    for (String name : KEYSPACES) {
      for (int key = from; key < to; key++) {
        String path = "/kv/%s/k%d?timeout=30s".formatted(name, key);
        RawHttp.Answer answer = cluster.send("PUT", path, value(key));
        assertTrue(answer.status() < 300, () -> path + ": " + answer);
      }
    }
  }

  /** Long and random, so that values make up the files. */
  private static String value(int key) {
    var bytes = new byte[1_000];
    new SplittableRandom(key).nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /** Names that differ only in numbers are one kind. Of these the newest large file is damaged. */
  private List<Case> cases(Path data) throws IOException {
    List<Path> files =
        files(data).stream()
            .map(data::relativize)
            .sorted(
                Comparator.comparing((Path file) -> data.resolve(file).toFile().length() > 10_000)
                    .thenComparing(file -> file.toString().length())
                    .thenComparing(Path::toString))
            .toList();
    List<Path> segments = files.stream().filter(file -> file.toString().endsWith(".seg")).toList();
    assertTrue(segments.size() > 2, "the log has a middle");
    Map<Path, String> ends = Map.of(segments.getFirst(), " first", segments.getLast(), " last");
    Map<String, Case> byName = new TreeMap<>();
    for (Path file : files) {
      String kind = kindOf(file) + ends.getOrDefault(file, "");
      for (FileDamage damage : FileDamage.values()) {
        if (damage.fits(data.resolve(file), older(file))) {
          byName.put(damage + kind, new Case(kind, file, damage, Optional.empty()));
        }
      }
    }
    for (MarkerFile marker : markers(data)) {
      Path file = Path.of(marker.path());
      marker.plant(folder.resolve("markers"));
      for (FileDamage damage : FileDamage.values()) {
        if (damage.fits(folder.resolve("markers").resolve(file), Optional.empty())) {
          byName.put(
              damage + kindOf(file), new Case(kindOf(file), file, damage, Optional.of(marker)));
        }
      }
    }
    return List.copyOf(byName.values());
  }

  private List<MarkerFile> markers(Path data) throws IOException {
    List<MarkerFile> all = new ArrayList<>(MarkerFile.ofAnyNode(data));
    if (layout == Layout.REPLICATED) {
      all.addAll(MarkerFile.ofClusterMember(data));
    }
    return all;
  }

  private static String kindOf(Path file) {
    return file.toString().replaceAll("\\d[0-9a-f]*", "N");
  }

  /** Empty for a file that never changes. */
  private Optional<Path> older(Path file) throws IOException {
    for (String copy : List.of("older1", "older2", "older3")) {
      Path old = folder.resolve(copy).resolve(file);
      if (Files.exists(old)
          && Files.mismatch(old, folder.resolve("sound/node0").resolve(file)) >= 0) {
        return Optional.of(old);
      }
    }
    return Optional.empty();
  }

  private static Map<ByteBuffer, Path> dataFiles(Path directory) throws IOException {
    Map<ByteBuffer, Path> all = contents(directory);
    all.values().removeIf(file -> !file.toString().matches(".*(\\.(sst|ldb|snap|seg)|data\\.mdb)"));
    return all;
  }

  private static Map<ByteBuffer, Path> contents(Path directory) throws IOException {
    Map<ByteBuffer, Path> all = new HashMap<>();
    for (Path file : files(directory)) {
      all.put(ByteBuffer.wrap(Files.readAllBytes(file)), file);
    }
    all.remove(ByteBuffer.allocate(0));
    return all;
  }

  /** A running node may delete files meanwhile. */
  private static void copy(Path from, Path to) throws IOException {
    for (Path file : files(from)) {
      Path copy = to.resolve(from.relativize(file));
      Files.createDirectories(copy.getParent());
      try {
        Files.copy(file, copy);
      } catch (NoSuchFileException e) {
        assertEquals(file.toString(), e.getFile());
      }
    }
  }

  private static List<Path> files(Path path) {
    File[] entries = path.toFile().listFiles();
    return entries == null
        ? List.of(path)
        : Stream.of(entries).flatMap(entry -> files(entry.toPath()).stream()).toList();
  }
}
