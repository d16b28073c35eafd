package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.engine.disk.Directories;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One random history of two clusters and their repository. It runs kv, and compares its answers
 * with what the keyspaces held.
 */
final class RepositoryHistory implements AutoCloseable {
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final String KEY = "5f".repeat(32);

  /** A point that kv has made. */
  private record Made(ModelAdminPort cluster, String id, long at, Path folder, JsonNode summary) {
    boolean isFull() {
      return summary.path("source").asText().equals(Manifest.CUT);
    }

    boolean isFuture() {
      return at > System.currentTimeMillis();
    }

    Map<String, ModelAdminPort.Space> all() {
      return cluster.moments.get(at);
    }

    List<String> names() {
      return summary.path("keyspaces").valueStream().map(JsonNode::asText).toList();
    }

    boolean exists() {
      return hasManifest() || Files.exists(folder.resolve(BackupFolder.VERIFIED));
    }

    boolean hasManifest() {
      return Files.exists(folder.resolve(BackupFolder.MANIFEST));
    }
  }

  private record Answer(int code, String out, String err) {
    JsonNode json() throws IOException {
      return Manifest.JSON.readTree(out);
    }
  }

  /**
   * @param source empty if the restore was refused
   */
  private record Restored(
      Optional<String> source, Set<String> values, String said, boolean isDamaged) {}

  final List<String> log = new CopyOnWriteArrayList<>();

  /** The first breach of each rule. */
  final Map<String, String> broken = new ConcurrentSkipListMap<>();

  private final SplittableRandom random;
  private final Path root;
  private final String key;
  private final boolean losesFiles;
  private final int namedIncrementsOfFour;
  private final List<ModelAdminPort> clusters = new ArrayList<>();
  private final List<Made> points = new CopyOnWriteArrayList<>();
  private final Set<Made> foundDamaged = new HashSet<>();
  private final Set<Made> unverified = new HashSet<>();
  private final AtomicLong clock = new AtomicLong((System.currentTimeMillis() / 1000 - 600) * 1000);

  RepositoryHistory(long seed, Path root) throws IOException {
    random = new SplittableRandom(seed);
    this.root = root;
    key = random.nextInt(3) == 0 ? KEY : "";
    losesFiles = random.nextBoolean();
    namedIncrementsOfFour = random.nextInt(5);
    for (int number = random.nextInt(5) == 0 ? 2 : 1; number > 0; number--) {
      clusters.add(new ModelAdminPort(number, () -> clock.addAndGet(3_000)));
      clusters.getLast().create("a", true, Map.of());
      clusters.getLast().create("b", random.nextBoolean(), Map.of());
    }
  }

  void step() throws Exception {
    ModelAdminPort cluster = any(clusters);
    change(cluster);
    switch (random.nextInt(24)) {
      case 0, 1, 2 -> create(cluster);
      case 3, 4, 5 -> keep(cluster, 1 + random.nextInt(2));
      case 6 -> kill(random.nextBoolean() ? create(cluster) : create(cluster, "--incremental"));
      case 7 -> loseFile();
      case 9 -> useWrongKeyOrClock(cluster);
      case 8, 10, 11 -> {
        loseFile();
        verify();
      }
      case 12 -> verify();
      default -> create(cluster, "--incremental");
    }
    points.removeIf(point -> !point.exists());
    if (!points.isEmpty()) {
      Made point = any(points);
      checkRestore(point, point.id);
      if (!point.isFuture()) {
        checkRestore(point, Instant.ofEpochMilli(point.at + 2_000).toString());
      }
      latest().ifPresent(last -> checkRestore(last, "latest"));
    }
  }

