package dev.kvorum.kvnode.plugin;

import static dev.kvorum.kvnode.plugin.FakeNamespace.CLAIM;
import static dev.kvorum.kvnode.plugin.FakeNamespace.VOLUME;
import static dev.kvorum.kvnode.plugin.FakeNamespace.name;
import static dev.kvorum.kvnode.plugin.FakeNamespace.text;
import static dev.kvorum.kvnode.plugin.FakeNamespace.yaml;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The cluster "demo" of five nodes, of whose volumes only those of nodes 3 and 4 have data, and
 * what Kubernetes and the operator do with it. Each step of theirs takes a call of kubectl, so the
 * command meets states that are half done. The volumes of the old nodes change whenever these run.
 */
final class LostCluster {
  static final String READY = "status: {conditions: [{type: Ready, status: 'True'}]}";

  private static final int NODES = 5;
  private static final String TOKEN = "b2xkLXRva2VuLW9mLXRoZS1hcHA=";

  final FakeNamespace kubernetes = new FakeNamespace();
  final ObjectNode resource;

  /** The claims that no pod can mount. */
  final Set<String> unmountable = new HashSet<>();

  /** The claims whose salvage fails. */
  final Set<String> unreadable = new HashSet<>();

  /** The options without which {@code kv backup plan} ends with 8. */
  final Set<String> decisions = new HashSet<>();

  /** Whether the target has encrypted backups of the cluster, and the pods have no key. */
  boolean lacksBackupKey;

  /** Whether the old nodes find a quorum when they run. */
  boolean hasQuorum;

  /** The claims whose volumes always get the same folder. */
  private final Set<String> fixedFolders = new HashSet<>();

  /** For each volume with data, how often it has been written. */
  private final Map<String, Integer> writes = new TreeMap<>();

  private final Map<String, Map<String, Integer>> backups = new HashMap<>();
  private final Map<String, Integer> restored = new TreeMap<>();
  private final ObjectNode statefulSet;
  private final ObjectNode secret;
  private final String oldBootstrap;
  private final List<String> oldVolumes;
  private int volumes;
  private boolean isGivenUp;

  LostCluster() {
    resource =
        create("KVCluster", "demo", "spec: {hibernate: false, storage: {size: 1Gi, chown: true}}");
    statefulSet = create("StatefulSet", "demo", "spec: {replicas: %d}", NODES);
    oldBootstrap = text(create("ConfigMap", "demo-bootstrap", "{}"), "/metadata/uid");
    create("KVRestore", "demo-initial", "{}");
    create("Node", "machine", READY);
    create(
        "StorageClass",
        "standard",
        "metadata: {annotations: {storageclass.kubernetes.io/is-default-class: 'true'}}");
    create("PersistentVolumeClaim", "data-demo-2-0", "{}"); // of the cluster "demo-2"
    secret =
        create(
            "Secret",
            "demo-user-app",
            """
            data: {token: '%s'}
            metadata:
              labels: {app.kubernetes.io/name: kvorum, app.kubernetes.io/instance: demo}
              ownerReferences: [{kind: KVUser}]
            """,
            TOKEN);
    settle();
    oldVolumes = nodeClaims().stream().map(this::volumeOf).toList();
    oldVolumes.subList(3, NODES).forEach(volume -> writes.put(volume, 1));
    settle();
  }

  /** As Argo CD does it. */
  void wake() {
    kubernetes.merge(resource, "spec: {hibernate: false}");
  }

  /** The storage does that by a setting that its StorageClass doesn't show. */
  void nameFolderAfter(String claim) {
    fixedFolders.add(claim);
    kubernetes.merge(
        kubernetes.find(VOLUME, volumeOf(claim)), "spec: {hostPath: {path: /%s}}", claim);
  }

  /** As the manual says it for new claims that have got old folders. */
  void correctTheStorageAndDeleteTheNewClaims() {
    fixedFolders.clear();
    isGivenUp = true;
    nodeClaims().forEach(claim -> kubernetes.delete(kubernetes.find(CLAIM, claim)));
    nodePods().forEach(kubernetes::remove);
    settle();
    isGivenUp = false;
  }

