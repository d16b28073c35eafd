package dev.kvorum.kvnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * How {@code bin/kv} finds Java, its cache and its options. The Java runtimes are fakes that print
 * their arguments, and the fake {@code mvn} records that it was called.
 */
class LauncherTest {

  private static final String JAVA =
      """
      #!/bin/sh
      for word; do
        case $word in
          -XshowSettings:properties)
            echo asked >>"$TRAINING_RUNS.asked"
            printf 'Property settings:\\n    java.home = %s\\n' "${0%/bin/java}" >&2
            printf '    java.version = 25.0.1\\n    java.version.date = 2025-10-21\\n' >&2
            exit ;;
          -XX:AOTCacheOutput=*/ClientTraining.aot) : >"${word#*=}"; exit ;;
          -XX:AOTCacheOutput=*) : >"${word#*=}"; echo made >>"$TRAINING_RUNS"; exit ;;
        esac
      done
      for word; do echo "<$word>"; done
      env | grep '^KV_\\|^J[AD]\\|^MALLOC_' | sort
      """;

  /** Every path has a blank. */
  @TempDir(factory = Blanks.class)
  private Path folder;

  private Path home;
  private Path java;
  private final Map<String, String> environment = new HashMap<>();

  private record Result(int code, String out, String err) {
    List<String> words() {
      return out.lines().filter(line -> line.startsWith("<")).toList();
    }
  }

  @BeforeEach
  void install() throws IOException {
    home = installation("kvorum");
    java = runtime("jdk 25");
    environment.put("JAVA_HOME", java.toString());
    environment.put("HOME", Files.createDirectory(folder.resolve("home")).toString());
    program("bin/mvn", "#!/bin/sh\necho called >\"" + folder.resolve("maven") + "\"\nexit 1\n");
  }

  /** The files of the archive that the launcher uses. */
  private Path installation(String name) throws IOException {
    Path installed = folder.resolve(name);
    Files.createDirectories(installed.resolve("bin"));
    Files.createDirectories(installed.resolve("lib"));
    for (String script : List.of("kv", "java.sh", "cache.sh")) {
      Files.copy(
          Path.of("bin", script),
          installed.resolve("bin").resolve(script),
          StandardCopyOption.COPY_ATTRIBUTES);
    }
    Files.createFile(installed.resolve("kvnode.jar"));
    Files.createFile(installed.resolve("lib/kvorum-cli-1.jar"));
    Files.createFile(installed.resolve("jvm.options"));
    return installed;
  }

  private Path runtime(String name) throws IOException {
    Path runtime = folder.resolve(name);
    Files.createDirectories(runtime.resolve("lib"));
    Files.createFile(runtime.resolve("lib/modules"));
    Files.writeString(runtime.resolve("release"), "IMPLEMENTOR=\"us\"\nJAVA_VERSION=\"25.0.1\"\n");
    program(name + "/bin/java", JAVA);
    return runtime;
  }

  private void program(String name, String text) throws IOException {
    Path program = folder.resolve(name);
    Files.createDirectories(program.getParent());
    Files.writeString(program, text);
    assertTrue(program.toFile().setExecutable(true));
  }

  private Result kv(String... words) throws IOException, InterruptedException {
    return call(home.resolve("bin/kv").toString(), words);
  }

