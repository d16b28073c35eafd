package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterStatus;
import dev.kvorum.operator.live.MockedStatus;
import dev.kvorum.operator.observe.NodeAdminClient;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import org.junit.jupiter.api.Test;

@EnableKubernetesMockClient(https = false, crud = true)
class FailedObservationTest {

  KubernetesMockServer api;
  KubernetesClient client;

  @Test
  void failureKeepsAStatusThatTheCacheLacks() {
    KVCluster cached = client.resource(Samples.cluster("shards: 4")).create();
    KVCluster stored = client.resource(cached).get();
    stored.setStatus(
        Serialization.unmarshal(
            "conditions: [{type: Ready, status: 'True'}]\nbackup: {lastVerifiedId: last}",
            KVClusterStatus.class));
    client.resource(stored).update();
    var status = new MockedStatus<>(api, cached);
    new ClusterReconciler(client, new NodeAdminClient(), "operator", new OperatorMetrics())
        .updateErrorStatus(cached, null, new IllegalStateException("a fault"));
    KVClusterStatus written = status.take().orElseThrow();
    assertEquals(
        List.of("Ready Unknown", "Degraded True"),
        written.conditions().stream()
            .map(each -> each.getType() + " " + each.getStatus())
            .toList());
    assertEquals("?/3", written.nodesReady());
    assertEquals("last", written.backup().lastVerifiedId());
  }

  /** Alerts count failures by this metric. */
  @Test
  void reconciliationThatThrowsIsCountedAsFailed() {
    KVCluster cluster =
        Serialization.unmarshal(
            """
            apiVersion: kvorum.dev/v1alpha1
            kind: KVCluster
            metadata: {name: kv, namespace: default, generation: 1}
            spec: {storage: {size: 10Gi}}
            """,
            KVCluster.class);
    var metrics = new OperatorMetrics();
    new ClusterReconciler(client, new NodeAdminClient(), "operator", metrics)
        .updateErrorStatus(cluster, null, new IllegalStateException("the API server is away"));
    String sample = "kvorum_operator_steps_total{phase=\"Failed\",reason=\"LookFailed\",} 1.0";
    assertTrue(metrics.text().contains(sample), metrics.text());
  }
}
