package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.GatewayRoute;
import dev.kvorum.operator.model.PodMonitoring;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.FileInputStream;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/** EquivalentCalls that an API server may lack, and that may be installed later. */
@ExtendWith(K3s.class)
@Isolated("other clusters would get what the kinds allow")
class ExtrasLiveTest {

  private static final String KINDS = "src/test/resources/live/extra-kinds.yaml";

  private List<HasMetadata> kinds = List.of();

  /** Removes the kinds: operators of other tests on this server would apply a PodMonitor. */
  @AfterEach
  void takeKindsAway(K3s.Server server) {
    server.client().resourceList(kinds).delete();
    Eventually.that(
        "the kinds go",
        () -> server.client().resourceList(kinds).get().stream().allMatch(Objects::isNull),
        () -> kinds);
  }

  @Test
  void comeWithTheirKindsAndGoWithTheSpec(LiveCluster liveCluster) throws Exception {
    liveCluster.create(
        3,
        "storage: {size: 1Gi}",
        "metrics: {interval: 15s}",
        "httpRoute: {enabled: true, gateway: public, gatewayNamespace: edge, sectionName: https,"
            + " hostnames: [kv.example]}");
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.await("Ready", true);
      liveCluster.await("Accepted", false);
      assertEquals("HTTPRouteUnknown", liveCluster.condition("Accepted").orElseThrow().getReason());

      try (InputStream yaml = new FileInputStream(KINDS)) {
        kinds = liveCluster.client().load(yaml).items();
      }
      liveCluster.client().resourceList(kinds).serverSideApply();
      liveCluster.await("Accepted", true);
      KVCluster cluster = liveCluster.kv().get();
      List<GenericKubernetesResource> wanted =
          List.of(GatewayRoute.of(cluster).orElseThrow(), PodMonitoring.of(cluster).orElseThrow());
      wanted.forEach(each -> isThere(liveCluster, each));

      // A route without timeouts gets them only if the spec asks.
      for (String timeouts : List.of("false", "null", "true", "null")) {
        String before = spec(liveCluster, there(liveCluster, wanted.getFirst()));
        liveCluster.patchSpec("{\"httpRoute\":{\"timeouts\":" + timeouts + "}}");
        liveCluster.await("Accepted", true);
        String after = spec(liveCluster, there(liveCluster, wanted.getFirst()));
        assertEquals(timeouts.equals("null"), after.equals(before), after);
      }

      liveCluster.patchSpec(
          "{\"httpRoute\":{\"enabled\":false},\"metrics\":{\"podMonitor\":false}}");
      for (GenericKubernetesResource gone : wanted) {
        Eventually.that(
            gone.getKind() + " goes", () -> there(liveCluster, gone) == null, liveCluster::status);
      }
      liveCluster.await("Accepted", true);
    }
  }

  /** Checks that the API server has all fields of the object, and dropped none as unknown. */
  private static void isThere(LiveCluster liveCluster, GenericKubernetesResource wanted) {
    Eventually.that(
        wanted.getKind() + " is there",
        () -> there(liveCluster, wanted) != null,
        liveCluster::status);
    GenericKubernetesResource there = there(liveCluster, wanted);
    assertEquals(spec(liveCluster, wanted), spec(liveCluster, there));
    assertTrue(there.hasOwnerReferenceFor(liveCluster.kv().get().getMetadata().getUid()));
  }

  private static String spec(LiveCluster liveCluster, GenericKubernetesResource object) {
    return liveCluster.client().getKubernetesSerialization().asJson(object.get("spec"));
  }

  private static GenericKubernetesResource there(
      LiveCluster liveCluster, GenericKubernetesResource object) {
    KubernetesClient client = liveCluster.client();
    return client
        .genericKubernetesResources(object.getApiVersion(), object.getKind())
        .inNamespace(liveCluster.namespace())
        .withName(LiveCluster.NAME)
        .get();
  }
}