  private void change(ModelAdminPort cluster) {
    String name = any(NAMES);
    switch (random.nextInt(14)) {
      case 0, 1 -> cluster.create(name, random.nextInt(3) > 0, Map.of());
      case 2 -> cluster.keyspaces.remove(any(NAMES.subList(1, 3)));
      case 3 -> cluster.setHistory(name, random.nextInt(3) > 0);
      case 4 ->
          points.stream()
              .map(point -> point.all().get(name))
              .filter(Objects::nonNull)
              .findFirst()
              .ifPresent(saved -> cluster.create(name, saved.hasHistory(), saved.rows()));
      default -> {}
    }
    NAMES.forEach(each -> cluster.write(each, "k" + random.nextInt(5), random.nextInt(4) == 0));
    log.add(
        cluster.keyspaces.entrySet().stream()
            .map(
                each ->
                    each.getKey()
                        + "="
                        + each.getValue().id()
                        + (each.getValue().hasHistory() ? "+history" : ""))
            .toList()
            .toString());
  }

  private Optional<Made> create(ModelAdminPort cluster, String... options) throws IOException {
    List<String> words = new ArrayList<>(List.of(options));
    boolean isIncremental = words.contains("--incremental");
    List<String> possible =
        cluster.keyspaces.keySet().stream()
            .filter(name -> !isIncremental || cluster.keyspaces.get(name).hasHistory())
            .toList();
    if (possible.isEmpty()) {
      return Optional.empty();
    }
    if (random.nextInt(4) < (isIncremental ? namedIncrementsOfFour : 1)) {
      words.add("--keyspace=" + any(possible));
    }
    if (!isIncremental && random.nextInt(3) == 0) {
      cluster.meanwhile.set(() -> assertDoesNotThrow(() -> create(cluster, "--incremental")));
    }
    words.add(cluster.admin());
    Answer answer = kv(key, "create", words.toArray(String[]::new));
    if (!check("a backup succeeds", answer.code == 0, answer)) {
      return Optional.empty();
    }
    List<Made> future =
        points.stream()
            .filter(each -> each.cluster == cluster && each.isFuture() && each.hasManifest())
            .toList();
    check(
        "a backup from the future is named",
        future.isEmpty() || answer.err.contains("future"),
        answer);
    checkVisible(cluster, answer);
    return Optional.of(add(cluster, answer.json()));
  }

  private Made add(ModelAdminPort cluster, JsonNode summary) throws IOException {
    String id = summary.required("id").asText();
    try (Stream<Path> paths = Files.walk(root)) {
      Path manifest =
          paths
              .filter(path -> path.endsWith(id + "/" + BackupFolder.MANIFEST))
              .findAny()
              .orElseThrow();
      points.add(
          new Made(
              cluster, id, summary.required("atMillis").asLong(), manifest.getParent(), summary));
    }
    return points.getLast();
  }

  /** Takes the last writes of a run back. */
  private void kill(Optional<Made> run) throws IOException {
    if (run.isPresent()) {
      log.add("killed");
      Files.delete(run.get().folder.resolve(BackupFolder.VERIFIED));
      unverified.add(run.get());
      if (random.nextBoolean()) {
        Files.delete(run.get().folder.resolve(BackupFolder.MANIFEST));
        points.remove(run.get());
      }
    }
  }

  private void loseFile() throws IOException {
    if (losesFiles && !points.isEmpty()) {
      Made point = any(points.subList(Math.max(0, points.size() - 4), points.size()));
      Path file =
          point.folder.resolve(
              any(
                  List.of(
                      BackupFolder.MANIFEST,
                      BackupFolder.VERIFIED,
                      "a/000001.ndjson.gz",
                      "b/000001.ndjson.gz")));
      log.add("lost " + file);
      Files.deleteIfExists(file);
      if (file.endsWith(BackupFolder.VERIFIED)) {
        foundDamaged.remove(point);
      }
      if (!point.exists()) {
        points.remove(point);
      }
    }
  }

