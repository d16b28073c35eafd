package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.core.util.InternCache;
import dev.kvorum.client.HeapHistogram;
import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/** Resources of each kind come and go, each under a new name, and the operator keeps nothing. */
@ExtendWith(K3s.class)
@Isolated("it measures the heap of the whole JVM")
class GrowthLiveTest {

  private static final int CYCLES = 10;
  private static final String BACKUP = "backup: {target: {url: 's3://backups'}, keepDropped: 30d}";

  /** The specs by kind. The pods of these clusters and of the restores never start. */
  private static final Map<String, String> SPECS =
      Map.of(
          "KVCluster",
          "replicas: 1, replicationFactor: 1, storage: {size: 1Gi, retain: Delete}, pod: {nodeSelector: {%s: 'true'}}, %s"
              .formatted(FakeKubelet.NOWHERE, BACKUP),
          "KVKeyspace",
          "cluster: kv, deletionPolicy: Delete, keepDropped: 0h",
          "KVUser",
          "cluster: kv, admin: view",
          "KVRestore",
          "cluster: kv, backup: " + LiveRestore.BACKUP);

  /**
   * How many objects of a class each cycle may leave in the bounded caches of libraries. The
   * operator's framework remembers the uids of a cycle's seven watched objects for 20 minutes, and
   * the JSON parser caches the names of fields, some of which contain uids.
   */
  private static final Map<String, Integer> CACHED =
      Map.of(
          "java.util.LinkedHashMap$Entry",
          7,
          "java.lang.Long",
          7,
          "java.lang.String",
          17,
          "[B",
          17);

  private int names;

  @Test
  void theHeapDoesNotGrowWithDeletedResources(LiveCluster cluster) throws Exception {
    cluster.create(3, "storage: {size: 1Gi}", BACKUP);
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.awaitDesiredState();
      comeAndGo(cluster);
      HeapHistogram young = heapAtRest(cluster, operator);

      for (int round = 0; round < 10; round++) {
        comeAndGo(cluster);
      }

      long leak = 8 * CYCLES;
      Map<String, Long> grown = heapAtRest(cluster, operator).grownSince(young, leak);
      grown
          .entrySet()
          .removeIf(
              each ->
                  each.getValue() < leak + 10L * CYCLES * CACHED.getOrDefault(each.getKey(), 0));
      assertEquals(Map.of(), grown);
    }
  }

  /** Runs {@link #CYCLES} cycles side by side. */
  private void comeAndGo(LiveCluster cluster) {
    List<Resource<HasMetadata>> resources = new ArrayList<>();
    for (int i = 0; i < CYCLES; i++) {
      SPECS.forEach(
          (kind, spec) ->
              resources.add(
                  cluster
                      .client()
                      .resource(
                          "apiVersion: kvorum.dev/v1alpha1\nkind: %s\nmetadata: {name: r%d, namespace: %s}\nspec: {%s}"
                              .formatted(kind, ++names, cluster.namespace(), spec))));
    }
    resources.forEach(Resource::create);
    for (Resource<HasMetadata> each : resources) {
      Eventually.that(
          "the resource is reconciled",
          () ->
              !Serialization.jsonMapper()
                  .valueToTree(each.get())
                  .at("/status/conditions")
                  .isEmpty(),
          each::get);
    }
    resources.forEach(Resource::delete);
    for (Resource<HasMetadata> each : resources) {
      Eventually.that("the resource is gone", () -> each.get() == null, each::get);
    }
  }

  private static HeapHistogram heapAtRest(LiveCluster cluster, LiveOperator operator)
      throws Exception {
    // The operator's caches rightly have the objects that Kubernetes still has.
    var claims =
        cluster
            .client()
            .persistentVolumeClaims()
            .inNamespace(cluster.namespace())
            .withLabelNotIn(ObjectNames.CLUSTER_LABEL, LiveCluster.NAME);
    var pods =
        cluster
            .client()
            .pods()
            .inNamespace(cluster.namespace())
            .withLabelNotIn(ObjectNames.CLUSTER_LABEL, LiveCluster.NAME);
    Eventually.that(
        "their pods and volumes are gone",
        () -> pods.list().getItems().isEmpty() && claims.delete().isEmpty(),
        pods::list);
    // The smallest sample has the fewest objects of running reconciliations.
    List<HeapHistogram> samples = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      cluster.awaitReconciliation();
      Eventually.that(
          "the reconciliation has ended", () -> !operator.isReconciling(), cluster::status);
      cluster.nodes().forgetChanges();
      InternCache.instance.clear(); // the JSON parser's cache of names, which it empties when full
      samples.add(HeapHistogram.take());
    }
    return Collections.min(samples, Comparator.comparingLong(HeapHistogram::objects));
  }
}
