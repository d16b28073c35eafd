package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.chaos.admin.ClusterCredentials;
import dev.kvorum.operator.Time;
import dev.kvorum.operator.api.KVClusterStatus.ShardView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of five volumes are lost, and some shards keep only one replica. */
@OnKubernetes
@Tag("faults")
class ShardLossTest {
  private static final String RECOVER = "kubectl kv keyspaces recover default";

  /** A write that the lost majority has acknowledged reaches the survivor within this time. */
  private static final Duration LAG_MAX = Duration.ofSeconds(2);

  private static final String NEW_RESOURCES =
      """
      kubectl apply -f - <<END
      apiVersion: kvorum.dev/v1alpha1
      kind: KVKeyspace
      metadata: {name: orders}
      spec: {cluster: demo, shards: 1}
      ---
      apiVersion: kvorum.dev/v1alpha1
      kind: KVUser
      metadata: {name: app}
      spec: {cluster: demo, grants: [{keyspace: orders, may: [read]}]}
      END
      kubectl wait --for=condition=Ready kvkeyspace/orders kvuser/app --timeout=10m
      kubectl kv put --keyspace orders 17 paid
      """;

  private TestCluster cluster;

  @Test
  void theStatusNamesTheCommandThatGoesOnFromTheSurvivors(TestCluster given, @TempDir Path scratch)
      throws Exception {
    cluster = given;
    var terminal = new Terminal(cluster, scratch, Map.of());
    cluster.applyAnew("{'replicas': 5}");
    cluster.awaitSettled();
    List<Integer> victims = nodesThatShareSomeShards();
    List<ShardView> lost = shardsOn(victims);
    List<ShardWriter> writers = ShardWriter.start(cluster, ClusterCredentials.NONE);
    Instant lossBegun;
    Instant lossSeen;
    List<ShardWriter> healthy;
    try {
      ShardWriter.awaitWrites(writers);
      Time.pass(LAG_MAX.multipliedBy(2));
      lossBegun = Instant.now();
      cluster.loseVolumes(victims);
      awaitLossInStatus();
      lossSeen = Instant.now();
      restartSurvivor(lost.getFirst(), victims);
      terminal.paste(NEW_RESOURCES);
      healthy = writers.stream().filter(writer -> writer.hasWrittenSince(lossSeen)).toList();
      assertEquals(writers.size() - lost.size(), healthy.size());
      awaitLossInStatus();
      cluster.figure(
          "%d of 4 shards lost: %s",
          lost.size(), TestCluster.condition(cluster.now(), "Ready").orElseThrow().getMessage());

      recover(terminal);
      cluster.awaitSettled();
      ShardWriter.awaitWrites(writers);
    } finally {
      for (ShardWriter writer : writers) {
        writer.stop();
      }
    }

    for (ShardWriter writer : writers) {
      if (healthy.contains(writer)) {
        writer.assertNothingLost();
      } else {
        writer.assertNothingLostExcept(lossBegun.minus(LAG_MAX), lossSeen);
      }
    }
    cluster.figure(
        "recovered from the survivors: of %d acknowledged keys, only those of the lost shards' last %d s may be lost",
        writers.stream().mapToInt(ShardWriter::acknowledged).sum(), LAG_MAX.toSeconds());
  }

  private List<Integer> nodesThatShareSomeShards() {
    return IntStream.range(0, 5)
        .boxed()
        .flatMap(first -> IntStream.range(first + 1, 5).mapToObj(second -> List.of(first, second)))
        .filter(pair -> !shardsOn(pair).isEmpty() && shardsOn(pair).size() < 4)
        .findFirst()
        .orElseThrow();
  }

  /** The shards of the keyspace {@code default} that have a replica on each of these nodes. */
  private List<ShardView> shardsOn(List<Integer> nodes) {
    return cluster.now().getStatus().shards().stream()
        .filter(shard -> "default".equals(shard.keyspace()))
        .filter(shard -> shard.replicas().containsAll(names(nodes)))
        .toList();
  }

  private static List<String> names(List<Integer> nodes) {
    return nodes.stream().map(node -> "kv-" + node).toList();
  }

  private void awaitLossInStatus() {
    cluster.awaitCondition("Degraded", true, RECOVER);
    cluster.awaitCondition("Ready", false, RECOVER);
    assertEquals(
        "ShardLost", TestCluster.condition(cluster.now(), "Ready").orElseThrow().getReason());
    List<String> events = cluster.warnings();
    assertTrue(
        events.stream().anyMatch(each -> each.startsWith("ShardLost: ") && each.contains(RECOVER)),
        events::toString);
  }

  /** The node with a last copy gets ready for its other shards, though that one has no leader. */
  private void restartSurvivor(ShardView shard, List<Integer> victims) {
    String pod =
        shard.replicas().stream()
            .filter(name -> !names(victims).contains(name))
            .findFirst()
            .orElseThrow();
    cluster.kubectl("delete", "pod", pod);
    cluster.kubectl("wait", "--for=create", "pod/" + pod, "--timeout=5m");
    cluster.kubectl("wait", "--for=condition=Ready", "pod/" + pod, "--timeout=10m");
    cluster.await(
        "all nodes serve",
        now -> Optional.of(now.getStatus().nodesReady()).filter(nodes -> !nodes.equals("5/5")));
  }

  private static void recover(Terminal terminal) throws IOException, InterruptedException {
    Path undecided = terminal.scratch().resolve("undecided.ndjson");
    terminal.paste(RECOVER + " --from-survivors --yes --save-to " + undecided);
    assertEquals("", Files.readString(undecided));
  }
}
