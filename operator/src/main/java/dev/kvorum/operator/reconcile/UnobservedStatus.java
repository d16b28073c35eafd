package dev.kvorum.operator.reconcile;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterStatus;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The status of a cluster that the operator can't keep current. It keeps the last observation, but
 * no longer claims that the cluster is ready, that a number of nodes serve, or that a claim is
 * empty.
 */
final class UnobservedStatus {

  private static final KubernetesSerialization JSON = new KubernetesSerialization();

  private UnobservedStatus() {}

  /** For a reconciliation that ended with an exception. */
  static KVClusterStatus ofFailure(KVCluster cluster, String why, Instant now) {
    ObjectNode status =
        JSON.convertValue(StatusView.ofFailedObservation(cluster, why, now), ObjectNode.class);
    Condition ready =
        ConditionMetadata.of(cluster, now)
            .unknown("Ready", Conditions.OBSERVATION_FAILED, Conditions.UNREADABLE_STATE + why);
    return with(status, cluster, List.of(ready));
  }

  /** For a spec that the operator could read only in part. */
  static KVClusterStatus ofInvalidSpec(KVCluster cluster, String problem, Instant now) {
    ObjectNode status =
        JSON.convertValue(
            cluster.getStatus() == null ? Map.of() : cluster.getStatus(), ObjectNode.class);
    status.put("observedGeneration", cluster.getMetadata().getGeneration());
    if (cluster.getSpec().storage() == null && !status.hasNonNull("minStorageSize")) {
      status.put("minStorageSize", "0"); // otherwise the CRD would refuse a smaller, correct size
    }
    var metadata = ConditionMetadata.of(cluster, now);
    String reason = ResourceProblems.INVALID_SPEC;
    String unwatched =
        "the operator neither changes nor checks the nodes until the spec is corrected: " + problem;
    return with(
        status,
        cluster,
        List.of(
            metadata.unknown("Ready", reason, unwatched),
            metadata.condition(Conditions.PROGRESSING, false, reason, unwatched),
            metadata.condition(Conditions.RECONCILING, true, reason, problem),
            metadata.unknown("Degraded", reason, unwatched),
            metadata.condition("Accepted", false, reason, problem)));
  }

  private static KVClusterStatus with(ObjectNode status, KVCluster cluster, List<Condition> news) {
    status
        .put("nodesReady", "?/" + cluster.getSpec().replicas())
        .remove(List.of("survives", "emptyClaims"));
    List<String> types = news.stream().map(Condition::getType).toList();
    List<Object> conditions = new ArrayList<>(news);
    status
        .path("conditions")
        .valueStream()
        .filter(each -> !types.contains(each.path("type").asText()))
        .forEach(conditions::add);
    return JSON.convertValue(status.putPOJO("conditions", conditions), KVClusterStatus.class);
  }
}