  /** As microk8s does it. The machine is ready if it exists. */
  void tie(String claim, String machine) {
    kubernetes.merge(
        kubernetes.find(VOLUME, volumeOf(claim)),
        "spec: {nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [%s]}]}]}}}",
        machine);
  }

  void addMachine(String name) {
    kubernetes.merge(
        create("Node", name, READY), "metadata: {labels: {kubernetes.io/hostname: %s}}", name);
  }

  void settle() {
    IntStream.range(0, 8).forEach(_ -> step());
  }

  /** Each controller reacts to what the others have done in the step before. */
  void step() {
    kubernetes.all("pod").forEach(this::runPod);
    kubernetes.all(CLAIM).forEach(this::bindOrRelease);
    scale();
    reconcile();
    for (String volume : oldVolumes == null ? List.<String>of() : oldVolumes) {
      assertNotNull(kubernetes.find(VOLUME, volume), "an old volume is deleted");
    }
    assertFalse(isDeleted(kubernetes.find(CLAIM, "data-demo-2-0")), "another cluster is hit");
    for (String claim : isOld() || isGivenUp ? List.<String>of() : nodeClaims()) {
      ObjectNode found = kubernetes.find(CLAIM, claim);
      assertFalse(found != null && isDeleted(found), "a claim of the new cluster is deleted");
    }
  }

  /** The new cluster serves the latest data of all old volumes except those of these nodes. */
  void assertSalvaged(int... leftOut) {
    settle();
    Map<String, Integer> expected = new TreeMap<>(writes);
    IntStream.of(leftOut).mapToObj(oldVolumes::get).forEach(expected::remove);
    assertEquals(expected, restored);
    assertEquals(NODES, resource.at("/status/nodesReady").asInt());
    assertEquals(TOKEN, text(secret, "/data/token"));
    assertEquals(NODES, kubernetes.all("pod").size(), "a pod of the salvage is left");
  }

  /** The old nodes run with their old volumes. */
  void assertAwake() {
    settle();
    assertTrue(isOld());
    assertEquals(oldVolumes, nodeClaims().stream().map(this::volumeOf).toList());
    assertEquals(NODES, kubernetes.all("pod").size());
    assertNull(resource.get("spec").get("restoreFrom"));
    assertNull(kubernetes.find("configmap", "demo-salvage"));
  }

  boolean isOld() {
    return text(bootstrap(), "/metadata/uid").equals(oldBootstrap);
  }

  boolean hasAllOldClaims() {
    return nodeClaims().stream()
            .map(claim -> kubernetes.find(CLAIM, claim))
            .noneMatch(this::isDeleted)
        && oldVolumes.equals(nodeClaims().stream().map(this::volumeOf).toList());
  }

  // The controllers of Kubernetes.

  private void scale() {
    int replicas = statefulSet.at("/spec/replicas").asInt();
    for (int node = 0; node < NODES; node++) {
      ObjectNode pod = kubernetes.find("pod", "demo-" + node);
      String claim = "data-demo-" + node;
      if (node >= replicas && pod != null) {
        kubernetes.remove(pod);
      } else if (node < replicas && kubernetes.find(CLAIM, claim) == null) {
        create("PersistentVolumeClaim", claim, "{}");
      } else if (node < replicas && pod == null && !isDeleted(kubernetes.find(CLAIM, claim))) {
        create(
            "Pod",
            "demo-" + node,
            """
            metadata: {labels: {kvorum.dev/cluster: demo, app.kubernetes.io/component: node}}
            spec: {nodeName: machine, volumes: [{name: node, persistentVolumeClaim: {claimName: %s}}]}
            """,
            claim);
      }
    }
    kubernetes.merge(
        statefulSet, "status: {observedGeneration: %s}", text(statefulSet, "/metadata/generation"));
  }

