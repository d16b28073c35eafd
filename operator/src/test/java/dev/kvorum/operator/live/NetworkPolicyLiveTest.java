package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The NetworkPolicy, when the API server refuses it and when it accepts it. */
@ExtendWith(K3s.class)
class NetworkPolicyLiveTest {

  @Test
  void firstPodsWaitForTheNetworkPolicyAndNoLaterOnesDo(LiveCluster liveCluster) throws Exception {
    ResourceQuota none = quota(liveCluster);
    liveCluster.client().resource(none).create();
    Eventually.that(
        "the quota counts",
        () -> !liveCluster.client().resource(none).get().getStatus().getHard().isEmpty(),
        () -> liveCluster.client().resource(none).get());
    liveCluster.create(3);
    try (LiveOperator operator = liveCluster.startOperator()) {
      isRefused(liveCluster);
      assertNull(liveCluster.set());
      assertEquals(List.of(), liveCluster.names(Pod.class));

      liveCluster.client().resource(none).delete();
      liveCluster.awaitDesiredState();
      liveCluster.client().resource(none).create();
      liveCluster
          .objects(NetworkPolicy.class)
          .forEach(each -> liveCluster.client().resource(each).delete());
      liveCluster.patchSpec("{\"replicas\":4,\"admin\":{\"namespaces\":[\"monitoring\"]}}");
      liveCluster.await("Ready", true);
      isRefused(liveCluster);
      assertEquals(4, liveCluster.names(Pod.class).size());

      liveCluster.client().resource(none).delete();
      liveCluster.awaitDesiredState();
      String policy = liveCluster.objects(NetworkPolicy.class).toList().toString();
      assertTrue(policy.contains("values=[monitoring]"), policy);
    }
  }

  private static void isRefused(LiveCluster liveCluster) {
    liveCluster.await("Accepted", false);
    var accepted = liveCluster.condition("Accepted").orElseThrow();
    assertEquals("ApplyRefused", accepted.getReason());
    assertTrue(
        accepted.getMessage().startsWith("NetworkPolicy kv is refused"), accepted::getMessage);
    assertTrue(accepted.getMessage().contains("exceeded quota"), accepted::getMessage);
  }

  private static ResourceQuota quota(LiveCluster liveCluster) {
    return new ResourceQuotaBuilder()
        .withNewMetadata()
        .withName("no-policies")
        .withNamespace(liveCluster.namespace())
        .endMetadata()
        .withNewSpec()
        .addToHard("count/networkpolicies.networking.k8s.io", new Quantity("0"))
        .endSpec()
        .build();
  }
}