  private void useWrongKeyOrClock(ModelAdminPort cluster) throws Exception {
    if (key.isEmpty() || random.nextBoolean()) {
      CutSource cut = cluster.cutAt(clock.addAndGet(3_000) + Duration.ofDays(30).toMillis());
      log.add(
          "from the future: "
              + add(
                      cluster,
                      BackupSummary.json(
                          new VerifiedBackupWriter(repository(), "1", 1_000, FixedCut.SILENT)
                              .make(cut, Manifest.CUT)))
                  .id);
    } else if (points.stream()
        .anyMatch(each -> each.cluster == cluster && each.isFull() && each.hasManifest())) {
      Answer increment = kv("", "create", "--incremental", cluster.admin());
      check("no increment lacks the key", increment.code != 0, increment);
      Answer full = kv("", "create", cluster.admin());
      check("no backup lacks the key", full.code != 0, full);
      for (Answer each : List.of(increment, full)) {
        if (each.code == 0) {
          Directories.delete(root.resolve(cluster.id).resolve(each.json().required("id").asText()));
        }
      }
    }
  }

  private void keep(ModelAdminPort cluster, int count) throws IOException {
    Set<Map.Entry<Made, String>> before = restorable();
    Optional<Made> made = create(cluster, "--keep=" + count);
    Set<Map.Entry<Made, String>> after = restorable();
    for (Map.Entry<Made, String> copy : before) {
      Made point = copy.getKey();
      String name = copy.getValue();
      check("a kept point keeps what it needs", !point.hasManifest() || after.contains(copy), copy);
      check("another cluster keeps all", point.cluster == cluster || after.contains(copy), copy);
      // Retention can't know of a loss that no verification has met.
      check(
          "the last copy stays",
          points.stream()
              .anyMatch(
                  other ->
                      other.cluster == point.cluster
                          && other.at >= point.at
                          && other.names().contains(name)
                          && other.all().get(name).id() == point.all().get(name).id()
                          && (losesFiles
                              ? other.hasManifest()
                              : after.contains(Map.entry(other, name)))),
          copy);
    }
    if (!losesFiles && made.isPresent() && made.get().summary.path("allKeyspaces").asBoolean()) {
      long oldestKept =
          points.stream()
              .filter(
                  each ->
                      each.cluster == cluster
                          && each.isFull()
                          && each.at <= made.get().at
                          && !unverified.contains(each))
              .filter(
                  each ->
                      each.summary.path("allKeyspaces").asBoolean()
                          || each.names().equals(made.get().names()))
              .map(Made::at)
              .sorted(Comparator.reverseOrder())
              .limit(count)
              .toList()
              .getLast();
      points.forEach(
          each ->
              check(
                  "points after the oldest kept backup stay",
                  each.at < oldestKept || each.hasManifest(),
                  each));
    }
  }

  private Set<Map.Entry<Made, String>> restorable() {
    return points.stream()
        .flatMap(
            point ->
                point.names().stream()
                    .filter(name -> restore(point, point.id, Optional.of(name)).source.isPresent())
                    .map(name -> Map.entry(point, name)))
        .collect(Collectors.toSet());
  }

  private void verify() throws IOException {
    if (points.isEmpty()) {
      return;
    }
    Made point = any(points);
    String id = latest().isPresent() && random.nextInt(3) > 0 ? "latest" : point.id;
    Answer answer = kv(key, "verify", id);
    if (answer.code == 0) {
      Restored all = restore(point, id, Optional.empty());
      check("what verifies is restored", all.source.isPresent(), all);
      unverified.removeIf(each -> Files.exists(each.folder.resolve(BackupFolder.VERIFIED)));
      checkVisible(point.cluster, answer);
    } else {
      check(
          "only damage fails a verification",
          losesFiles || answer.err.contains("no verified backup"),
          answer);
      points.stream()
          .filter(each -> answer.err.contains(each.id + " is damaged"))
          .forEach(foundDamaged::add);
    }
    checkVisible(point.cluster, kv(key, "list"));
  }

