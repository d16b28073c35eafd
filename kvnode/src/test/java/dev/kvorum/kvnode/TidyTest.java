package dev.kvorum.kvnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the layout of the sources: dependencies between packages, length and names of files. */
class TidyTest {

  private static final String MAIN = "src/main/java/dev/kvorum/kvnode/";
  private static final List<Source> SOURCES = readAll();

  /** From the top: a package may use those after it, never one before. */
  private static final List<String> PACKAGES =
      List.of(
          "",
          "image",
          "process",
          "warmup",
          "node",
          "identity",
          "config",
          "cli",
          "http",
          "tracing",
          "kube",
          "standby",
          "watch",
          "control",
          "overview",
          "backup",
          "compare",
          "admission",
          "shard.leaderless",
          "shard.transaction",
          "shard.route",
          "fair",
          "shard.hosting",
          "health",
          "shard.replica",
          "clock",
          "shard.machine",
          "meta",
          "peer",
          "tls",
          "log",
          "heap",
          "access",
          "engine",
          "cpu",
          "system",
          "leaderless",
          "text",
          "raft");

  /** A library and the only packages that may use it. */
  private static final Map<String, List<String>> CONFINED =
      Map.ofEntries(
          Map.entry("org.rocksdb", List.of("engine.rocksdb")),
          Map.entry("org.lmdbjava", List.of("engine.lmdb")),
          Map.entry("org.iq80.leveldb", List.of("engine.leveldb")),
          Map.entry("io.prometheus", List.of("http")),
          Map.entry("io.helidon", List.of("http")),
          Map.entry("io.opentelemetry", List.of("tracing")),
          Map.entry("picocli", List.of("cli")),
          Map.entry("org.HdrHistogram", List.of("cli")),
          Map.entry("com.fasterxml.jackson.dataformat.csv", List.of("cli.format")),
          Map.entry("org.yaml", List.of("config")),
          Map.entry("io.fabric8", List.of("kube")),
          Map.entry("software.amazon", List.of("cli.backup.s3")),
          Map.entry(
              "com.fasterxml.jackson", List.of("config", "cli", "http", "meta", "log", "text")));

  /** The APIs that packages without I/O must not use: clocks, threads, files, randomness. */
  private static final Pattern IMPURE =
      Pattern.compile(
          "import"
              + " java\\.(io|net|time\\.(Clock|Instant)|nio\\.(file|channels)|util\\.concurrent|util\\.Random|security)"
              + "|System\\.(nanoTime|currentTimeMillis|getLogger|getenv|getProperty)|\\bThread\\b|Math\\.random|synchronized");

  private static final int LINES_MAX = 600;
  private static final Pattern EMPTY_NAMES =
      Pattern.compile(".*(Impl|Utils?|Helper|Manager)\\.java");
  private static final Pattern IMPORT = Pattern.compile("import (?:static )?([a-zA-Z_][\\w.]*);");

  private record Source(Path file, String text) {
    /** The package below {@code dev.kvorum.kvnode}, empty for the top. */
    String packageName() {
      return fullPackageName().replaceFirst("^dev\\.kvorum\\.kvnode\\.?", "");
    }

    String fullPackageName() {
      return file.getParent().toString().replaceFirst(".*/java/", "").replace('/', '.');
    }
  }

  @Test
  void packagesDependDownwardOnly() {
    List<String> wrong = new ArrayList<>();
    for (Source source : sources(MAIN)) {
      int own = layer(source.packageName());
      IMPORT
          .matcher(source.text())
          .results()
          .map(match -> match.group(1))
          .forEach(
              imported -> {
                if (imported.startsWith("dev.kvorum.kvnode.")) {
                  int other = layer(packageOf(imported.substring("dev.kvorum.kvnode.".length())));
                  if (other < own) {
                    wrong.add(source.file() + " uses " + imported);
                  }
                }
              });
    }
    assertEquals(List.of(), wrong);
  }

  @Test
  void noPackageOfTheNodeOrTheClientIsInACycle() {
    Map<String, Set<String>> uses = new TreeMap<>();
    for (String below : List.of(MAIN, "src/main/java/dev/kvorum/client/")) {
      for (Source source : sources(below)) {
        IMPORT
            .matcher(source.text())
            .results()
            .map(match -> packageOf(match.group(1)))
            .filter(other -> !other.equals(source.fullPackageName()))
            .forEach(uses.computeIfAbsent(source.fullPackageName(), _ -> new TreeSet<>())::add);
      }
    }
    // Takes away the packages that use none of those that are left.
    boolean removed = true;
    while (removed) {
      removed = uses.values().removeIf(used -> used.stream().noneMatch(uses::containsKey));
    }
    assertEquals(Set.of(), uses.keySet(), "these are in a cycle, or use one");
  }

  @Test
  void onlyTheClientAndTheBenchmarkConnectToNodes() {
    Pattern connects =
        Pattern.compile("new Socket\\(|SocketChannel\\.open|java\\.net\\.http|URLConnection");
    assertEquals(
        List.of(),
        sources(MAIN + "cli/").stream()
            .filter(source -> !Set.of("cli.bench", "cli.backup.s3").contains(source.packageName()))
            .filter(source -> connects.matcher(source.text()).find())
            .map(Source::file)
            .toList());
  }

