package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.ManualPage;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Somebody recovers from a lost quorum with {@code kubectl kv salvage}, and does what it prints.
 */
@OnKubernetes
@Tag("backup")
class QuorumLossTest {
  private static final String GUIDE =
      new ManualPage("docs/operate/kubernetes-quorum-loss.md")
          .blocks("Save the data", "sh")
          .getFirst();

  private static final ManualPage BY_HAND = new ManualPage("docs/reference/salvage-by-hand.md");

  /** The maintainers of kubectl recommend it. */
  private static final String KUBERC =
      """
      apiVersion: kubectl.config.k8s.io/v1beta1
      kind: Preference
      defaults: [{command: delete, options: [{name: interactive, default: "true"}]}]
      """;

  private static final String CLASS_THAT_REUSES_FOLDERS =
      """
      kubectl create -f - <<END
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: %s, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
      provisioner: rancher.io/local-path
      parameters: {pathPattern: "{{ .PVC.Namespace }}/{{ .PVC.Name }}/"}
      END
      """;

  private static final String WITH_BUCKET =
      "{%s, 'backup': {'suspend': true, 'image': '%s', 'target': {'url': 's3://backups/kv', 'secretName': 'kv-backup'}}}";

  /** As manifests/21-cluster-closed.yaml, which the README applies. */
  private static final String OF_README =
      "{'tls': {'nodes': 'Required'}, 'access': {'mode': 'Enforced'}}";

  private static final String CARTS =
      """
      kubectl kv keyspaces create carts --mode=leaderless --shards=1 --replicas=5
      kubectl kv put --keyspace carts ann apples
      kubectl kv put --keyspace carts bob pears
      kubectl kv delete --keyspace carts bob
      """;

  /** It is killed while Kubernetes deletes the old claims. */
  private static final String KILLED_RUN =
      """
      set -m
      kubectl kv salvage --yes >'%1$s' 2>&1 &
      until kubectl get pv | grep -q 'Released .*%2$s/'; do kill -0 $! || { cat '%1$s'; exit 1; }; sleep 0.2; done
      kill -9 -- -$!
      """;

  private TestCluster cluster;
  private Terminal terminal;
  private String printed;

  @Test
  void fiveNodesLoseThreeVolumesAndTheFirstRunIsKilled(TestCluster given, @TempDir Path scratch)
      throws Exception {
    cluster = given;
    terminal = new Terminal(cluster, scratch, Map.of());
    try (S3Server s3 = new S3Server(cluster.settings(), scratch)) {
      BackupJob.prepare(cluster, s3.variables());
      cluster.applyAnew(
          WITH_BUCKET.formatted(QuorumLoss.FIVE_NODES, cluster.settings().backupImage()));
      cluster.awaitSettled();
      terminal.paste(CARTS);
      assertStops("has a quorum");
      var loss = new QuorumLoss(terminal);
      List<String> oldVolumes =
          loss.survive(
              "3 of 5 volumes lost, a killed salvage",
              loss::loseThreeVolumes,
              () -> {
                String plan = terminal.paste(GUIDE.lines().findFirst().orElseThrow());
                assertEquals(
                    2, plan.lines().filter(line -> line.endsWith("may have data")).count(), plan);
                terminal.paste(
                    KILLED_RUN.formatted(scratch.resolve("killed"), cluster.namespace()));
                printed = terminal.paste("kubectl kv salvage --yes");
              });
      assertEquals("ann", cluster.kv(0, "scan", "--keyspace=carts", "--keys-only").strip());
      pasteAdvice("patch pv|delete configmap");
      loss.awaitDeleted(oldVolumes);
    }
  }

  @Test
  void theClusterOfTheReadmeLosesTwoMachinesAndHasNoBucket(TestCluster given, @TempDir Path scratch)
      throws Exception {
    cluster = given;
    terminal = new Terminal(cluster, scratch, Map.of());
    try (Machine machines = Machine.orSkip()) {
      cluster.applyAnew(OF_README);
      cluster.awaitSettled();
      String ofOperator = machineOf(cluster.installation().operators().getFirst());
      List<Pod> lost =
          cluster.pods().stream()
              .filter(pod -> !machineOf(pod).equals(ofOperator))
              .limit(2)
              .toList();
      List<String> lostMachines = lost.stream().map(QuorumLossTest::machineOf).distinct().toList();
      assertEquals(2, lostMachines.size(), "the nodes don't run on three machines");
      lost.forEach(this::bindVolumeToMachine);
      var loss = new QuorumLoss(terminal);
      try {
        List<String> oldVolumes =
            loss.survive(
                "2 of 3 machines lost, no bucket",
                () -> {
                  machines.loseNodes(lostMachines);
                  terminal.paste(
                      "kubectl wait node --for=condition=Ready=Unknown --timeout=5m "
                          + String.join(" ", lostMachines));
                },
                this::decideAndSalvage);
        pasteAdvice("patch pv|delete configmap");
        assertEquals(
            2,
            oldVolumes.stream()
                .filter(printed.substring(printed.indexOf("were left out"))::contains)
                .count(),
            printed);
      } finally {
        machines.mend();
        for (String machine : lostMachines) {
          terminal.paste(
              "kubectl patch node %s -p '{\"spec\":{\"taints\":null}}'".formatted(machine));
        }
        cluster.kubectl("wait", "--for=condition=Ready", "nodes", "--all", "--timeout=5m");
      }
    }
  }

