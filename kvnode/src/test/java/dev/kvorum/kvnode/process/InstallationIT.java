package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Unpacks the build's archive read-only and runs it as a user with a Java runtime and no home
 * directory: the README's first steps, and every command.
 */
@Tag("process")
@Timeout(1800)
@Tag("example")
class InstallationIT {

  /** A runtime without a compiler. */
  private static final String MODULES = "java.se,jdk.unsupported,jdk.management,jdk.zipfs";

  /** Root could write to read-only files, so the test switches to the user nobody. */
  private static final List<String> USER =
      System.getProperty("user.name").equals("root")
          ? List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")
          : List.of();

  private static final String PATIENT = "--timeout=60s";
  private static final int STEP_MINUTES = 10;
  private static final List<String> NODES = List.of("8081", "8082", "8083");

  @TempDir private Path folder;
  private Path runtime;
  private Path kv;
  private Path work;
  private int port;

  @BeforeEach
  void install() throws Exception {
    allowAll("rwxr-xr-x", folder);
    runtime = folder.resolve("jre");
    var jlink = ToolProvider.findFirst("jlink").orElseThrow();
    String[] words = {"--add-modules", MODULES, "--strip-debug", "--output", runtime.toString()};
    assertEquals(0, jlink.run(System.out, System.err, words));
    assertFalse(Files.exists(runtime.resolve("bin/javac")));

    Path place = Files.createDirectory(folder.resolve("a place"));
    run(List.of("tar", "-xzf", System.getProperty("installation"), "-C", place.toString()), folder);
    run(List.of("chmod", "-R", "a-w", place.toString()), folder);
    try (var unpacked = Files.list(place)) {
      kv = unpacked.findFirst().orElseThrow().resolve("bin/kv");
    }
    work = Files.createDirectory(folder.resolve("work"));
    allowAll("rwxrwxrwx", work);
    Path maven = Files.createDirectory(folder.resolve("bin")).resolve("mvn");
    Files.writeString(maven, "#!/bin/sh\necho called >\"" + work + "/maven\"\nexit 1\n");
    allowAll("rwxr-xr-x", maven);
    port = FreePorts.first(200 + NODES.size() + 1);
  }