  /** A command names ten points at most. */
  private void checkVisible(ModelAdminPort cluster, Answer answer) {
    foundDamaged.stream()
        .filter(each -> each.cluster == cluster && each.exists())
        .forEach(
            each ->
                check(
                    "damage stays visible",
                    answer.err.contains(each.id) || answer.err.matches("(?s).*: (\\S+, ){9}.*"),
                    answer));
  }

  private Optional<Made> latest() {
    return points.stream()
        .filter(each -> clusters.size() == 1 && !each.isFuture())
        .max(Comparator.comparingLong(Made::at));
  }

  /**
   * @param choice an id, a time or latest, which means this point
   */
  private void checkRestore(Made wanted, String choice) {
    for (String name : NAMES) {
      Restored got = restore(wanted, choice, Optional.of(name));
      String what = "%s of %s: %s".formatted(name, choice, got);
      check("nothing is damaged by itself", losesFiles || !got.isDamaged, what);
      if (!losesFiles && !unverified.contains(wanted) && wanted.names().contains(name)) {
        check("a sound point is taken", got.source.equals(Optional.of(wanted.id)), what);
      }
      points.stream()
          .filter(each -> got.source.equals(Optional.of(each.id)))
          .forEach(
              source -> {
                ModelAdminPort.Space held = source.all().get(name);
                check(
                    "a restore has the keys of its point",
                    source.cluster == wanted.cluster && held.values().equals(got.values),
                    what);
                check(
                    "an older point is named",
                    source.equals(wanted)
                        || got.said.contains(" older")
                        || got.said.contains("future"),
                    what);
                boolean isSame =
                    wanted.all().containsKey(name) && wanted.all().get(name).id() == held.id();
                check("no other keyspace is taken", isSame || !wanted.hasManifest(), what);
              });
    }
  }

  /** Reads what a restore would load. */
  private Restored restore(Made near, String text, Optional<String> keyspace) {
    var said = new ByteArrayOutputStream();
    var err = new PrintStream(said, true, UTF_8);
    var choice =
        text.contains(":")
            ? new RestorePlanner.Choice(List.of(), Optional.of(text), keyspace, List.of())
            : new RestorePlanner.Choice(List.of(text), Optional.empty(), keyspace, List.of());
    Set<String> values = new HashSet<>();
    try {
      var planner =
          new RestorePlanner(repository().catalog(), choice, Optional.empty(), err::println, err);
      List<RestorePlan> plans = planner.plans(() -> near.cluster.id, (_, _) -> {});
      for (RestorePlan plan : plans) {
        plan.sources()
            .getFirst()
            .read(rows -> rows.forEach(row -> values.add(new String(row.value(), UTF_8))));
      }
      return new Restored(
          Optional.of(plans.getFirst().ids().getFirst()), values, said.toString(UTF_8), false);
    } catch (DamagedBackupException | CommandFailedException e) {
      return new Restored(
          Optional.empty(),
          values,
          said.toString(UTF_8) + e.getMessage(),
          e instanceof DamagedBackupException);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private BackupRepository repository() {
    return new BackupRepository(
        "folder",
        new FolderTarget(root),
        BackupKey.of(key.isEmpty() ? Map.of() : Map.of("KV_BACKUP_KEY", key)));
  }

  private Answer kv(String usedKey, String verb, String... options) {
    Typed typed = usedKey.isEmpty() ? new Typed() : Typed.with("KV_BACKUP_KEY", usedKey);
    Stream<String> first =
        Stream.of("backup", verb, (verb.equals("create") ? "--to=" : "--in=") + root, "--json");
    int code = typed.run(Stream.concat(first, Stream.of(options)).toArray(String[]::new));
    log.add("%s %s: %d %s".formatted(verb, List.of(options), code, typed.err().replace('\n', ' ')));
    return new Answer(code, typed.out(), typed.err());
  }

  private boolean check(String rule, boolean holds, Object detail) {
    if (!holds) {
      broken.putIfAbsent(rule, detail.toString());
    }
    return holds;
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  @Override
  public void close() {
    clusters.forEach(ModelAdminPort::close);
  }
}
