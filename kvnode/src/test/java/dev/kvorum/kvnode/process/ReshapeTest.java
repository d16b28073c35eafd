package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kvorum.chaos.checker.LinearizabilityChecker;
import dev.kvorum.chaos.checker.Verdict;
import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.chaos.report.TextReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A cluster of real processes adds nodes, splits and merges shards and removes the nodes again. One
 * node is killed in each of these phases. The clients never retry, and only their connections to
 * the killed process may fail. {@code -Dprocess.seed=} repeats the choices.
 */
@Tag("process")
@Tag("slow")
class ReshapeTest {

  private static final long SEED = Long.getLong("process.seed", System.nanoTime());
  private static final List<String> FLAGS = List.of("--dead-after=30s");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final SplittableRandom random = new SplittableRandom(SEED);
  private final Recorder recorder = new Recorder();
  @AutoClose private ProcessCluster cluster;
  private ConcurrentClients concurrentClients;

  @ParameterizedTest
  @ValueSource(strings = {"rocksdb", "memory"})
  @Timeout(1800)
  void clientsSeeNothingOfNodesAndShardsThatComeAndGo(String engine) throws Exception {
    System.out.println("reshape: engine " + engine + ", -Dprocess.seed=" + SEED);
    cluster = new ProcessCluster(folder, 3, engine, FLAGS);
    cluster.awaitReady();
    concurrentClients = ConcurrentClients.of(cluster, recorder, SEED);
    try {
      phase("3 to 5 nodes", this::grow);
      phase("4 to 16 shards", () -> reshard(16));
      phase("16 to 4 shards", () -> reshard(4));
      phase("5 to 3 nodes", this::shrink);
    } finally {
      concurrentClients.stop();
    }
    assertEquals(3, cluster.awaitStatus(0).path("nodes").size());
    judge();
  }

  private interface Phase {
    void run() throws Exception;
  }

  private void phase(String name, Phase phase) throws Exception {
    long begunAt = System.nanoTime();
    int before = concurrentClients.stats().succeeded();
    int failedBefore = concurrentClients.stats().failures().size();
    try {
      phase.run();
    } finally {
      System.out.printf(
          "reshape: %s in %.1f s, %d requests answered, %d failed%n",
          name,
          (System.nanoTime() - begunAt) / 1e9,
          concurrentClients.stats().succeeded() - before,
          concurrentClients.stats().failures().size() - failedBefore);
    }
  }

  private void grow() throws Exception {
    int fourth = cluster.add();
    int fifth = cluster.add();
    await("the new ones are ready", () -> cluster.isReady(fourth) && cluster.isReady(fifth));
    concurrentClients.ask(5);
    killOneOf(5, "a move", this::moves);
    await("the new ones have data", () -> replicasOn(fourth) > 1 && replicasOn(fifth) > 1);
  }

  private void reshard(int shards) throws Exception {
    String body = "{\"shards\":%d}".formatted(shards);
    String operation = admin("PUT", "/admin/keyspaces/default", body).path("operation").asText();
    String path = "/admin/operations/" + operation;
    BooleanSupplier runs =
        () -> admin("GET", path, "").path("state").asText("running").equals("running");
    killOneOf(5, "operation " + operation, runs);
    await("operation " + operation + " ends", () -> !runs.getAsBoolean());
    JsonNode ended = admin("GET", path, "");
    assertEquals("done", ended.path("state").asText(), ended::toString);
    System.out.println("reshape: receipt " + ended.path("receipt"));
  }

  private void shrink() throws Exception {
    drain(4);
    killOneOf(5, "the drain", () -> replicasOn(4) > 0);
    leave(4);
    drain(3);
    leave(3);
  }

  private void drain(int node) {
    admin("POST", "/admin/nodes/" + idOf(node) + "/drain", "");
  }

  /** Clients stop using the node before it is removed, as behind a load balancer. */
  private void leave(int node) throws InterruptedException {
    await("node " + node + " is empty", () -> replicasOn(node) == 0);
    concurrentClients.ask(node);
    admin("DELETE", "/admin/nodes/" + idOf(node), "");
    await("it ends", () -> !cluster.isRunning(node));
    assertEquals(0, cluster.exitCode(node));
  }

  private boolean moves() {
    return admin("GET", "/admin/operations", "")
        .path("running")
        .valueStream()
        .anyMatch(operation -> operation.path("kind").asText().equals("move"));
  }

  private void killOneOf(int nodes, String what, BooleanSupplier isUnderWay) throws Exception {
    await(what + " is under way", isUnderWay);
    pass(0, 300); // the operation may end meanwhile, and isn't repeated
    int node = random.nextInt(nodes);
    String when = isUnderWay.getAsBoolean() ? " during " : " after ";
    System.out.println("reshape: kill node " + node + when + what);
    cluster.kill(node);
    pass(500, 3_000);
    cluster.revive(node);
  }

  private void pass(int fromMillis, int toMillis) {
    LockSupport.parkNanos(Duration.ofMillis(random.nextInt(fromMillis, toMillis)).toNanos());
  }

  private int replicasOn(int node) {
    return inCluster(node).path("replicas").asInt(-1);
  }

  private String idOf(int node) {
    return inCluster(node).path("id").asText();
  }

  /** Finds a node by its address, as its ordinal depends on the order of joins. */
  private JsonNode inCluster(int node) {
    for (JsonNode each : admin("GET", "/admin/cluster", "").path("nodes")) {
      if (each.path("address").asText().equals("127.0.0.1:" + cluster.peerPort(node))) {
        return each;
      }
    }
    return MissingNode.getInstance();
  }

  private JsonNode admin(String method, String path, String body) {
    int node = IntStream.range(0, 3).filter(cluster::isUp).findFirst().orElseThrow();
    return cluster.admin(node, method, path, body);
  }

  private static void await(String what, BooleanSupplier holds) {
    ProcessCluster.await(what, holds);
  }

  private void judge() {
    List<String> failures = concurrentClients.stats().failures();
    System.out.printf(
        "reshape: %d operations, %d answered, %d failed%n",
        recorder.history().operations().size(),
        concurrentClients.stats().succeeded(),
        failures.size());
    failures.forEach(System.out::println);
    Verdict verdict = new LinearizabilityChecker().check(recorder.history());
    if (verdict instanceof Verdict.Violated violated) {
      System.out.println(TextReport.of(violated) + "the nodes' logs are in " + folder);
    }
    assertInstanceOf(Verdict.Linearizable.class, verdict);
    assertEquals(List.of(), failures, "failed requests; the nodes' logs are in " + folder);
  }
}