  private static void allowAll(String mode, Path path) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
  }

  @AfterEach
  void stop() throws Exception {
    kv("local", "stop");
  }

  @Test
  void itRunsTheReadmesFirstStepsAndEveryVerb() throws Exception {
    String begun =
        kv(
            "local",
            "--detach",
            "--ready-timeout=5m",
            "--client-port=" + port,
            "--admin-port=" + (port + 100),
            "--peer-port=" + (port + 200));
    assertTrue(begun.contains("3 nodes ready"), begun);
    assertTrue(begun.contains("'" + kv + "' local stop"), begun);
    assertTrue(Files.isDirectory(work.resolve("data/node1")), "data is where it was called");
    int pasted = 0;
    for (String line : readme()) {
      run(as(List.of("/bin/sh", "-ec", line)), work);
      pasted++;
    }
    assertTrue(pasted >= 6, "only " + pasted + " lines of the README");

    assertEquals("hello", kv("get", "greeting", PATIENT));
    kv("put", "a", "b", PATIENT);
    assertTrue(kv("scan", "--prefix=user/", PATIENT).contains("user/1\tann"));
    kv("delete", "a", PATIENT);
    assertTrue(kv("status").contains("of 3 nodes answer"));
    kv("nodes", "list", PATIENT);
    kv("shards", "list", PATIENT);
    kv("operations", PATIENT);
    kv("bench", "put", "--duration=1s", "--connections=1");
    kv("serve", "--help");
    kv("--version");
    String plugin = kv.resolveSibling("kubectl-kv").toString();
    assertTrue(run(as(List.of(plugin, "--help")), work).contains("Usage: kubectl kv"));
    kv("local", "pause", "2");
    kv("local", "resume", "2");
    kv("local", "status");
    assertFalse(Files.exists(work.resolve("maven")), "an installation builds nothing");
  }

  @Test
  void itRunsWithTlsForCurlAndOpenssl() throws Exception {
    String begun =
        kv(
            "local",
            "--tls",
            "--nodes=1",
            "--detach",
            "--ready-timeout=5m",
            "--client-port=" + port,
            "--admin-port=" + (port + 100),
            "--peer-port=" + (port + 200));
    String pasted =
        begun
            .lines()
            .filter(line -> line.matches("  (export|curl|.* get) .*"))
            .collect(Collectors.joining("\n"));
    String said = run(as(List.of("/bin/sh", "-ec", pasted.replace("curl ", "curl -fsS "))), work);
    assertTrue(said.startsWith("hello{") && said.endsWith("}\nhello"), said);
    String handshake =
        "openssl s_client -brief -verify_return_error -connect 127.0.0.1:%d %s </dev/null";
    String verified =
        run(
            List.of(
                "/bin/sh", "-c", handshake.formatted(port, "-x509_strict -CAfile data/tls/ca.crt")),
            work);
    assertTrue(verified.contains("TLSv1.3") && verified.contains("Verification: OK"), verified);
    run(List.of("/bin/sh", "-c", "! " + handshake.formatted(port, "")), work);
    kv("local", "stop");
    run(
        as(
            List.of(
                "env",
                "KVORUM_ACCESS=enforced",
                kv.toString(),
                "local",
                "--detach",
                "--ready-timeout=5m")),
        work);
    kv("local", "stop");
    kv("local", "--detach", "--ready-timeout=5m");
    String get = "curl -sS --cacert data/tls/ca.crt https://127.0.0.1:%d/kv/default/greeting";
    assertTrue(
        run(List.of("/bin/sh", "-c", get.formatted(port)), work).contains(":unauthenticated"),
        "it stays closed");
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(
            Files.getPosixFilePermissions(work.resolve("data/tls/tls.key"))));
  }

  /** The commands of the README's "Try it" after the first, for this installation and its ports. */
  private List<String> readme() throws IOException {
    String section = Files.readString(Path.of("../README.md")).split("\n## ")[1];
    assertTrue(section.startsWith("Try it"), section);
    List<String> lines = new ArrayList<>();
    for (var block : Pattern.compile("(?s)```sh\n(.*?)```").matcher(section).results().toList()) {
      for (String line : block.group(1).lines().toList()) {
        String here = line.replace("kvnode/bin/kv", "'" + kv + "'");
        here = here.replaceFirst("^curl ", "curl --fail --silent --show-error --max-time 90 ");
        for (int node = 0; node < NODES.size(); node++) {
          here = here.replace(":" + NODES.get(node) + "/", ":" + (port + node) + "/");
        }
        lines.add(here);
      }
    }
    assertEquals(
        "kvnode/bin/kv local",
        section.lines().filter(line -> line.startsWith("kvnode")).findFirst().orElseThrow());
    return lines.subList(1, lines.size());
  }

  private String kv(String... words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(kv.toString()));
    command.addAll(List.of(words));
    return run(as(command), work);
  }

  private static List<String> as(List<String> command) {
    List<String> all = new ArrayList<>(USER);
    all.addAll(command);
    return all;
  }

  /** Returns the output of a command, which must succeed. */
  private String run(List<String> command, Path where) throws IOException, InterruptedException {
    Path said = Files.createTempFile(folder, "said", "");
    var builder =
        new ProcessBuilder(command)
            .directory(where.toFile())
            .redirectErrorStream(true)
            .redirectOutput(said.toFile());
    builder.environment().clear(); // a service has no HOME
    builder.environment().put("PATH", folder.resolve("bin") + ":/usr/bin:/bin");
    if (runtime != null) {
      builder.environment().put("JAVA_HOME", runtime.toString());
    }
    // For a machine that runs other tests at the same time.
    builder.environment().put("KVORUM_REQUEST_TIMEOUT", "60s");
    builder.environment().put("KVORUM_ENDPOINTS", urls(0));
    builder.environment().put("KVORUM_ADMIN", urls(100));
    Process process = builder.start();
    try {
      assertTrue(process.waitFor(STEP_MINUTES, TimeUnit.MINUTES), command::toString);
    } finally {
      process.destroyForcibly();
    }
    String text = Files.readString(said, StandardCharsets.UTF_8);
    assertEquals(0, process.exitValue(), () -> command + ": " + text);
    return text;
  }

  private String urls(int offset) {
    return String.join(
        ",",
        IntStream.range(port + offset, port + offset + NODES.size())
            .mapToObj(each -> "http://127.0.0.1:" + each)
            .toList());
  }
}
