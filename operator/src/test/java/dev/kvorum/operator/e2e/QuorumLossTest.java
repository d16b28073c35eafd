package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.chaos.admin.ClusterCredentials;
import dev.kvorum.operator.ManualPage;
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
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three of five volumes are lost, and somebody pastes the manual's recipe while clients go on. */
@OnKubernetes
@Tag("backup")
class QuorumLossTest {
  private static final ManualPage PAGE = new ManualPage("docs/operate/kubernetes-quorum-loss.md");
  private static final String JOB = "manifests/43-salvage-job.yaml";
  private static final Pattern VERIFIED = Pattern.compile("backup (\\S+) is verified");

  /** A write that the lost majority has acknowledged reaches the other replica within this time. */
  private static final Duration LAG_MAX = Duration.ofSeconds(2);

  /** With {@code retain: Delete} only the recipe keeps the old volumes. */
  private static final String CLUSTER =
      """
      {'replicas': 5, 'tls': {'nodes': 'Required'}, 'access': {'mode': 'Enforced'}, 'storage': {'retain': 'Delete'},
       'backup': {'suspend': true, 'image': '%s', 'target': {'url': 's3://backups/kv', 'secretName': 'kv-backup'}}}
      """;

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

  private TestCluster cluster;
  private Terminal terminal;

  @Test
  void theRecipeKeepsTheNameTheSecretsAndTheAcknowledgedKeys(
      TestCluster given, @TempDir Path scratch) throws Exception {
    cluster = given;
    terminal = new Terminal(cluster, scratch, Map.of());
    try (S3Server s3 = new S3Server(cluster.settings(), scratch)) {
      BackupJob.prepare(cluster, s3.variables());
      cluster.applyAnew(CLUSTER.formatted(cluster.settings().backupImage()));
      cluster.awaitSettled();
      terminal.paste(KEYSPACE);
      TestUser user = TestUser.create(cluster, "app", TestUser.WRITER);
      Map<String, String> secret = user.secret().require().getData();
      Path token = Files.writeString(scratch.resolve("token"), user.token());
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
        List<Integer> left = nodesThatTogetherHaveAllShards();
        lossBegun = Instant.now();
        List<Integer> lost =
            IntStream.range(0, 5).boxed().filter(node -> !left.contains(node)).toList();
        cluster.loseVolumes(lost);
        cluster.awaitCondition(
            "Degraded",
            true,
            "empty claims are data-kv-%d, data-kv-%d, data-kv-%d.*%s"
                .formatted(lost.get(0), lost.get(1), lost.get(2), PAGE.path()));
        lossEnded = Instant.now();
        oldVolumes =
            List.of(
                cluster
                    .kubectl("get", "pvc", "-o", "jsonpath={.items[*].spec.volumeName}")
                    .split(" "));
        formAnew(salvage(left));
        cluster.awaitSettled();
        assertThatDeletingAgainHarmsNothing();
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
      deleteRetained(oldVolumes);
      cluster.figure(
          "3 of 5 volumes lost: the same token reads all %d keys that were acknowledged apart from the loss, of %d",
          read, writers.stream().mapToInt(ShardWriter::acknowledged).sum());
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

  /** Returns the ids of the backups. The Job is edited for each claim, as the page says. */
  private List<String> salvage(List<Integer> nodes) throws IOException, InterruptedException {
    var printed = new StringBuilder();
    for (String block : PAGE.blocks("Save the data", "sh")) {
      if (!block.contains(JOB)) {
        printed.append(terminal.paste(block));
        continue;
      }
      for (int node : nodes) {
        String job =
            ManualPage.read(JOB)
                .replace("data-demo-0", "data-demo-" + node)
                .replace("demo", TestCluster.NAME)
                .replaceFirst("image: .*", "image: " + cluster.settings().backupImage());
        Path edited = Files.writeString(terminal.scratch().resolve("job.yaml"), job);
        terminal.paste(block.replace(JOB, edited.toString()));
      }
    }
    List<String> ids = VERIFIED.matcher(printed).results().map(found -> found.group(1)).toList();
    assertEquals(nodes.size(), ids.size(), printed::toString);
    String list = terminal.paste(PAGE.blocks("If the restore fails", "sh").getFirst());
    assertTrue(list.contains("lacks shards"), list);
    return ids;
  }

  /** The later id comes first, though the cluster records the restore by the earlier one. */
  private void formAnew(List<String> ids) throws IOException, InterruptedException {
    List<String> sorted = ids.stream().sorted().toList();
    terminal.paste(
        String.join("\n", PAGE.blocks("Form the cluster anew", "sh"))
            .replace("20261229T020000Z-5f0c", sorted.getLast())
            .replace("20261229T020100Z-77d1", sorted.getFirst()));
  }

  private void assertThatDeletingAgainHarmsNothing() throws IOException, InterruptedException {
    String list = "kubectl get pvc,configmap,kvrestore -o name";
    String before = terminal.paste(list);
    terminal.paste(
        PAGE.blocks("Form the cluster anew", "sh").stream()
            .filter(block -> block.contains("kubectl delete"))
            .findFirst()
            .orElseThrow());
    assertEquals(before, terminal.paste(list));
  }

  private void deleteRetained(List<String> volumes) throws IOException, InterruptedException {
    for (String name : volumes) {
      var volume = cluster.client().persistentVolumes().withName(name);
      assertEquals("Released", volume.require().getStatus().getPhase());
      terminal.paste(PAGE.blocks("Delete the old volumes", "sh").getFirst().replace("NAME", name));
      Await.until(
          name + " is deleted",
          Await.LONG,
          () -> Optional.ofNullable(volume.get()).map(left -> left.getStatus().getPhase()));
    }
  }
}
