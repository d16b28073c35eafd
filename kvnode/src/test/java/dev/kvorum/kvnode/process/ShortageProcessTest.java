package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The first of three nodes has a low limit of open files or of threads. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
@EnabledOnOs(OS.LINUX)
class ShortageProcessTest {

  private static final String REQUEST = "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n";
  private static final Pattern DAMAGE = Pattern.compile("(?i)damage|rebuil|corrupt");

  /** Root has no limit of threads, and no other process may count against that of this user. */
  private static final List<String> AS_UNUSED_USER =
      List.of(
          "setpriv",
          "--reuid=" + (1_000_000 + ProcessHandle.current().pid()),
          "--securebits=+no_setuid_fixup",
          "--bounding-set=-all,+dac_override",
          "--inh-caps=+dac_override",
          "--ambient-caps=+dac_override");

  enum Resource {
    FILES("--nofile=", 1024, "may open only 1024 files", "Too many open files"),
    THREADS("--nproc=", 160, "may have only 160 threads", "Failed to start");

    private final String flag;
    private final int limit;
    private final String warning;
    private final String shortage;

    Resource(String flag, int limit, String warning, String shortage) {
      this.flag = flag;
      this.limit = limit;
      this.warning = warning;
      this.shortage = shortage;
    }
  }

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @ParameterizedTest
  @EnumSource
  void leaksOnAllPortsLeaveEnoughForTheLogTheEnginesAndThePeers(Resource resource)
      throws Exception {
    try (ProcessCluster cluster = start(resource)) {
      assertTrue(log().contains(resource.warning), this::log);
      try (var clients = new ConnectionLeak(cluster.clientPort(0), REQUEST);
          var admins = new ConnectionLeak(cluster.adminPort(0), REQUEST);
          var peers = new ConnectionLeak(cluster.peerPort(0), "")) {
        List.of(clients, admins, peers).forEach(ConnectionLeak::awaitFull);

        for (String engine : engines()) {
          String keyspace = "{\"engine\":\"" + engine + "\",\"shards\":2}";
          awaitSuccess(
              cluster, cluster.adminPort(1), "PUT", "/admin/keyspaces/" + engine, keyspace);
          awaitAnswer(cluster, 1, "PUT", engine);
        }
        cluster.kill(2); // so that each write needs the first node
        cluster.kill(1);
        cluster.revive(1);
        engines().forEach(engine -> awaitAnswer(cluster, 1, "PUT", engine));
      }

      awaitWhileRunning(cluster, "the node is ready", () -> cluster.isReady(0));
      for (String engine : engines()) {
        assertEquals(engine, awaitAnswer(cluster, 0, "GET", engine));
      }
      assertFalse(log().contains(resource.shortage), this::log);
      assertFalse(DAMAGE.matcher(log()).find(), this::log);
    }
  }

  /** This is how it looks to a node when other processes use up a limit that they share with it. */
  @ParameterizedTest
  @EnumSource
  void thePeerPortOutlastsAShortageThatTheNodeCouldNotForesee(Resource resource) throws Exception {
    try (ProcessCluster cluster = start(resource)) {
      awaitAnswer(cluster, 1, "PUT", "default");
      setLimit(cluster, resource, 1);
      try (var _ = new ConnectionLeak(cluster.peerPort(0), "")) {
        String warning =
            resource == Resource.FILES ? "can't accept connections" : "refuses new threads";
        awaitWhileRunning(cluster, "the node warns", () -> log().contains(warning));
      }
      setLimit(cluster, resource, resource.limit);

      cluster.kill(2);
      cluster.kill(1);
      cluster.revive(1);
      awaitAnswer(cluster, 0, "PUT", "default");
      assertFalse(DAMAGE.matcher(log()).find(), this::log);
    }
  }

  /** Helidon gives a port up at its first error. */
  @Test
  void aNodeWhoseClientPortFailsExitsAndComesBackWithItsData() throws Exception {
    try (ProcessCluster cluster = start(Resource.FILES)) {
      awaitAnswer(cluster, 0, "PUT", "default");
      setLimit(cluster, Resource.FILES, 1);
      try (var _ = new ConnectionLeak(cluster.clientPort(0), REQUEST)) {
        ProcessCluster.await("the node exits", () -> !cluster.isRunning(0));
      }
      assertEquals(70, cluster.exitCode(0));

      cluster.revive(0);
      assertEquals("default", awaitAnswer(cluster, 0, "GET", "default"));
      assertFalse(DAMAGE.matcher(log()).find(), this::log);
    }
  }

  private ProcessCluster start(Resource resource) throws IOException {
    assumeTrue(
        resource == Resource.FILES || System.getProperty("user.name").equals("root"),
        "only root can start a node as another user");
    ProcessCluster cluster =
        ProcessCluster.of(
            arguments -> {
              ProcessBuilder node = PackagedNode.command(arguments);
              node.command().addAll(List.of("--warm-up=off", "--dead-after=1h"));
              if (arguments.contains("--data=" + folder.resolve("node0"))) {
                // The JVM's own threads grow with the processors. Its statistics would stay in
                // /tmp.
                node.command().addAll(1, List.of("-XX:ActiveProcessorCount=2", "-XX:-UsePerfData"));
                node.command().addAll(0, prlimit(resource, resource.limit + ":" + resource.limit));
              }
              return node;
            },
            folder,
            3);
    cluster.startAll();
    awaitWhileRunning(cluster, "the node is ready", () -> cluster.isReady(0));
    cluster.awaitReady();
    return cluster;
  }

  private static void setLimit(ProcessCluster cluster, Resource resource, int soft)
      throws IOException, InterruptedException {
    List<String> command = prlimit(resource, soft + ":");
    command.add("--pid=" + cluster.pid(0));
    assertEquals(0, new ProcessBuilder(command).start().waitFor(), command::toString);
  }

  private static List<String> prlimit(Resource resource, String limits) {
    var command =
        new ArrayList<>(resource == Resource.THREADS ? AS_UNUSED_USER : List.<String>of());
    command.addAll(List.of("prlimit", resource.flag + limits));
    return command;
  }

  /** Puts or gets one key, whose value is the name of its keyspace. Returns the body. */
  private String awaitAnswer(ProcessCluster cluster, int node, String method, String keyspace) {
    String body = method.equals("PUT") ? keyspace : "";
    return awaitSuccess(
        cluster, cluster.clientPort(node), method, "/kv/" + keyspace + "/key", body);
  }

  /** Repeats the request after each refusal, as nodes on a busy machine fall silent at times. */
  private String awaitSuccess(
      ProcessCluster cluster, int port, String method, String path, String body) {
    List<String> bodies = new ArrayList<>();
    awaitWhileRunning(
        cluster,
        method + " " + path,
        () -> {
          try (var http = new RawHttp(port, 30_000)) {
            RawHttp.Answer answer = http.send(method, path, Map.of(), body);
            bodies.add(answer.body());
            return answer.status() < 300;
          } catch (IOException e) {
            return false;
          }
        });
    return bodies.getLast();
  }

  private void awaitWhileRunning(ProcessCluster cluster, String what, BooleanSupplier holds) {
    ProcessCluster.await(
        what,
        () -> {
          assertTrue(cluster.isRunning(0), this::log);
          return holds.getAsBoolean();
        });
  }

  private static List<String> engines() {
    return Stream.of(EngineKind.values())
        .map(kind -> kind.name().toLowerCase(Locale.ROOT))
        .toList();
  }

  private String log() {
    return ProcessCluster.log(folder, 0);
  }
}
