package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.kvorum.operator.api.KVClusterStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The API server refuses a whole status for one field that its CRD lacks. */
@EnableKubernetesMockClient(https = false)
class InstalledCrdTest {

  private static final String SCHEMA = "/openapi/v3/apis/kvorum.dev/v1alpha1";

  KubernetesMockServer api;
  KubernetesClient client;

  @Test
  void fieldIsLeftOutUntilTheCrdHasIt() {
    AtomicLong now = new AtomicLong();
    InstalledCrd crd = new InstalledCrd(client, "minStorageSize", now::get);
    KVClusterStatus status =
        Serialization.unmarshal("minStorageSize: 1Gi\nshardCount: 4", KVClusterStatus.class);
    api.expect().get().withPath(SCHEMA).andReturn(200, "{\"properties\":{}}").once();
    assertNull(crd.withKnownFields(status).minStorageSize());
    assertEquals(4, crd.withKnownFields(status).shardCount());
    api.expect().get().withPath(SCHEMA).andReturn(200, "{\"minStorageSize\":{}}").once();
    assertNull(crd.withKnownFields(status).minStorageSize(), "asked again too soon");
    now.addAndGet(InstalledCrd.AGAIN_NANOS);
    assertEquals(status, crd.withKnownFields(status));
    now.addAndGet(InstalledCrd.AGAIN_NANOS);
    assertEquals(status, crd.withKnownFields(status), "it stays");
  }
}
