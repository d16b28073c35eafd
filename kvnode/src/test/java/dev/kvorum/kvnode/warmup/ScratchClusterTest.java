package dev.kvorum.kvnode.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.HttpConnection;
import dev.kvorum.client.http.Request;
import dev.kvorum.kvnode.config.ConfigReader;
import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.node.NodeResources;
import dev.kvorum.kvnode.process.NodeServer;
import dev.kvorum.kvnode.process.OutOfTime;
import dev.kvorum.kvnode.process.ProcessCluster;
import dev.kvorum.kvnode.tls.KeyFiles;
import dev.kvorum.kvnode.tls.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("process")
@Tag("slow")
class ScratchClusterTest {

  /** Enough to have each kind. */
  private static final int REQUESTS = 500;

  @TempDir private Path folder;

  private final Map<String, String> flags = new HashMap<>();
  private final List<ScratchNode> nodes = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @EnumSource
  void itServesEveryRequestAndLeavesNoFileAndNoThread(EngineKind engine) throws Exception {
    Set<Thread> before = nodeThreads();
    var scratch = new ScratchCluster(config(), engine, this::startNode);
    Thread running = scratch.start();
    awaitRequests(scratch);
    stop(scratch, running);

    ProcessCluster.await("its threads have ended", () -> before.containsAll(nodeThreads()));
  }

  @Test
  void thatOfAClosedNodeServesTheWarmUpAndNobodyElse() throws Exception {
    var ca = new TestCa("cluster");
    KeyFiles files = ca.write(folder.resolve("tls"), ca.issue());
    flags.putAll(
        Map.of(
            "tls-nodes",
            "required",
            "access",
            "enforced",
            "tls-name",
            TestCa.NAME,
            "tls-cert",
            files.certificate().toString(),
            "tls-key",
            files.key().toString(),
            "tls-ca",
            files.ca().toString()));
    var scratch = new ScratchCluster(config(), EngineKind.ROCKSDB, this::startNode);
    Thread running = scratch.start();
    awaitRequests(scratch);

    var plain = new Endpoint(LoopbackCluster.HOST, nodes.getFirst().clientPort());
    try (var stranger = HttpConnection.open(plain, Duration.ofMinutes(1), 0)) {
      assertEquals(401, stranger.exchange(Request.of("PUT", "/kv/default/a")).status());
    }
    stop(scratch, running);
  }

  @Test
  void aNodeThatCantStartEndsTheOthersAndIsReported() throws Exception {
    var full = new IOException("No space left on device");
    var scratch =
        new ScratchCluster(
            config(),
            EngineKind.MEMORY,
            (config, resources) -> {
              if (!nodes.isEmpty()) {
                throw full;
              }
              return startNode(config, resources);
            });
    scratch.start().join();

    assertSame(full, scratch.failure().orElseThrow().getCause());
    assertFalse(Files.exists(ScratchCluster.folder(config())));
  }

  @Test
  void anErrorOnAThreadOfItsNodesEndsOnlyTheScratchCluster() throws Exception {
    var error = new StackOverflowError();
    List<Throwable> ofProcess = new CopyOnWriteArrayList<>();
    Thread.Builder failing =
        Thread.ofVirtual()
            .uncaughtExceptionHandler(
                ScratchCluster.catchingOwnFailures((_, cause) -> ofProcess.add(cause)));
    Runnable work =
        () -> {
          throw error;
        };
    var scratch =
        new ScratchCluster(
            config(),
            EngineKind.MEMORY,
            (config, resources) -> {
              if (nodes.isEmpty()) {
                failing.start(work);
              }
              return startNode(config, resources);
            });
    scratch.start().join();
    assertSame(error, scratch.failure().orElseThrow().getCause());
    assertEquals(List.of(), ofProcess);

    failing.start(work).join();
    assertEquals(List.of(error), ofProcess);
  }

  private ScratchNode startNode(NodeConfig config, NodeResources resources) throws IOException {
    ScratchNode node = NodeServer.startScratch(config, resources);
    nodes.add(node);
    return node;
  }

  private NodeConfig config() {
    flags.put("data", folder.toString());
    return ConfigReader.read(flags, Map.of());
  }

  private static void awaitRequests(ScratchCluster scratch) {
    ProcessCluster.await(
        "requests are served",
        () ->
            scratch.load().answered() >= REQUESTS
                || scratch.failure().isPresent()
                || scratch.load().lastFailure().isPresent());
  }

  private void stop(ScratchCluster scratch, Thread running) throws InterruptedException {
    scratch.stop();
    running.join();
    Optional<String> refused = scratch.load().lastFailure();
    if (refused.filter(why -> why.matches(".* got 50[34]")).isPresent()) {
      throw new OutOfTime(refused.get());
    }
    assertEquals(Optional.empty(), refused);
    assertEquals(Optional.empty(), scratch.failure());
    assertFalse(Files.exists(ScratchCluster.folder(config())));
  }

  /** Without the one that belongs to the process. */
  private static Set<Thread> nodeThreads() {
    Set<Thread> threads = new HashSet<>(Thread.getAllStackTraces().keySet());
    threads.removeIf(thread -> !thread.getName().matches("(kvorum-(?!carriers)|peer-|server-).*"));
    return threads;
  }
}
