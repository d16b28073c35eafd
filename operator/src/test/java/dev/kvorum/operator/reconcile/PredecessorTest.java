package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.NodeStatefulSet;
import dev.kvorum.operator.observe.ExpansionRefusals;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.observe.Observer;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.fabric8.mockwebserver.http.Headers;
import io.fabric8.mockwebserver.http.RecordedRequest;
import io.fabric8.mockwebserver.utils.ResponseProvider;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster that is deleted and applied again inherits neither pods nor a status. */
@EnableKubernetesMockClient(https = false, crud = true)
class PredecessorTest {
  private static final String STATUS =
      "/apis/kvorum.dev/v1alpha1/namespaces/shop/kvclusters/kv/status?fieldManager=kvorum-operator&force=true";

  KubernetesMockServer api;
  KubernetesClient client;
  private KVCluster cluster;
  private final AtomicReference<KVCluster> stored = new AtomicReference<>();

  /** The uid of each resource that has got a status. */
  private final List<String> written = new CopyOnWriteArrayList<>();

  @BeforeEach
  void create() {
    cluster = client.resource(Samples.cluster("")).create();
    stored.set(cluster);
  }

  @Test
  void aPodCountsOnlyWhileItsStatefulSetIsThatOfThisResource() {
    StatefulSet set = createSet();
    Pod pod = Samples.runningPod(cluster, ""); // without an address, so that nobody asks its node
    pod.getStatus()
        .setConditions(
            List.of(new PodConditionBuilder().withType("Ready").withStatus("True").build()));
    pod.addOwnerReference(set);
    client.resource(pod).create();
    assertEquals(true, serves());

    client.resource(cluster).delete();
    cluster = client.resource(Samples.cluster("")).create();
    assertEquals(false, serves(), "the StatefulSet belongs to the deleted resource");
    client.resource(set).delete();
    assertEquals(false, serves(), "the StatefulSet is gone");
    createSet();
    assertEquals(false, serves(), "the pod belongs to the former StatefulSet");

    client.resource(pod).edit(old -> old.edit().editMetadata().withOwnerReferences().and().build());
    assertEquals(true, serves(), "the StatefulSet adopts a pod without an owner");
  }

  @Test
  void aReconciliationThatOutlastsItsResourceWritesNoStatus() {
    reconcileDuring(
        () -> {
          client.resource(cluster).delete();
          stored.set(client.resource(Samples.cluster("")).create());
        });
    assertEquals(List.of(), written);
  }

  @Test
  void aResourceThatWasOnlyChangedGetsItsStatus() {
    reconcileDuring(
        () -> {
          KVCluster labelled = client.resource(cluster).get();
          labelled.getMetadata().getLabels().put("team", "shop");
          stored.set(client.resource(labelled).update());
        });
    assertEquals(List.of(cluster.getMetadata().getUid()), written);
  }

  private StatefulSet createSet() {
    return client.resource(NodeStatefulSet.of(cluster, 1, new Quantity("1Gi"))).create();
  }

  private boolean serves() {
    var observer = new Observer(client, new NodeAdminClient(), new ExpansionRefusals(() -> 0));
    return Conditions.serves(observer.observe(cluster).observed(), 0);
  }

  /** The reconciliation reads the resource as it was before the change. */
  private void reconcileDuring(Runnable change) {
    change.run();
    api.expect()
        .get()
        .withPath(STATUS.replaceFirst("/status.*", ""))
        .andReturn(200, cluster)
        .once();
    api.expect().patch().withPath(STATUS).andReply(new StatusSubresource()).always();
    new ClusterReconciler(client, new NodeAdminClient(), "operator", new OperatorMetrics())
        .reconcile(cluster, null);
  }

  /** As the API server, it finds the resource by its name, and checks only the version. */
  private final class StatusSubresource implements ResponseProvider<Object> {
    @Override
    public int getStatusCode(RecordedRequest request) {
      var patch = Serialization.unmarshal(request.getUtf8Body(), KVCluster.class).getMetadata();
      var now = stored.get().getMetadata();
      if (patch.getResourceVersion() != null
          && !patch.getResourceVersion().equals(now.getResourceVersion())) {
        return 409;
      }
      written.add(now.getUid());
      return 200;
    }

    @Override
    public Object getBody(RecordedRequest request) {
      return "{}";
    }

    @Override
    public Headers getHeaders() {
      return new Headers.Builder().build();
    }

    @Override
    public void setHeaders(Headers headers) {}
  }
}
