package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.heap.Amounts;
import dev.kvorum.kvnode.heap.HeapCensus;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Looks for growth of the heap in the parts of a node that {@code GrowthTest} can't reach, as the
 * simulation replaces them: the HTTP servers, the metrics, and the connections between nodes.
 */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class GrowthProcessTest {
  private static final int CYCLES = 2;
  private static final int FURTHER_CYCLES = 9 * CYCLES / 2;

  /** Their bounds are beyond these few cycles. The simulation covers the logs and the map. */
  private static final Set<String> SKIPPED_CLASSES =
      Set.of(
          "Wal",
          "RaftCore",
          "ClusterState",
          "MemoryEngine",
          "RecentEvents",
          "ClusterEvents",
          "ClusterSamples",
          "Period", // of NodeUsage: the usage of the last minute, which is not full before then
          "SampleRing");

  @TempDir Path folder;
  private int cycle;

  @Test
  void theHeapOfARealNodeDoesNotGrow() throws Exception {
    try (var cluster =
        new EmbeddedCluster(folder, 3, Map.of("form-shards", "1", "dead-after", "2s"))) {
      cluster.startAll();
      cluster.await(Duration.ofSeconds(1), cluster::unrest);
      List<List<Amounts>> ages = new ArrayList<>();
      for (int cycles : List.of(CYCLES, FURTHER_CYCLES, FURTHER_CYCLES)) {
        for (int i = 0; i < cycles; i++) {
          runCycle(cluster);
        }
        cluster.await(Duration.ofSeconds(5), cluster::unrest);
        ages.add(
            List.of(
                HeapCensus.of(
                    cluster.server(0),
                    object -> !SKIPPED_CLASSES.contains(object.getClass().getSimpleName()))));
      }
      List<String> grown = new ArrayList<>(Amounts.grown(ages, FURTHER_CYCLES * 2 / 3, 64 << 10));
      grown.removeIf(line -> line.contains("LocalNode.removed")); // the map's list of removed nodes
      assertEquals("", String.join("\n", grown));
    }
  }

  private void runCycle(EmbeddedCluster cluster) throws Exception {
    String name = "name" + ++cycle;
    Path backups = folder.resolve(name);
    cluster.kv("keyspaces create %s --shards 1 --history 1m".formatted(name));
    cluster.kv("users add %s --grant %s::read".formatted(name, name));
    assertEquals(201, cluster.send("PUT", "/kv/" + name + "/key", "v").status());
    open(cluster.port(0, 0), "/watch/" + name);
    open(cluster.port(0, 1), "/metrics");
    open(cluster.port(0, 1), "/admin/overview");
    cluster.kv("backup create --to " + backups);
    cluster.kv("keyspaces drop %s --keep 0h --yes".formatted(name));
    cluster.kv("backup restore latest --in %s --keyspace %s".formatted(backups, name));
    cluster.kv("keyspaces drop %s --keep 0h --yes".formatted(name));
    cluster.kv("users remove " + name);
    cluster.replace(2);
    cluster.await(Duration.ZERO, cluster::unrest);
  }

  /** Leaves as soon as the response begins. */
  private static void open(int port, String path) throws Exception {
    try (InputStream body = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
      assertTrue(body.read() >= 0);
    }
  }
}