  @Test
  void aNewClaimGetsAnOldFolderAndTheKubercAsksBeforeEachDeletion(
      TestCluster given, @TempDir Path scratch) throws Exception {
    cluster = given;
    terminal = new Terminal(cluster, scratch, Map.of());
    Path kuberc = Files.writeString(scratch.resolve("kuberc"), KUBERC);
    String salvage = "KUBERC='%s' kubectl kv salvage --yes".formatted(kuberc);
    String twin = cluster.namespace() + "-twin";
    cluster.applyAnew(OF_README);
    cluster.awaitSettled();
    String survivor = volumeOf("data-kv-2");
    var loss = new QuorumLoss(terminal);
    try {
      List<String> oldVolumes =
          loss.survive(
              "2 of 3 volumes lost, a reused folder",
              () -> {
                cluster.loseVolumes(List.of(0, 1));
                cluster.awaitCondition("Degraded", true, "empty claims are data-kv-0, data-kv-1");
              },
              () -> {
                assertEquals(
                    List.of("data-kv-0", "data-kv-1"), cluster.now().getStatus().emptyClaims());
                terminal.paste(CLASS_THAT_REUSES_FOLDERS.formatted(twin));
                assertStops("would give the new nodes the folders");
                cluster.kubectl("delete", "storageclass", twin);
                reserveTheSameFolderForTheNextClaim(survivor, twin);
                assertStops(salvage, "the new claims have old data");
                assertTrue(printed.contains(twin + " of data-kv-2 is retained"), printed);
                terminal.paste(
                    String.join("\n", BY_HAND.blocks("Storage that reuses folders", "sh")));
                cluster.awaitSettled();
                printed = terminal.paste(salvage);
              });
      assertTrue(printed.contains("use their folders: " + survivor), printed);
      cluster.kubectl("delete", "pv", twin);
      printed = terminal.paste(salvage);
      pasteAdvice("patch pv|delete configmap");
      loss.awaitDeleted(oldVolumes);
    } finally {
      cluster.kubectl("delete", "storageclass,pv", twin, "--ignore-not-found", "--wait=false");
    }
  }

  /** As storage does that names folders after claims. */
  private void reserveTheSameFolderForTheNextClaim(String volume, String twin) {
    var volumes = cluster.client().persistentVolumes();
    PersistentVolume copy = volumes.withName(volume).require();
    copy.setMetadata(new ObjectMetaBuilder().withName(twin).build());
    copy.getSpec().getClaimRef().setUid(null);
    copy.getSpec().getClaimRef().setResourceVersion(null);
    volumes.resource(copy).create();
  }

  private void decideAndSalvage() throws IOException, InterruptedException {
    assertStops("machines that don't answer");
    pasteAdvice("taint node");
    assertStops("can't be mounted");
    Matcher decision = Pattern.compile("--leave-out=\\S+").matcher(printed);
    assertTrue(decision.find(), printed);
    printed =
        terminal.paste(
            "echo demo | %s %s".formatted(GUIDE.lines().toList().getLast(), decision.group()));
  }

  private void assertStops(String reason) throws IOException, InterruptedException {
    assertStops("kubectl kv salvage --yes", reason);
  }

  private void assertStops(String command, String reason) throws IOException, InterruptedException {
    printed = terminal.paste(command + " || echo \"exit code $?\"");
    assertTrue(printed.contains(reason) && printed.contains("exit code 3"), printed);
  }

  /** Runs the commands of these kinds that the last run has printed. */
  private void pasteAdvice(String kinds) throws IOException, InterruptedException {
    List<String> commands =
        printed
            .lines()
            .filter(Pattern.compile("^ +kubectl (%s)".formatted(kinds)).asPredicate())
            .toList();
    assertEquals(2, commands.size(), printed);
    terminal.paste(String.join("\n", commands));
  }

  /** As a local disk is. The test's storage may be a folder that all machines see. */
  private void bindVolumeToMachine(Pod pod) {
    String volume = volumeOf("data-" + pod.getMetadata().getName());
    if (cluster.client().persistentVolumes().withName(volume).require().getSpec().getNodeAffinity()
        == null) {
      String patch =
          "spec: {nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [%s]}]}]}}}";
      cluster.kubectl("patch", "pv", volume, "-p", patch.formatted(machineOf(pod)));
    }
  }

  private String volumeOf(String claim) {
    return cluster.kubectl("get", "pvc", claim, "-o", "jsonpath={.spec.volumeName}");
  }

  private static String machineOf(Pod pod) {
    return pod.getSpec().getNodeName();
  }
}