  private Result call(String kv, String... words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("env", kv)); // env uses the new PATH
    command.addAll(List.of(words));
    Path err = folder.resolve("err");
    var builder =
        new ProcessBuilder(command).directory(folder.toFile()).redirectError(err.toFile());
    builder.environment().clear();
    builder.environment().put("PATH", folder.resolve("bin") + ":/usr/bin:/bin");
    builder.environment().put("TRAINING_RUNS", folder.resolve("training-runs").toString());
    builder.environment().putAll(environment);
    Process process = builder.start();
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Result(process.waitFor(), out, Files.readString(err));
  }

  private long trainingRuns() throws IOException {
    Path made = folder.resolve("training-runs");
    return Files.exists(made) ? Files.readAllLines(made).size() : 0;
  }

  private void assertRuns(String what) throws Exception {
    Result result = kv("get", "a key");
    assertEquals(0, result.code(), what + ": " + result.err());
    assertEquals("", result.err(), what);
    assertEquals(
        List.of("<get>", "<a key>"),
        result.words().subList(result.words().size() - 2, result.words().size()),
        what);
  }

  @Test
  void itRunsInAnyEnvironment() throws Exception {
    assertRuns("as it is");
    environment.put("CDPATH", ".:" + folder);
    assertRuns("CDPATH");
    environment.put("POSIXLY_CORRECT", "1");
    assertRuns("POSIXLY_CORRECT");
    environment.remove("HOME");
    assertRuns("no HOME");
    environment.put("JAVA_HOME", folder.relativize(java).toString());
    assertRuns("a relative JAVA_HOME");
    environment.remove("JAVA_HOME");
    Files.createSymbolicLink(folder.resolve("bin/java"), java.resolve("bin/java"));
    assertRuns("java on the PATH alone");
    assertFalse(Files.exists(folder.resolve("maven")), "an installation builds nothing");
  }

  @Test
  void javaGetsOnlyLocalesThatExistAndHasUtf8() throws Exception {
    program("jdk 25/bin/java", "#!/bin/sh\nlocale charmap 2>&1\n"); // it complains of missing ones
    for (String variable : List.of("LANG", "LC_ALL", "LC_CTYPE", "LC_TIME", "LC_PAPER")) {
      for (String locale : List.of("xx_XX.UTF-8", "UTF-8", "xx_XX", "C", "C.UTF-8", "")) {
        environment.put(variable, locale);
        assertEquals("UTF-8\n", kv("get", "a").out(), variable + "=" + locale);
      }
      environment.remove(variable);
    }
  }

  /** As /usr/bin/java of macOS: it runs that of JAVA_HOME, even itself. This one gives up then. */
  private void applesLauncher() throws IOException {
    for (String name : List.of("java", "javac")) {
      program(
          "bin/" + name,
          """
          #!/bin/sh
          [ "$JAVA_HOME/bin" != "${0%/*}" ] || { echo 'runs itself without end' >&2; exit 9; }
          exec "${JAVA_HOME:-$HOME/../jdk 25}/bin/${0##*/}" "$@"
          """);
    }
  }

  /** Checks with which Java kv runs, and which Maven gets. */
  private void assertUses(Path jdk) throws Exception {
    Files.writeString(jdk.resolve("bin/javac"), "");
    assertTrue(jdk.resolve("bin/javac").toFile().setExecutable(true));
    Files.writeString(jdk.resolve("bin/java"), JAVA + "echo \"$0\"\n");
    Result result = kv("get", "a");
    assertEquals("", result.err());
    assertTrue(result.out().endsWith("\n" + jdk.toRealPath() + "/bin/java\n"), result.out());

    program("bin/mvn", "#!/bin/sh\necho \"ERROR with <$JAVA_HOME>\"\nexit 1\n");
    Files.createFile(home.resolve("pom.xml"));
    Files.copy(Path.of("bin/build.sh"), home.resolve("bin/build.sh"));
    String said = kv("get", "a").err();
    assertTrue(said.contains("with <" + jdk.toRealPath() + ">"), said);
  }

  @Test
  void theJdkBehindApplesLauncherIsFound() throws Exception {
    applesLauncher();
    environment.remove("JAVA_HOME");
    assertUses(java);
  }

  @Test
  void javaHomeMayBeTheFolderOfApplesLauncher() throws Exception {
    applesLauncher();
    environment.put("JAVA_HOME", folder.toString());
    assertUses(java);
  }

  @Test
  void theJdkBehindAScriptAsOfAsdfAndJenvIsFound() throws Exception {
    program("shims/java", "#!/bin/sh\necho 'a notice'\nexec \"" + java + "/bin/java\" \"$@\"\n");
    environment.put(
        "PATH", folder.resolve("shims") + ":" + folder.resolve("bin") + ":/usr/bin:/bin");
    environment.remove("JAVA_HOME");
    assertUses(java);
  }

  @Test
  void theJdkBehindALinkToAProgramThatGoesByItsNameAsMiseIsFound() throws Exception {
    program("local/bin/mise", "#!/bin/sh\nexec \"" + java + "/bin/${0##*/}\" \"$@\"\n");
    Files.createSymbolicLink(folder.resolve("bin/java"), folder.resolve("local/bin/mise"));
    environment.remove("JAVA_HOME");
    assertUses(java);
  }

  @Test
  void aRuntimeWithoutAReleaseFileIsAsked() throws Exception {
    Files.delete(java.resolve("release"));
    assertUses(java);
  }

  @Test
  void aRuntimeWithAReleaseFileIsStartedOnlyOnce() throws Exception {
    assertRuns("JAVA_HOME");
    environment.remove("JAVA_HOME");
    Files.createSymbolicLink(folder.resolve("bin/java"), java.resolve("bin/java"));
    assertRuns("a link on the PATH");
    assertFalse(Files.exists(folder.resolve("training-runs.asked")));
  }

  @Test
  void anOlderJavaIsNotTaken() throws Exception {
    Files.writeString(java.resolve("release"), "JAVA_VERSION=\"1.8.0_392\"\n");
    assertEquals(List.of(), kv("--help").words(), "another one of this machine, or none");
  }

  @Test
  void aRuntimeHasOneCacheHoweverItsPathIsSpelledAndTwoHaveTwo() throws Exception {
    Path link = Files.createSymbolicLink(folder.resolve("default-java"), java);
    Path other = runtime("other");
    for (int round = 0; round < 2; round++) {
      for (Path each : List.of(java, link, other)) {
        environment.put("JAVA_HOME", each.toString());
        Result result = kv("local");
        assertTrue(result.out().contains("<-XX:AOTCache="), result.out() + result.err());
      }
    }
    assertEquals(2, trainingRuns());
  }

  @Test
  void aCacheIsMadeAgainForAnotherProgramAndForARuntimeThatWasReplacedInItsPlace()
      throws Exception {
    kv("local");
    for (Path part :
        List.of(
            home.resolve("kvnode.jar"),
            home.resolve("lib/kvorum-cli-1.jar"),
            java.resolve("lib/modules"))) {
      long before = trainingRuns();
      var time = Files.getLastModifiedTime(part);
      await(() -> Files.writeString(part, "new"));
      Files.setLastModifiedTime(part, time); // as an archive or a package does
      assertFalse(kv("get", "a").out().contains("AOTCache"), "one of another program");
      kv("local");
      assertEquals(before + 1, trainingRuns(), part.toString());
    }
  }

  /** Makes a change that gets a new modification time: a file system's clock goes in steps. */
  private void await(java.util.concurrent.Callable<Path> change) throws Exception {
    Path clock = folder.resolve("clock");
    Files.writeString(clock, "");
    var begun = Files.getLastModifiedTime(clock);
    do {
      Files.writeString(clock, "");
    } while (Files.getLastModifiedTime(clock).equals(begun));
    change.call();
  }

  @Test
  void nothingIsWrittenToAnInstallationAndAClientMakesNoCache() throws Exception {
    List<String> before = files(home);
    kv("get", "a");
    kv("serve");
    assertEquals(0, trainingRuns());
    kv("local");
    assertEquals(before, files(home));
    assertTrue(kv("get", "a").out().contains("<-XX:AOTCache=" + environment.get("HOME")));
    environment.put("XDG_CACHE_HOME", folder.resolve("caches").toString());
    assertTrue(kv("local").out().contains("<-XX:AOTCache=" + folder.resolve("caches/kvorum")));
    environment.remove("XDG_CACHE_HOME");
    environment.remove("HOME");
    Result result = kv("local");
    assertFalse(result.out().contains("<-XX:AOTCache="), result.out());
    assertEquals("", result.err());
  }

  @Test
  void inACheckoutOnlyCommandsThatStartNodesMakeACache() throws Exception {
    Files.createFile(home.resolve("pom.xml"));
    Files.copy(Path.of("bin/build.sh"), home.resolve("bin/build.sh"));
    Files.move(installation("built"), home.resolve("target"));
    for (String command :
        List.of("get a", "status", "console", "--help", "serve --help", "local status")) {
      assertEquals("", kv(command.split(" ")).err(), command);
    }
    assertEquals(0, trainingRuns());
    kv("serve");
    assertEquals(1, trainingRuns());
    assertTrue(kv("get", "a").out().contains("<-XX:AOTCache=" + home.resolve("target")));

    await(() -> Files.writeString(home.resolve("target/kvnode.jar"), "new"));
    assertFalse(kv("get", "a").out().contains("AOTCache"), "one of another build");
    assertEquals(1, trainingRuns());
    kv("local");
    assertEquals(2, trainingRuns());
  }

  @Test
  void cachesOfDeletedInstallationsAreDeleted() throws Exception {
    kv("local");
    Path old = home;
    home = installation("newer");
    assertEquals(1, caches());
    Files.delete(old.resolve("kvnode.jar"));
    kv("local");
    assertEquals(1, caches());
  }

  private long caches() throws IOException {
    return files(Path.of(environment.get("HOME"))).stream()
        .filter(file -> file.endsWith(".aot"))
        .count();
  }

  private static List<String> files(Path below) throws IOException {
    try (Stream<Path> files = Files.walk(below)) {
      return files.map(Path::toString).sorted().toList();
    }
  }

  @Test
  void optionsForAllJavaProgramsCountAndAreNotPrinted() throws Exception {
    environment.put("JAVA_TOOL_OPTIONS", "-Dtool=1 -XX:+UseG1GC");
    environment.put("JDK_JAVA_OPTIONS", "-Da='b c' '-Dd=\"' @file");
    environment.put("_JAVA_OPTIONS", "-Dlast=*");
    Result result = kv("get", "a");
    List<String> words = result.words();
    assertEquals(List.of("<-Dtool=1>", "<-Da=b c>", "<-Dd=\">", "<@file>"), words.subList(0, 4));
    assertTrue(words.indexOf("<-Dlast=*>") > words.indexOf("<-Xmx128m>"), words.toString());
    assertFalse(result.out().contains("JAVA_TOOL_OPTIONS="), result.out());
    assertFalse(result.out().contains("JDK_JAVA_OPTIONS="), result.out());
    assertTrue(result.out().contains("KV_JAVA_OPTIONS_LAST=-Dlast=*"), "for nodes of 'kv local'");
  }

  @Test
  void aJvmThatWouldRefuseTheCacheIsNotGivenIt() throws Exception {
    assertTrue(kv("local").out().contains(".aot>"));
    assertTrue(kv("get", "a").out().contains(".client>"));
    for (String options :
        List.of("--add-opens java.base/java.lang=ALL-UNNAMED", "-javaagent:a.jar")) {
      environment.put("JDK_JAVA_OPTIONS", options);
      assertFalse(kv("get", "a").out().contains("<-XX:AOTCache="), options);
    }
  }

  @Test
  void aBackupHasFewMallocArenasUnlessItsCallerChoosesMore() throws Exception {
    assertTrue(kv("backup", "verify").out().contains("MALLOC_ARENA_MAX=2"));
    environment.put("MALLOC_ARENA_MAX", "8");
    assertTrue(kv("backup", "verify").out().contains("MALLOC_ARENA_MAX=8"));
  }

  @Test
  void aNodesOptionsMeanNoFiles() throws Exception {
    environment.put("KVORUM_JAVA_OPTS", "-Xmx1g  *");
    assertTrue(kv("serve").words().contains("<*>"));
  }

  @Test
  void aCollectorForTheNodesReplacesTheSerialOne() throws Exception {
    assertFalse(kv("serve").out().contains("-UseSerialGC"));
    environment.put("KVORUM_JAVA_OPTS", "-Xmx1g -XX:+UseG1GC");
    List<String> words = kv("serve").words();
    assertTrue(words.containsAll(List.of("<-XX:-UseSerialGC>", "<-XX:+UseG1GC>")), words::toString);
  }

  @Test
  void aLinkOnThePathIsFollowedAndShownAsItWasCalled() throws Exception {
    Path link = Files.createSymbolicLink(folder.resolve("bin/kv"), home.resolve("bin/kv"));
    Result result = call("kv", "get", "a");
    assertEquals(0, result.code(), result.err());
    assertTrue(result.out().contains("KV_COMMAND=" + link), result.out());
  }

  /** Makes folders with a blank in their names. */
  static final class Blanks implements org.junit.jupiter.api.io.TempDirFactory {
    @Override
    public Path createTempDirectory(
        org.junit.jupiter.api.extension.AnnotatedElementContext element,
        org.junit.jupiter.api.extension.ExtensionContext context)
        throws IOException {
      return Files.createTempDirectory("a launcher");
    }
  }
}
