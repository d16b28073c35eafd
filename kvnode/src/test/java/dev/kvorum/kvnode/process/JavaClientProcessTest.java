package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonFactory;
import dev.kvorum.chaos.checker.LinearizabilityChecker;
import dev.kvorum.chaos.checker.Verdict;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.KvorumBuilder;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Option;
import dev.kvorum.client.OutcomeUnknownException;
import dev.kvorum.kvnode.Checkout;
import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.tls.KeyFiles;
import dev.kvorum.kvnode.tls.TestCa;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The Java client against real nodes with TLS and tokens. */
@Tag("process")
@Timeout(1800)
class JavaClientProcessTest {
  private static final int NODES = 3;
  private static final TestCa CA = new TestCa("cluster");
  private static final int TLS_PORTS = FreePorts.first(2 * NODES);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path folder;

  private static KeyFiles files;
  @AutoClose private static ProcessCluster cluster;
  private static Path token;

  @BeforeAll
  static void start() throws Exception {
    files = CA.write(folder.resolve("tls"), CA.issue());
    cluster = ProcessCluster.of(JavaClientProcessTest::closedNode, folder, NODES);
    cluster.startAll();
    cluster.awaitReady();
    ProcessCluster.await(
        "the newest feature level",
        () -> kv("upgrade --json").out().matches("(?s).*\"level\":(\\d+),\"newestLevel\":\\1.*"));
    administer("keyspaces set default --history 1h");
    administer("keyspaces create carts --mode leaderless");
    administer("users add app --grant default::read,write --grant carts::read,write");
    token = Files.writeString(folder.resolve("token"), administer("tokens create app"));
  }

  @Nested
  class Reads extends ClientReads {
    Reads() {
      super(client());
    }
  }

  @Test
  void countersAreExactThroughKillsAndLostAnswers() throws Exception {
    var repeated = new AtomicInteger();
    BooleanSupplier drops = () -> ThreadLocalRandom.current().nextInt(20) == 0;
    try (var first = new AnswerDroppingProxy(cluster.clientPort(0), drops);
        var second = new AnswerDroppingProxy(cluster.clientPort(1), drops);
        var third = new AnswerDroppingProxy(cluster.clientPort(2), drops);
        Kvorum kvorum =
            client()
                .endpoints(first.url(), second.url(), third.url())
                .listener(call -> repeated.addAndGet(call.attempts() > 1 ? 1 : 0))
                .build()) {
      var adders = new CounterAdders(kvorum.keyspace("default"));
      try (adders) {
        for (int node = 0; node < NODES; node++) {
          adders.awaitProgress();
          cluster.kill(node);
          adders.awaitProgress();
          cluster.revive(node);
        }
      }
      adders.assertExact();
      assertTrue(repeated.get() > 10, () -> repeated + " calls were repeated");
    }
  }

  @Test
  void joinedCallsAreLinearizableThroughKillsAndPauses() throws Exception {
    try (Kvorum kvorum = client().build()) {
      var callers = new RecordingCallers(kvorum.keyspace("default"));
      try (callers) {
        double batchesBefore = batches();
        ProcessCluster.await(
            "calls are joined",
            () -> {
              callers.awaitProgress();
              return batches() > batchesBefore + 10;
            });
        for (int node = 0; node < NODES - 1; node++) {
          cluster.pause(node);
          try {
            callers.awaitProgress();
          } finally {
            cluster.resume(node);
          }
          callers.awaitProgress();
          cluster.kill(node + 1);
          callers.awaitProgress();
          cluster.revive(node + 1);
          callers.awaitProgress();
        }
      }

      Verdict verdict = new LinearizabilityChecker().check(callers.history());
      assertInstanceOf(Verdict.Linearizable.class, verdict, verdict::toString);
    }
  }

  /** How many the nodes have answered. */
  private static double batches() {
    double sum = 0;
    for (int node = 0; node < NODES; node++) {
      sum +=
          RawHttp.once(cluster.adminPort(node), "GET", "/metrics", "")
              .body()
              .lines()
              .filter(line -> line.matches(".*_count.*operation=\"batch\".*"))
              .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
              .sum();
    }
    return sum;
  }

