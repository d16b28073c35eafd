package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.live.MockedStatus;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.observe.NodeAdminClient;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.fabric8.mockwebserver.http.RecordedRequest;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A cluster owns its volumes, and its spec has just changed to Retain. */
@EnableKubernetesMockClient(https = false, crud = true)
class DataRetentionTest {

  private static final String ACCOUNT =
      "/api/v1/namespaces/default/serviceaccounts/kv?fieldManager=kvorum-operator&force=true";

  private static final String CLAIM = "/api/v1/namespaces/default/persistentvolumeclaims/data-kv-0";

  KubernetesMockServer api;
  KubernetesClient client;

  @Test
  void volumesAreLetGoWhilePaused() throws Exception {
    assertEquals("[]", ownersAfterALook("pause: true"));
  }

  @Test
  void volumesAreReleasedThoughTheApiServerRejectsTheServiceAccount() throws Exception {
    api.expect()
        .patch()
        .withPath(ACCOUNT)
        .andReturn(422, "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"code\":422}")
        .always();
    assertEquals("[]", ownersAfterALook("pause: false"));
  }

  private String ownersAfterALook(String spec) throws Exception {
    KVCluster cluster =
        client
            .resource(
                Serialization.unmarshal(
                    """
                    apiVersion: kvorum.dev/v1alpha1
                    kind: KVCluster
                    metadata: {name: kv, namespace: default}
                    spec:
                      storage: {size: 10Gi, retain: Retain}
                      %s
                    """
                        .formatted(spec),
                    KVCluster.class))
            .create();
    PersistentVolumeClaim claim =
        new PersistentVolumeClaimBuilder()
            .withNewMetadata()
            .withName("data-kv-0")
            .withNamespace("default")
            .withLabels(ObjectNames.selector("kv"))
            .withOwnerReferences(ObjectNames.owner(cluster))
            .endMetadata()
            .withNewSpec()
            .withNewResources()
            .addToRequests("storage", new Quantity("10Gi"))
            .endResources()
            .endSpec()
            .build();
    client.resource(claim).create();
    api.expect().patch().withPath(CLAIM).andReturn(200, claim).always();
    var _ = new MockedStatus<>(api, cluster);
    new ClusterReconciler(client, new NodeAdminClient(), "operator", new OperatorMetrics())
        .reconcile(cluster, null);
    RecordedRequest request = api.takeRequest(1, TimeUnit.SECONDS);
    while (request != null
        && !(request.getMethod().equals("PATCH") && request.getPath().equals(CLAIM))) {
      request = api.takeRequest(1, TimeUnit.SECONDS);
    }
    return request == null
        ? "left as they are"
        : Serialization.jsonMapper()
            .readTree(request.getUtf8Body())
            .at("/metadata/ownerReferences")
            .toString();
  }
}