  @Test
  void onlyTheTableOfRoutesSpellsOutAdminPaths() {
    assertEquals(
        List.of("AdminRoutes.java", "CrossSiteFilter.java"),
        sources("src/main/java").stream()
            .filter(source -> !source.fullPackageName().startsWith("dev.kvorum.chaos"))
            .filter(
                source ->
                    Pattern.compile("\"(\\w+ )?/admin/")
                        .matcher(withoutComments(source.text()))
                        .find())
            .map(source -> source.file().getFileName().toString())
            .sorted()
            .toList());
  }

  @Test
  void raftAndEnginesDependOnNothingOfOurs() {
    for (String alone : List.of("raft", "leaderless", "engine")) {
      for (Source source : sources(MAIN + alone)) {
        IMPORT
            .matcher(source.text())
            .results()
            .map(match -> match.group(1))
            .forEach(
                imported ->
                    assertTrue(
                        !imported.startsWith("dev.kvorum")
                            || imported.startsWith("dev.kvorum.kvnode." + alone),
                        () -> source.file() + " uses " + imported));
      }
    }
  }

  @Test
  void purePackagesHaveNoClockThreadFileOrRandomness() {
    for (String pure : List.of("raft", "leaderless", "meta/balance")) {
      for (Source source : sources(MAIN + pure)) {
        var found = IMPURE.matcher(withoutComments(source.text()));
        assertTrue(!found.find(), () -> source.file() + " must not use " + found.group());
      }
    }
  }

  /** A scheduled executor drops a task after its first exception, and tells nobody. */
  @Test
  void aNodeRepeatsWorkOnlyWithRepeatedTask() {
    var scheduling = Pattern.compile("scheduleWithFixedDelay|scheduleAtFixedRate");
    assertEquals(
        List.of(),
        sources(MAIN).stream()
            .filter(source -> scheduling.matcher(source.text()).find())
            .map(Source::file)
            .toList());
  }

  @Test
  void librariesStayInTheirPackages() {
    List<String> wrong = new ArrayList<>();
    for (Source source : sources(MAIN)) {
      CONFINED.forEach(
          (library, allowed) -> {
            boolean uses =
                Pattern.compile("(?m)^import (static )?" + Pattern.quote(library) + "\\.")
                    .matcher(source.text())
                    .find();
            boolean mayUse =
                allowed.stream()
                    .anyMatch(
                        name ->
                            source.packageName().equals(name)
                                || !name.isEmpty() && source.packageName().startsWith(name));
            if (uses && !mayUse) {
              wrong.add(source.file() + " uses " + library);
            }
          });
    }
    assertEquals(List.of(), wrong);
  }

  @Test
  void noFileIsTooLongAndNoNameSaysNothing() {
    for (String module :
        List.of(
            "kvorum/client/",
            "kvorum/kvnode/",
            "kvorum/chaos/",
            "kvorum/operator/",
            "kvorum/bench/")) {
      for (Source source : sources(module)) {
        long lines = source.text().lines().count();
        assertTrue(lines <= LINES_MAX, () -> source.file() + " has " + lines + " lines");
        assertTrue(
            !EMPTY_NAMES.matcher(source.file().getFileName().toString()).matches(),
            () -> source.file() + " has a name that says nothing");
      }
    }
  }

  @Test
  void noTwoTopLevelClassesOfAModuleShareAName() {
    for (String module :
        List.of(
            "kvorum/client/",
            "kvorum/kvnode/",
            "kvorum/chaos/",
            "kvorum/operator/",
            "kvorum/bench/")) {
      Map<String, List<Path>> filesByName = new TreeMap<>();
      for (Source source : sources(module)) {
        String name = source.file().getFileName().toString();
        if (!name.equals("package-info.java")) {
          filesByName.computeIfAbsent(name, _ -> new ArrayList<>()).add(source.file());
        }
      }
      assertEquals(
          List.of(), filesByName.values().stream().filter(files -> files.size() > 1).toList());
    }
  }

  @Test
  void everyPackageHasAPackageInfo() {
    for (Source source : sources("src/main/java")) {
      Path page = source.file().resolveSibling("package-info.java");
      assertTrue(Files.exists(page), () -> page + " is missing");
    }
  }

  /** The files with these folders in their path. */
  private static List<Source> sources(String folders) {
    List<Source> found =
        SOURCES.stream()
            .filter(source -> source.file().toString().contains("/" + folders))
            .toList();
    assertFalse(found.isEmpty(), folders);
    return found;
  }

  private static List<Source> readAll() {
    try {
      return Checkout.sources().stream().map(TidyTest::read).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Source read(Path file) {
    try {
      return new Source(file, Files.readString(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String withoutComments(String text) {
    return text.replaceAll("(?s)/\\*.*?\\*/", "").replaceAll("//[^\\n]*", "");
  }

  /** The place in the list of a package, or of the nearest one above it. */
  private static int layer(String packageName) {
    for (String name = packageName; !name.isEmpty(); name = name.replaceAll("\\.?[^.]*$", "")) {
      if (PACKAGES.contains(name)) {
        return PACKAGES.indexOf(name);
      }
    }
    assertTrue(
        packageName.isEmpty() || packageName.equals("shard"),
        packageName + " is not in the list of packages");
    return 0;
  }

  /** The package part of a name: the text before the first capital. */
  private static String packageOf(String name) {
    var found = Pattern.compile("^((?:[a-z]\\w*\\.)*)").matcher(name);
    return found.find() ? found.group(1).replaceAll("\\.$", "") : "";
  }
}