  @Test
  void aLeaderlessWriteIsRepeatedOnlyOnRequest() throws Exception {
    var drops = new AtomicBoolean();
    try (var proxy = new AnswerDroppingProxy(cluster.clientPort(0), () -> drops.getAndSet(false));
        Kvorum kvorum = client().endpoints(proxy.url()).build()) {
      Keyspace carts = kvorum.keyspace("carts");
      carts.put("ada", "tea", Option.atLeastOnce());
      drops.set(true);
      assertThrows(OutcomeUnknownException.class, () -> carts.put("ada", "milk"));
      drops.set(true);
      carts.put("bob", "rum", Option.atLeastOnce());
      assertEquals("rum", carts.get("bob").orElseThrow().text());
    }
  }

  @Test
  void aNewCaAndANewTokenAreUsedWhenTheOldOnesFail() throws Exception {
    String revoked = administer("tokens create app");
    String next = administer("tokens create app");
    Path own = Files.writeString(folder.resolve("rotated"), revoked);
    Path ca = Files.writeString(folder.resolve("ca.crt"), new TestCa("former").pem());
    try (Kvorum kvorum = client().tokenFile(own).caFile(ca).failWhenUnreachable().build()) {
      Keyspace keys = kvorum.keyspace("default");
      var untrusted = assertThrows(NotDoneException.class, () -> keys.put("rotated", "1"));
      assertTrue(untrusted.getMessage().contains("no trusted CA"), untrusted::getMessage);
      Files.writeString(ca, CA.pem());
      keys.put("rotated", "1");
      Files.writeString(own, next.substring(0, 40));
      administer("tokens revoke " + revoked.substring(4, 16));
      assertTrue(assertThrows(NotDoneException.class, () -> keys.get("a")).is("unauthenticated"));
      Files.writeString(own, next);
      keys.put("rotated", "2");
    }
  }

  @Test
  @Tag("example")
  void theExamplesOfTheManualPrintWhatItSays() throws Exception {
    var program =
        PageProgram.of(
            Files.readString(Checkout.file("docs/develop/java-client.md"))
                + Files.readString(Checkout.file("README.md"))
                + Files.readString(Checkout.file("docs/develop/locks.md"))
                + Files.readString(Checkout.file("docs/develop/watch.md")));
    Path source = Files.writeString(folder.resolve("Examples.java"), program.source());
    var command =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "--source=17",
            "--class-path=" + jarOf(Kvorum.class) + File.pathSeparator + jarOf(JsonFactory.class),
            source.toString());
    command.environment().putAll(environment());
    Path errors = folder.resolve("examples.log");
    Process java = command.redirectError(errors.toFile()).start();
    List<String> printed = java.inputReader().lines().toList();
    assertEquals(0, java.waitFor(), Files.readString(errors));
    assertEquals(program.output(), printed);
  }

  private static Path jarOf(Class<?> type) throws Exception {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  private static KvorumBuilder client() {
    return Kvorum.builder().environment(environment()).timeout(Duration.ofSeconds(60));
  }

  private static Map<String, String> environment() {
    return Map.of(
        "KVORUM_ENDPOINTS",
        IntStream.range(0, NODES)
            .mapToObj(node -> "https://127.0.0.1:" + (TLS_PORTS + node))
            .collect(Collectors.joining(",")),
        "KVORUM_CA",
        files.ca().toString(),
        "KVORUM_TOKEN_FILE",
        token.toString());
  }

  private static ProcessBuilder closedNode(List<String> arguments) {
    int node =
        IntStream.range(0, NODES)
            .filter(each -> arguments.contains("--data=" + cluster.data(each)))
            .findFirst()
            .orElseThrow();
    List<String> all = new ArrayList<>(arguments);
    all.addAll(
        List.of(
            "--tls-nodes=required",
            "--access=enforced",
            "--tls-cert=" + files.certificate(),
            "--tls-key=" + files.key(),
            "--tls-ca=" + files.ca(),
            "--tls-name=" + TestCa.NAME,
            "--client-tls-port=" + (TLS_PORTS + node),
            "--admin-tls-port=" + (TLS_PORTS + NODES + node)));
    return PackagedNode.command(all);
  }

  private static String administer(String words) {
    return TlsProcessTest.succeeded(kv(words));
  }

  private static Typed kv(String words) {
    return TlsProcessTest.administrator(files, TLS_PORTS + NODES, words);
  }
}
