package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.log.WalDamagedException;
import dev.kvorum.kvnode.sim.Share;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/**
 * Does each {@link FileDamage} to each kind of file that a data directory with all engines has.
 * {@code -Dsim.share=2/5} runs a share of the cases, and {@code -Ddamage.case=} those that match a
 * pattern.
 */
@Tag("process")
@Tag("slow")
@Tag("gate")
class FileDamageTest {

  private static final List<String> KEYSPACES =
      List.of("rocksdb", "lmdb", "leveldb", "memory", "leaderless");
  private static final int KEYS = 60;

  /** A warning needs a moment to appear. */
  private static final Duration STEADY = Duration.ofMillis(1_200);

  @TempDir private Path folder;
  private EmbeddedCluster cluster;
  private String nodeId;

  private record Case(String kind, Path file, FileDamage damage) {
    /** LMDB has no checksums: only a comparison of replicas finds a changed key or value. */
    boolean mayChange(String keyspace) {
      return keyspace.equals("lmdb") && file.endsWith("data.mdb") && damage == FileDamage.FLIPPED;
    }

    @Override
    public String toString() {
      return kind + " " + damage;
    }
  }

  @TestFactory
  Stream<DynamicTest> aNodeHealsFromTheOthers() throws Exception {
    return tests(3, this::checkHealing);
  }

  @TestFactory
  Stream<DynamicTest> aLastCopyStaysAndItsDamageIsNamed() throws Exception {
    return tests(1, this::checkLastCopy);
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
        tried.toString().matches(".*\\.seg.*|node.json OLDER"),
        !nodeId.equals(nodeId()),
        "a node joins as a new one exactly if its log may be damaged");
    cluster.stop(1);
    cluster.stop(2);
    assertEquals("", read(tried, true), "the node has all data itself");
  }

  private void checkLastCopy(Case tried) throws Exception {
    Path directory = cluster.data(0).resolve(tried.file()).getParent();
    Map<ByteBuffer, Path> lost = contents(directory);
    lost.values()
        .removeIf(file -> !file.toString().matches(".*(\\.(sst|ldb|snap|seg)|data\\.mdb)"));
    if (tried.kind().endsWith(".sst")) { // the sound replicas go on, and compact their tables
      lost.values().removeIf(file -> !file.endsWith(tried.file()));
    }
    String warning = startAndRead(tried);
    if (!warning.isEmpty()) { // otherwise the damage was harmless
      assertTrue(
          warning.contains(tried.file().getName(0).toString()) && warning.contains("a backup"),
          warning);
      assertNotEquals("", startAndRead(tried), "the second start finds it too");
      lost.keySet().removeAll(contents(directory).keySet());
      assertEquals(
          List.of(), List.copyOf(lost.values()), "deleted or overwritten after: " + warning);
    }
  }

  /** Returns what the node says of its damage; nothing if all keys can be read. */
  private String startAndRead(Case tried) throws Exception {
    try (var _ = cluster) {
      cluster.startAll();
      cluster.await(
          Duration.ZERO,
          () -> {
            String failure = read(tried, false);
            return warning().isEmpty() ? failure : "";
          });
      return warning();
    } catch (WalDamagedException refusal) {
      return refusal.getMessage();
    }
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
    return cluster
        .admin("/admin/overview")
        .path("warnings")
        .valueStream()
        .map(JsonNode::toString)
        .filter(each -> each.contains("KvorumDataDamaged"))
        .collect(Collectors.joining());
  }

  private String nodeId() throws IOException {
    return cluster.admin("/admin/status").required("nodeId").asText();
  }

  private Stream<DynamicTest> tests(int nodes, ThrowingConsumer<Case> check) throws Exception {
    Path live = Files.createDirectory(folder.resolve("live"));
    cluster = new EmbeddedCluster(live, nodes, Map.of());
    fill();
    Path sound = Files.move(live, folder.resolve("sound"));
    return DynamicTest.stream(
        Share.parse(Share.CHOSEN).of(cases(sound.resolve("node0"))).stream()
            .filter(each -> each.toString().matches(System.getProperty("damage.case", ".*"))),
        Case::toString,
        each -> {
          Directories.delete(live);
          copy(sound, live);
          each.damage().strike(cluster.data(0).resolve(each.file()), older(each.file()));
          try (var _ = cluster) {
            System.out.println("case: " + each);
            check.accept(each);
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
        cluster.kv(
            "keyspaces create %s --shards 1 --%s %1$s"
                .formatted(name, name.equals("leaderless") ? "mode" : "engine"));
      }
      writeAndSplit(0, 2);
    }
    copy(cluster.data(0), folder.resolve("older1"));
    try (var _ = cluster) {
      cluster.startAll();
      cluster.await(STEADY, cluster::unrest);
      copy(cluster.data(0), folder.resolve("older2"));
      writeAndSplit(KEYS / 2, 4);
      copy(cluster.data(0), folder.resolve("older3"));
      write(0, 1);
      cluster.await(STEADY, cluster::unrest);
      nodeId = nodeId();
    }
  }

  private void writeAndSplit(int firstKey, int shards) throws Exception {
    write(firstKey, firstKey + KEYS / 2);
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
      String kind = file.toString().replaceAll("\\d[0-9a-f]*", "N") + ends.getOrDefault(file, "");
      for (FileDamage damage : FileDamage.values()) {
        if (damage.fits(data.resolve(file), older(file))) {
          byName.put(damage + kind, new Case(kind, file, damage));
        }
      }
    }
    return List.copyOf(byName.values());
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
