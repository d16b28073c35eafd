package dev.kvorum.kvnode.kube;

import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import java.util.List;
import java.util.Optional;

/**
 * The cluster as it was last seen in Kubernetes.
 *
 * @param hosts IP addresses of nodes, including this one
 * @param record how the cluster was formed; empty until then
 * @param apiError why this may be out of date; empty if it is not
 */
record DiscoveredCluster(List<String> hosts, Optional<BootstrapRecord> record, String apiError) {

  static final DiscoveredCluster NONE = new DiscoveredCluster(List.of(), Optional.empty(), "");

  /**
   * For a failed API call: keeps old addresses, as they beat none, and the record, which never
   * changes.
   */
  DiscoveredCluster withApiError(String why, List<String> resolved) {
    return new DiscoveredCluster(resolved.isEmpty() ? hosts : resolved, record, why);
  }
}
