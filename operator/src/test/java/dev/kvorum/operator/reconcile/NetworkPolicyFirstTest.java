package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.live.MockedStatus;
import dev.kvorum.operator.model.NodeStatefulSet;
import dev.kvorum.operator.observe.NodeAdminClient;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.fabric8.mockwebserver.http.RecordedRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The ports without authentication are never open before the NetworkPolicy exists. */
@EnableKubernetesMockClient(https = false, crud = true)
class NetworkPolicyFirstTest {

  private static final String APPLY = "?fieldManager=kvorum-operator&force=true";
  private static final List<String> OTHERS =
      List.of(
          "/api/v1/namespaces/default/serviceaccounts/kv",
          "/api/v1/namespaces/default/services/kv-peers",
          "/api/v1/namespaces/default/services/kv",
          "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings/kv-view",
          "/apis/policy/v1/namespaces/default/poddisruptionbudgets/kv",
          "/apis/apps/v1/namespaces/default/statefulsets/kv");
  private static final String POLICY =
      "/apis/networking.k8s.io/v1/namespaces/default/networkpolicies/kv";
  private static final String QUOTA =
      "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"status\":\"Failure\",\"code\":403,\"message\":\"exceeded"
          + " quota\"}";

  KubernetesMockServer api;
  KubernetesClient client;
  private KVCluster cluster;

  @BeforeEach
  void create() throws IOException {
    cluster =
        client
            .resource(
                Serialization.unmarshal(
                    Files.readString(Path.of("src/test/resources/model/plain.yaml")),
                    KVCluster.class))
            .create();
    OTHERS.forEach(path -> answer(path, 200, "{}"));
  }

  @Test
  void firstPodsComeAfterTheNetworkPolicy() throws Exception {
    answer(POLICY, 200, "{}");
    reconcile();
    List<String> applied = applied();
    assertTrue(applied.contains("statefulsets"), applied::toString);
    assertTrue(
        applied.indexOf("networkpolicies") < applied.indexOf("statefulsets"), applied::toString);
  }

  @Test
  void noPodComesWhereTheNetworkPolicyIsRefusedAndTheStatusSaysWhy() throws Exception {
    answer(POLICY, 403, QUOTA);
    assertEquals(
        "ApplyRefused NetworkPolicy kv is refused by the API server: exceeded quota", reconcile());
    assertTrue(!applied().contains("statefulsets"));
  }

  @Test
  void clusterThatIsThereIsLookedAfterWithoutItsNetworkPolicy() throws Exception {
    client.resource(NodeStatefulSet.of(cluster, 1, new Quantity("10Gi"))).create();
    answer(POLICY, 403, QUOTA);
    assertEquals(
        "ApplyRefused NetworkPolicy kv is refused by the API server: exceeded quota", reconcile());
    assertTrue(applied().contains("statefulsets"), "one node, and three are wanted");
  }

  /** Reconciles, and returns why the spec can't be carried out. */
  private String reconcile() {
    var status = new MockedStatus<>(api, cluster);
    new ClusterReconciler(client, new NodeAdminClient(), "operator", new OperatorMetrics())
        .reconcile(cluster, null);
    Condition accepted = HasConditions.find(status.take().orElseThrow(), "Accepted").orElseThrow();
    return accepted.getReason() + " " + accepted.getMessage();
  }

  private void answer(String path, int code, String body) {
    api.expect().patch().withPath(path + APPLY).andReturn(code, body).always();
  }

  /** The plural names of the kinds that were applied, in order. */
  private List<String> applied() throws InterruptedException {
    List<String> applied = new ArrayList<>();
    RecordedRequest request = api.takeRequest(1, TimeUnit.SECONDS);
    while (request != null) {
      if (request.getMethod().equals("PATCH")) {
        String[] path = request.getPath().split("/");
        applied.add(path[path.length - 2]);
      }
      request = api.takeRequest(200, TimeUnit.MILLISECONDS);
    }
    return applied;
  }
}
