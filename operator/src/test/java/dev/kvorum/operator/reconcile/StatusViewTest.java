package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.BootstrapRecordObject;
import dev.kvorum.operator.model.NodeSecurity;
import dev.kvorum.operator.model.SecurityRollout;
import dev.kvorum.operator.observe.ClusterResponse;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.plan.ObservedState;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.plan.Step;
import dev.kvorum.operator.tls.CertificateState;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster of one node gets a second one, {@code kv-1}. Each status builds on the last. */
class StatusViewTest {
  private static final Instant CREATED = Instant.parse("2026-01-01T12:00:00Z");
  private static final int STOPPED_SECONDS = 3600;
  private static final String SOUND = "no node is missing";
  private static final String DOWN = "kv-1 on node2 in zone zone2 doesn't serve";

  private final KVCluster cluster = Samples.cluster("replicas: 2, replicationFactor: 1");
  private final List<String> members = new ArrayList<>();
  private final TreeMap<Integer, ObservedState.Pod> pods = new TreeMap<>();

  private String permit = "null";
  private Optional<ConfigMap> record = Optional.empty();
  private Optional<ObservedState.Journal> journal = Optional.empty();

  @BeforeEach
  void oneNodeServes() {
    members.add("{id: a, ordinal: 0, zone: node1, state: member, reachable: true}");
    pods.put(0, pod(true, Optional.empty()));
    degradedAfter(0, 1);
  }

  @Test
  void aNewNodeIsMissedOnlyOnceItHasServed() {
    assertEquals(SOUND, degradedAfter(0, 2));
    pods.put(1, pod(false, Optional.of("Unschedulable: unbound claims")));
    assertEquals(SOUND, degradedAfter(1, 2));
    pods.put(1, pod(false, Optional.empty()));
    members.add("{id: b, ordinal: 1, zone: node2, state: member, reachable: true}");
    assertEquals(SOUND, degradedAfter(100, 2));
    assertEquals(SOUND, degradedAfter(102, 2));
    assertEquals("1 of 2 nodes serve: " + DOWN + ": it waits", message("Ready"));
    pods.put(1, pod(true, Optional.empty()));
    assertEquals(SOUND, degradedAfter(104, 2));
    assertEquals("member", cluster.getStatus().nodes().get(1).state());
    pods.put(1, pod(false, Optional.empty()));
    assertEquals(DOWN, degradedAfter(106, 2));
  }

  @Test
  void aNewNodeThatDoesNotStartIsMissed() {
    pods.put(1, pod(false, Optional.of("ErrImagePull")));
    assertEquals(DOWN + ": ErrImagePull", degradedAfter(60, 2));
    pods.put(1, pod(false, Optional.empty()));
    assertEquals(SOUND, degradedAfter(299, 2));
    assertEquals(DOWN, degradedAfter(300, 2));
  }

  @Test
  void aPodHasTheZoneOfItsMachineAndNotThatOfTheNodeBeforeIt() {
    members.add("{id: old, ordinal: 1, zone: node3, state: dead}");
    pods.put(1, pod(false, Optional.empty()));
    assertEquals(DOWN + "; node old of kv-1 is dead", degradedAfter(600, 2));
  }

  @Test
  void aNodeThatRestartsWithAPermitIsNotMissed() {
    beginRestart();
    assertEquals(SOUND, degradedAfter(1, 2));
    permit = "null"; // the node has caught up, and its pod isn't ready yet
    assertEquals(SOUND, degradedAfter(20, 2));
    assertEquals("1 of 2 nodes serve: " + DOWN + ": it waits", message("Ready"));
    pods.put(1, pod(true, Optional.empty()));
    assertEquals(SOUND, degradedAfter(22, 2));
    pods.put(1, pod(false, Optional.empty()));
    assertEquals(DOWN, degradedAfter(24, 2));
  }

  @Test
  void aRestartThatFailsOrTakesTooLongIsMissed() {
    beginRestart();
    assertEquals(SOUND, degradedAfter(299, 2));
    assertEquals(DOWN, degradedAfter(300, 2));
    pods.put(1, pod(false, Optional.of("ErrImagePull")));
    assertEquals(DOWN + ": ErrImagePull", degradedAfter(1, 2));
  }

  @Test
  void anOldPodThatStopsForARestartIsMissedOnlyIfItDoesNotEnd() {
    beginRestart();
    pods.put(1, pod(true, Optional.empty()).ending());
    assertEquals(SOUND, degradedAfter(STOPPED_SECONDS, 2));
    assertEquals(DOWN, degradedAfter(STOPPED_SECONDS + 300, 2));
  }

  @Test
  void thePermitOfOneNodeDoesNotExcuseAnother() {
    beginRestart();
    permit = "{node: a}";
    assertEquals(DOWN, degradedAfter(1, 2));
  }

  private void beginRestart() {
    members.add("{id: b, ordinal: 1, zone: node2, state: member, reachable: true}");
    pods.put(1, pod(true, Optional.empty()));
    degradedAfter(0, 2);
    permit = "{node: b}";
    pods.put(1, pod(false, Optional.empty()));
  }

