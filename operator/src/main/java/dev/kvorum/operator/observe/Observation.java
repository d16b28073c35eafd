package dev.kvorum.operator.observe;

import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.plan.ObservedState;
import dev.kvorum.operator.plan.OlderCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * The state of a cluster as read by one reconciliation. Maps are by ordinal.
 *
 * @param observed the part that the planner uses
 * @param record the bootstrap record, with the operator's journal
 * @param statuses the {@code /admin/status} of each node that answered
 * @param cluster the {@code /admin/cluster} of the node with the most recent view
 * @param contact the admin port of that node, to which changes are sent
 * @param level the cluster's feature level, from that node or from the record
 * @param unverified why TLS with a node that runs has failed
 * @param warnings those of {@code kv status}, from the contact; absent if the nodes should run, and
 *     none has answered the request for them
 */
public record Observation(
    ObservedState observed,
    Optional<StatefulSet> set,
    Optional<ConfigMap> record,
    SortedMap<Integer, Pod> pods,
    SortedMap<Integer, PersistentVolumeClaim> claims,
    SortedMap<Integer, StatusInfo> statuses,
    Optional<ClusterInfo> cluster,
    Optional<AdminEndpoint> contact,
    Optional<Integer> level,
    SortedMap<Integer, String> unverified,
    Optional<List<NodeWarning>> warnings) {

  /** Whether the operator carries out the spec: the cluster is neither paused nor too old. */
  public boolean isManaged(KVCluster resource) {
    return !resource.getSpec().pause() && !OlderCluster.isHeld(observed);
  }

  /** The serial numbers of the certificates that the nodes present, without a leading zero. */
  public Set<String> serials() {
    return statuses.values().stream()
        .flatMap(status -> status.security().certificate().stream())
        .map(certificate -> certificate.serial().toLowerCase(Locale.ROOT).replaceFirst("^0", ""))
        .collect(Collectors.toSet());
  }
}