  private void bindOrRelease(ObjectNode claim) {
    ObjectNode volume = kubernetes.find(VOLUME, text(claim, "/spec/volumeName"));
    if (isDeleted(claim)) {
      if (kubernetes.all("pod").stream().noneMatch(pod -> claimsOf(pod).contains(name(claim)))) {
        kubernetes.remove(claim);
        release(volume);
      }
    } else if (volume == null) {
      String name = "volume-" + ++volumes;
      create(
          "PersistentVolume",
          name,
          """
          spec: {persistentVolumeReclaimPolicy: Delete, capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], claimRef: {name: %s},
            hostPath: {path: /%s}}
          status: {phase: Bound}
          """,
          name(claim),
          fixedFolders.contains(name(claim)) ? name(claim) : name);
      kubernetes.merge(claim, "spec: {volumeName: %s}", name);
    } else if (text(volume, "/spec/claimRef/name").equals(name(claim))) {
      kubernetes.merge(volume, "status: {phase: Bound}");
    }
  }

  private void release(ObjectNode volume) {
    if (text(volume, "/spec/persistentVolumeReclaimPolicy").equals("Delete")) {
      assertFalse(hasOldData(name(volume)), "the folder of an old volume is erased");
      kubernetes.remove(volume);
    } else if (volume != null) {
      kubernetes.merge(volume, "status: {phase: Released}");
    }
  }

  private boolean hasOldData(String volume) {
    return writes.keySet().stream().map(this::folderOf).anyMatch(folderOf(volume)::equals);
  }

  private String folderOf(String volume) {
    return text(kubernetes.find(VOLUME, volume), "/spec/hostPath/path");
  }

  private void runPod(ObjectNode pod) {
    List<String> claims = claimsOf(pod);
    List<String> arguments =
        pod.at("/spec/containers/0/args").valueStream().map(JsonNode::asText).toList();
    String owner = text(pod, "/metadata/ownerReferences/0/uid");
    if (!owner.isEmpty() && !owner.equals(text(bootstrap(), "/metadata/uid"))) {
      kubernetes.remove(pod);
    } else if (arguments.isEmpty()) {
      writes.computeIfPresent(volumeOf(claims.getFirst()), (_, count) -> count + 1);
    } else if (!canMount(claims)) {
      kubernetes.merge(
          pod, "status: {phase: Pending, conditions: [{type: PodScheduled, status: 'False'}]}");
    } else if (!text(pod, "/status/phase").matches("Running|Succeeded|Failed")) {
      kubernetes.merge(pod, "status: {phase: Running}");
    } else if (text(pod, "/status/phase").equals("Running")) {
      if (arguments.contains("salvage") && lacksBackupKey && !arguments.contains("--plain")) {
        end(pod, 8, "");
      } else if (arguments.contains("salvage")) {
        salvage(pod, claims.getFirst());
      } else {
        end(pod, !arguments.contains("plan") || arguments.containsAll(decisions) ? 0 : 8, "");
      }
    }
  }

  private boolean canMount(List<String> claims) {
    if (claims.stream().anyMatch(claim -> unmountable.contains(claim) || !isBound(claim))) {
      return false;
    }
    List<String> machines =
        claims.stream()
            .flatMap(
                claim -> kubernetes.find(VOLUME, volumeOf(claim)).findValues("values").stream())
            .map(values -> values.get(0).asText())
            .distinct()
            .toList();
    return machines.size() <= 1
        && machines.stream().allMatch(name -> kubernetes.find("node", name) != null);
  }

  private void salvage(ObjectNode pod, String claim) {
    String volume = volumeOf(claim);
    if (unreadable.contains(claim)) {
      end(pod, 3, "");
    } else if (writes.containsKey(volume)) {
      String id = "20270105T000000Z-%04d".formatted(backups.size());
      backups.put(id, Map.of(volume, writes.get(volume)));
      end(pod, 0, id);
    } else {
      end(pod, 0, "empty");
    }
  }

  private void end(ObjectNode pod, int code, String result) {
    kubernetes.merge(
        pod,
        "status: {phase: %s, containerStatuses: [{name: backup, state: {terminated: {exitCode: %d, message: '%s'}}}]}",
        code == 0 ? "Succeeded" : "Failed",
        code,
        result);
  }

  // The operator.