  @Test
  void theNodesOfAClusterThatHasJustBeenFormedAreNotMissed() {
    ConfigMap formed = BootstrapRecordObject.of(cluster, new TreeMap<>());
    formed.getMetadata().setCreationTimestamp(CREATED.toString());
    record = Optional.of(formed);
    members.add("{id: b, ordinal: 1, zone: node2, state: member, reachable: true}");
    pods.put(1, pod(false, Optional.empty()));
    cluster.setStatus(null);
    assertEquals(SOUND, degradedAfter(2, 2));
    assertEquals(SOUND, degradedAfter(100, 2));
    cluster.setStatus(null); // as after an outage, when the status has no members either
    assertEquals(DOWN, degradedAfter(100, 2));
  }

  /** Helm 4 and Flux wait for this condition and for {@code Ready}, and read no other. */
  @Test
  void aReadyClusterIsReconcilingUntilItMatchesItsSpec() {
    members.add("{id: b, ordinal: 1, zone: node2, state: member, reachable: true}");
    pods.put(1, pod(true, Optional.empty()));
    var idle = new StepOutcome(StepOutcome.Phase.IDLE, "AsWanted", "it matches");
    var refusal = new Step.Refuse(Reason.SHARDS_REFUSED, "too many");
    var paused = StepOutcome.waiting(Reason.PAUSED, "spec.pause is true");
    assertEquals("True Reshaping", reconciling(StepOutcome.waiting(Reason.RESHAPING, "a split")));
    assertEquals("True ShardsRefused", reconciling(StepOutcome.refused(refusal)));
    assertEquals("False Paused", reconciling(paused));
    assertEquals("False AsWanted", reconciling(idle));
    cluster.setStatus(UnobservedStatus.ofInvalidSpec(cluster, "spec.shards", CREATED));
    assertEquals("spec.shards", message("Reconciling"));
  }

  /** A salvage skips these claims, so a list that may be outdated is not kept. */
  @Test
  void theEmptyClaimsAreListedWhileTheyAreObserved() {
    journal = Optional.of(new ObservedState.Journal(2, OptionalInt.empty(), Set.of("a", "b")));
    members.add("{id: b, ordinal: 1, zone: node2, state: member}");
    var empty = new ObservedState.NodeStatus("c", true, Optional.empty(), OptionalInt.empty(), "");
    pods.put(
        1,
        new ObservedState.Pod(
            "a", true, false, false, false, Optional.empty(), Optional.of(empty)));
    degradedAfter(0, 2);
    assertEquals(List.of("data-kv-1"), cluster.getStatus().emptyClaims());
    assertNull(UnobservedStatus.ofFailure(cluster, "timeout", CREATED).emptyClaims());
    assertNull(UnobservedStatus.ofInvalidSpec(cluster, "spec.shards", CREATED).emptyClaims());
  }

  private String reconciling(StepOutcome outcome) {
    observe(0, 2, outcome);
    assertEquals("2 of 2 nodes serve", message("Ready"));
    Condition found = HasConditions.find(cluster.getStatus(), "Reconciling").orElseThrow();
    return found.getStatus() + " " + found.getReason();
  }

  private String degradedAfter(int seconds, int replicas) {
    observe(seconds, replicas, StepOutcome.waiting(Reason.NODE_DOWN, "kv-1 is not ready"));
    return message("Degraded");
  }

  private void observe(int seconds, int replicas, StepOutcome outcome) {
    NodeSecurity security = NodeSecurity.of(cluster);
    cluster.setStatus(
        StatusView.of(
            new SecurityConditions(
                cluster,
                new SecurityRollout(security, List.of(), List.of(), Optional.empty()),
                new CertificateState.Unused(),
                observation(replicas)),
            DesiredStates.of(cluster),
            outcome,
            Optional.empty(),
            BackupReport.NONE,
            CREATED.plusSeconds(seconds)));
  }

  private String message(String type) {
    return HasConditions.find(cluster.getStatus(), type).orElseThrow().getMessage();
  }

  private Observation observation(int replicas) {
    String yaml =
        """
        clusterId: c
        conductorHeard: true
        nodes: %s
        permit: %s
        topology: {machines: {node1: zone1, node2: zone2, node3: zone3}}
        """;
    ClusterInfo info =
        AdminJson.read(
            Serialization.unmarshal(yaml.formatted(members, permit), JsonNode.class),
            ClusterInfo.class);
    var objects = new TreeMap<Integer, Pod>();
    for (int ordinal : pods.keySet()) {
      Pod pod = Samples.runningPod(cluster, "127.0.0.1");
      pod.getMetadata().setCreationTimestamp(CREATED.toString());
      if (pods.get(ordinal).terminating()) {
        pod.getMetadata().setDeletionTimestamp(CREATED.plusSeconds(STOPPED_SECONDS).toString());
      }
      pod.getSpec().setNodeName("node" + (ordinal + 1));
      objects.put(ordinal, pod);
    }
    return new Observation(
        new ObservedState(
            journal,
            OptionalInt.of(replicas),
            new TreeMap<>(),
            pods,
            Optional.of(ClusterResponse.cluster("kv", info))),
        Optional.empty(),
        record,
        objects,
        new TreeMap<>(),
        new TreeMap<>(),
        Optional.of(info),
        Optional.empty(),
        Optional.empty(),
        new TreeMap<>(),
        Optional.of(List.of()));
  }

  private static ObservedState.Pod pod(boolean isReady, Optional<String> trouble) {
    var status =
        new ObservedState.NodeStatus("b", false, Optional.of("c"), OptionalInt.empty(), "it waits");
    return new ObservedState.Pod(
        "a", trouble.isEmpty(), isReady, false, false, trouble, Optional.of(status));
  }
}
