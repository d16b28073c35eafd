package dev.kvorum.operator.reconcile;

import static java.net.HttpURLConnection.HTTP_FORBIDDEN;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.ClusterInfo.Topology;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.ZoneSpreading;
import dev.kvorum.operator.observe.AdminEndpoint;
import dev.kvorum.operator.observe.AdminResponse;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tells a cluster the zone of each of its machines, which its nodes may not read, and whether to
 * spread replicas over them.
 */
final class ClusterTopology {
  private static final Logger LOG = System.getLogger(ClusterTopology.class.getName());

  private final MachineZones zones;
  private final NodeAdminClient admin;

  ClusterTopology(MachineZones zones, NodeAdminClient admin) {
    this.zones = zones;
    this.admin = admin;
  }

  /** Returns why the spec is not met, if so. The next reconciliation repeats what has failed. */
  Optional<Step.Refuse> reconcile(KVCluster cluster, Observation observation) {
    return observation
        .cluster()
        .flatMap(observed -> reconcile(cluster, observed, observation.contact().orElseThrow()));
  }

  /**
   * @param observed the answer of {@code contact} to {@code GET /admin/cluster}
   */
  Optional<Step.Refuse> reconcile(KVCluster cluster, ClusterInfo observed, AdminEndpoint contact) {
    if (!observed.conductorHeard() || observed.topology().isEmpty()) {
      return Optional.empty();
    }
    Topology known = observed.topology().get();
    boolean spreads = ZoneSpreading.isOn(cluster.getSpec());
    try {
      Topology wanted = new Topology(machines(observed, known), spreads);
      return wanted.equals(known) ? Optional.empty() : send(wanted, contact);
    } catch (IOException | KubernetesClientException e) {
      if (spreads
          && e instanceof KubernetesClientException refusal
          && refusal.getCode() == HTTP_FORBIDDEN) {
        return unmet("the operator needs the right to get Kubernetes nodes: " + e.getMessage());
      }
      LOG.log(Level.WARNING, "the topology is not set yet: {0}", e.getMessage());
      return Optional.empty();
    }
  }

  /** A machine that is gone keeps its zone while the cluster has a node there. */
  private Map<String, String> machines(ClusterInfo observed, Topology known) {
    Map<String, String> machines = new TreeMap<>();
    for (ClusterInfo.Node node : observed.nodes()) {
      String machine = node.zone();
      if (!machine.isEmpty()) { // a new node tells its machine a moment later
        machines.put(machine, zones.of(machine).orElse(known.machines().getOrDefault(machine, "")));
      }
    }
    return machines;
  }

  private Optional<Step.Refuse> send(Topology wanted, AdminEndpoint contact) throws IOException {
    AdminResponse<?> answer = admin.send(contact, AdminRoutes.SET_TOPOLOGY.with(wanted));
    if (answer.isSuccess()) {
      return Optional.empty();
    }
    if (answer.isRefusal() && wanted.spreadOverZones()) {
      return unmet("the nodes refuse the zones of their machines: " + answer.why());
    }
    throw new IOException(answer.why());
  }

  private static Optional<Step.Refuse> unmet(String why) {
    return Optional.of(new Step.Refuse(Reason.APPLY_REFUSED, "spec.topologySpread.zones: " + why));
  }
}
