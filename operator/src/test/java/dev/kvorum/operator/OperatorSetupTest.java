package dev.kvorum.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.reconcile.OperatorMetrics;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.javaoperatorsdk.operator.Operator;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

@EnableKubernetesMockClient(https = false)
class OperatorSetupTest {

  KubernetesMockServer api;
  KubernetesClient client;

  @Test
  void namespaceThatWasDeletedKeepsNoKindFromBeingManaged() {
    answer("orders", "kvclusters", 403);
    answer("orders", "kvusers", 403);
    answer("shop", "kvclusters", 200);
    answer("shop", "kvusers", 200);
    answer("shop", "kvrestores", 403);

    var operator = setup("orders", "shop");

    assertTrue(operator.getRegisteredController("kvuser").isPresent());
    assertTrue(operator.getRegisteredController("kvrestore").isEmpty());
  }

  @Test
  void startWaitsForAnApiServerThatIsBusyButNotForOneThatRefuses() {
    var codes = new ArrayDeque<>(List.of(429, -1, 401));
    var start =
        new OperatorStart(
            () -> {
              throw new KubernetesClientException("no", codes.remove(), null);
            });

    assertEquals(401, assertThrows(KubernetesClientException.class, start::run).getCode());
    assertTrue(start.isLive());
  }

  @Test
  void kindWhoseCrdIsMissingIsLeftOut() {
    api.expect()
        .get()
        .withPath("/apis/kvorum.dev/v1alpha1/kvkeyspaces?limit=1")
        .andReturn(200, "{\"kind\":\"KVKeyspaceList\",\"apiVersion\":\"kvorum.dev/v1alpha1\"}")
        .always();
    var operator = setup();
    assertTrue(operator.getRegisteredController("kvkeyspace").isPresent());
    assertTrue(operator.getRegisteredController("kvuser").isEmpty());
    assertTrue(operator.getRegisteredController("kvrestore").isEmpty());
  }

  private Operator setup(String... namespaces) {
    return new OperatorSetup("operator", Set.of(namespaces), "")
        .operator(client, new NodeAdminClient(), new OperatorMetrics());
  }

  private void answer(String namespace, String kind, int status) {
    api.expect()
        .get()
        .withPath("/apis/kvorum.dev/v1alpha1/namespaces/%s/%s?limit=1".formatted(namespace, kind))
        .andReturn(status, "{\"items\":[]}")
        .always();
  }
}