  private void reconcile() {
    boolean hibernates = resource.at("/spec/hibernate").asBoolean();
    boolean runs = kubernetes.find("pod", "demo-" + (NODES - 1)) != null;
    kubernetes.merge(statefulSet, "spec: {replicas: %d}", hibernates ? 0 : NODES);
    if (hibernates || !runs) {
      report(0, hibernates ? "Hibernating" : "Starting", List.of());
    } else if (isOld()) {
      List<String> empty = new ArrayList<>(nodeClaims());
      empty.removeIf(claim -> writes.containsKey(volumeOf(claim)) || claim.endsWith("-0"));
      report(hasQuorum ? NODES : 0, hasQuorum ? "Settled" : "QuorumLost", empty);
    } else if (bootstrap() == null
        && nodeClaims().stream().map(this::volumeOf).anyMatch(this::hasOldData)) {
      report(0, "RecordLost", List.of());
    } else if (bootstrap() == null) {
      create(
          "ConfigMap", "demo-bootstrap", "metadata: {annotations: {kvorum.dev/awaits-restore: a}}");
      report(0, "Restoring", List.of());
    } else if (bootstrap().at("/metadata/annotations").has("kvorum.dev/awaits-restore")) {
      restore();
    } else {
      nodePods().forEach(pod -> kubernetes.merge(pod, READY));
      report(NODES, "Settled", List.of());
    }
  }

  private void restore() {
    assertNull(kubernetes.find("kvrestore", "demo-initial"), "the old KVRestore counts as done");
    create("KVRestore", "demo-initial", "status: {warnings: [a warning of the restore]}");
    JsonNode preferred = resource.at("/spec/restoreFrom/salvage/prefer");
    assertEquals(
        decisions.stream().filter(option -> option.startsWith("--prefer")).sorted().toList(),
        preferred.valueStream().map(id -> "--prefer=" + id.asText()).sorted().toList());
    String first = text(resource, "/spec/restoreFrom/backup");
    for (String id :
        (first + "," + text(resource, "/spec/restoreFrom/salvage/otherBackups")).split(",")) {
      restored.putAll(backups.getOrDefault(id, Map.of(id, 0)));
    }
    kubernetes.merge(
        bootstrap(),
        "metadata: {annotations: {kvorum.dev/awaits-restore: null, kvorum.dev/initial-backup: '%s'}}",
        first);
    if (secret.at("/metadata").has("ownerReferences")) {
      kubernetes.merge(secret, "data: {token: bmV3}");
    }
    kubernetes.merge(secret, "metadata: {ownerReferences: [{kind: KVUser}]}");
  }

  /** The message is wrong, so that a decision by it loses data. */
  private void report(int ready, String reason, List<String> emptyClaims) {
    kubernetes.merge(
        resource,
        """
        status:
          observedGeneration: %s
          nodesReady: %d
          emptyClaims: %s
          conditions: [{type: Ready, status: '%s'}, {type: Progressing, reason: %s, message: The empty claims are data-demo-3}]
        """,
        text(resource, "/metadata/generation"),
        ready,
        emptyClaims,
        ready == NODES ? "True" : "False",
        reason);
  }

  ObjectNode create(String kind, String name, String members, Object... values) {
    ObjectNode object = yaml(members, values).put("kind", kind);
    object.withObject("/metadata").put("name", name);
    return kubernetes.create(object);
  }

  private Stream<ObjectNode> nodePods() {
    return kubernetes.all("pod").stream().filter(pod -> name(pod).matches("demo-\\d"));
  }

  private ObjectNode bootstrap() {
    return kubernetes.find("configmap", "demo-bootstrap");
  }

  private static List<String> nodeClaims() {
    return IntStream.range(0, NODES).mapToObj(node -> "data-demo-" + node).toList();
  }

  private static List<String> claimsOf(ObjectNode pod) {
    return pod.at("/spec/volumes").findValuesAsText("claimName");
  }

  private String volumeOf(String claim) {
    return text(kubernetes.find(CLAIM, claim), "/spec/volumeName");
  }

  private boolean isBound(String claim) {
    return text(kubernetes.find(VOLUME, volumeOf(claim)), "/spec/claimRef/name").equals(claim);
  }

  private boolean isDeleted(ObjectNode claim) {
    return claim == null || claim.at("/metadata").has("deletionTimestamp");
  }
}
