package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.chaos.admin.ClusterCredentials;
import dev.kvorum.operator.Time;
import dev.kvorum.operator.api.KVClusterStatus.ShardView;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A cluster loses its quorum while an application writes, and has to come back for that
 * application.
 */
final class QuorumLoss {
  /** With {@code retain: Delete} only the recovery keeps the old volumes. */
  static final String FIVE_NODES =
      "'replicas': 5, 'tls': {'nodes': 'Required'}, 'access': {'mode': 'Enforced'}, 'storage': {'retain': 'Delete'}";

  /** A write that the lost majority has acknowledged reaches the other replica within this time. */
  private static final Duration LAG_MAX = Duration.ofSeconds(2);

  private static final String KEYSPACE =
      """
      kubectl apply -f - <<END
      apiVersion: kvorum.dev/v1alpha1
      kind: KVKeyspace
      metadata: {name: orders}
      spec: {cluster: demo, shards: 1}
      END
      kubectl wait --for=condition=Ready kvkeyspace/orders --timeout=10m
      kubectl kv put --keyspace orders 17 paid
      """;

  private final TestCluster cluster;
  private final Terminal terminal;

  /** A part of the test. */
  interface Step {
    void run() throws Exception;
  }

  QuorumLoss(Terminal terminal) {
    this.cluster = terminal.cluster();
    this.terminal = terminal;
  }

  /**
   * Returns the old volumes. They are still there afterwards, and the same token reads the same
   * keys.
   */
  List<String> survive(String what, Step loss, Step recovery) throws Exception {
    terminal.paste(KEYSPACE);
    TestUser user = TestUser.create(cluster, "app", TestUser.WRITER);
    Map<String, String> secret = user.secret().require().getData();
    Path token = Files.writeString(terminal.scratch().resolve("token"), user.token());
    cluster.awaitSettled();
    String oldId = cluster.now().getStatus().clusterId();
    List<ShardWriter> writers =
        ShardWriter.start(
            cluster,
            new ClusterCredentials(Optional.of(token), Optional.empty(), Optional.empty()));
    Instant lossBegun;
    Instant lossEnded;
    List<String> oldVolumes;
    try {
      ShardWriter.awaitWrites(writers);
      Time.pass(LAG_MAX.multipliedBy(2));
      lossBegun = Instant.now();
      loss.run();
      lossEnded = Instant.now();
      oldVolumes =
          List.of(
              cluster
                  .kubectl("get", "pvc", "-o", "jsonpath={.items[*].spec.volumeName}")
                  .split(" "));
      recovery.run();
      cluster.awaitSettled();
      ShardWriter.awaitWrites(writers);
    } finally {
      for (ShardWriter writer : writers) {
        writer.stop();
      }
    }

    int read = 0;
    for (ShardWriter writer : writers) {
      read += writer.assertNothingLostExcept(lossBegun.minus(LAG_MAX), lossEnded);
    }
    assertNotEquals(oldId, cluster.now().getStatus().clusterId());
    assertEquals("paid", cluster.kv(0, "get", "--keyspace=orders", "17").strip());
    cluster.kubectl(
        "wait", "--for=condition=Ready", "kvkeyspace/orders", "kvuser/app", "--timeout=5m");
    assertEquals(secret, user.secret().require().getData());
    assertTrue(user.secret().require().hasOwnerReferenceFor(user.resource().require()));
    for (String name : oldVolumes) {
      assertEquals(
          "Released",
          cluster.client().persistentVolumes().withName(name).require().getStatus().getPhase());
    }
    cluster.figure(
        "%s: the same token reads all %d keys that were acknowledged apart from the loss, of %d",
        what, read, writers.stream().mapToInt(ShardWriter::acknowledged).sum());
    return oldVolumes;
  }

  /** Of five nodes, returns the two that keep their volumes. */
  List<Integer> loseThreeVolumes() {
    List<Integer> left = nodesThatTogetherHaveAllShards();
    List<Integer> lost =
        IntStream.range(0, 5).boxed().filter(node -> !left.contains(node)).toList();
    cluster.loseVolumes(lost);
    cluster.awaitCondition(
        "Degraded",
        true,
        "empty claims are data-kv-%d, data-kv-%d, data-kv-%d.*kubectl kv salvage"
            .formatted(lost.get(0), lost.get(1), lost.get(2)));
    return left;
  }

  void awaitDeleted(List<String> volumes) {
    for (String name : volumes) {
      var volume = cluster.client().persistentVolumes().withName(name);
      Await.until(
          name + " is deleted",
          Await.LONG,
          () -> Optional.ofNullable(volume.get()).map(left -> left.getStatus().getPhase()));
    }
  }

  /** Two nodes of which neither has all shards, so that the restore needs both salvages. */
  private List<Integer> nodesThatTogetherHaveAllShards() {
    List<ShardView> shards = cluster.now().getStatus().shards();
    return IntStream.range(0, 5)
        .boxed()
        .flatMap(first -> IntStream.range(first + 1, 5).mapToObj(second -> List.of(first, second)))
        .filter(pair -> haveAll(pair, shards))
        .filter(pair -> pair.stream().noneMatch(node -> haveAll(List.of(node), shards)))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no two nodes fit: " + shards));
  }

  private static boolean haveAll(List<Integer> nodes, List<ShardView> shards) {
    return shards.stream()
        .allMatch(
            shard -> nodes.stream().anyMatch(node -> shard.replicas().contains("kv-" + node)));
  }
}
