package dev.kvorum.kvnode.cli.lock;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.Main;
import dev.kvorum.kvnode.cli.FakeKvServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares what {@code env} prints with and without {@code kv lock}, through the real launchers.
 */
@EnabledOnOs(OS.LINUX)
@Timeout(120)
class CallerEnvironmentTest {

  /** Variables that launchers or shells change, bytes that are no text, and more than 128 KiB. */
  private static final String CALLER =
      """
      large=$(printf %070000d 0)
      exec env -i PATH="$JDK/bin:/usr/bin:/bin" KVORUM_ENDPOINTS="$STORE" \\
        LC_ALL=C LC_MESSAGES=POSIX JAVA_TOOL_OPTIONS="-Da='b c'" JDK_JAVA_OPTIONS=-Dd _JAVA_OPTIONS=-De \\
        CDPATH=/ POSIXLY_CORRECT=1 KVORUM_JAVA_OPTS=-XX:+UseG1GC home=mine saved=mine i=mine a.b-c=d= \\
        EMPTY= BYTES="$(printf 'gr\\303\\274n\\n\\377')" A="$large" B="$large" "$@"
      """;

  @TempDir private Path home;

  @BeforeEach
  void install() throws IOException {
    Files.copy(Path.of("src/main/jvm/jvm.options"), home.resolve("jvm.options"));
    Files.createDirectory(home.resolve("bin"));
    Files.copy(Path.of("bin/cache.sh"), home.resolve("bin/cache.sh"));
    Files.copy(Path.of("bin/java.sh"), home.resolve("bin/java.sh"));
    var manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.put(Attributes.Name.MAIN_CLASS, Main.class.getName());
    attributes.put(
        Attributes.Name.CLASS_PATH,
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .map(entry -> Path.of(entry).toUri().toString())
            .collect(Collectors.joining(" ")));
    new JarOutputStream(Files.newOutputStream(home.resolve("kvnode.jar")), manifest).close();
  }

  @Test
  void theLauncherAddsOnlyTheLocksVariables() throws Exception {
    Path kv = Files.copy(Path.of("bin/kv"), home.resolve("bin/kv"));
    assertEquals(Set.of("KVORUM_LOCK_TOKEN", "KV_LOCK_RUN"), changedVariables("bash", kv));
  }

  @Test
  void theImagesLauncherAddsOnlyTheLocksVariables() throws Exception {
    Path kv = Files.copy(Path.of("src/main/image/kv"), home.resolve("kv"));
    assertEquals(Set.of("KVORUM_LOCK_TOKEN", "KV_LOCK_RUN"), changedVariables("sh", kv));
  }

  @Test
  void withoutProcOnlyTheVariablesOfBashDifferToo() throws Exception {
    String launcher = Files.readString(Path.of("bin/kv")).replace("/proc/", "/no-proc/");
    Path kv = Files.writeString(home.resolve("bin/kv"), launcher);
    assertEquals(
        Set.of("KVORUM_LOCK_TOKEN", "KV_LOCK_RUN", "PWD", "SHLVL", "_"),
        changedVariables("bash", kv));
  }

  private Set<String> changedVariables(String shell, Path kv) throws Exception {
    try (var store = new FakeKvServer()) {
      Set<String> plain = environment(store);
      Set<String> locked =
          environment(store, shell, kv.toString(), "--timeout", "30s", "lock", "job", "--");
      return Stream.concat(plain.stream(), locked.stream())
          .filter(entry -> plain.contains(entry) != locked.contains(entry))
          .map(entry -> entry.split("=")[0])
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }

  private Set<String> environment(FakeKvServer store, String... wrapper) throws Exception {
    List<String> command = new ArrayList<>(List.of("sh", "-c", CALLER, "sh"));
    command.addAll(List.of(wrapper));
    command.addAll(List.of("env", "-0"));
    Path err = home.resolve("err");
    var builder = new ProcessBuilder(command).redirectError(err.toFile());
    builder.environment().put("JDK", System.getProperty("java.home"));
    builder.environment().put("STORE", store.url());
    Process process = builder.start();
    String out = new String(process.getInputStream().readAllBytes(), ISO_8859_1);
    assertEquals(0, process.waitFor(), Files.readString(err));
    return Set.of(out.split("\0"));
  }
}
