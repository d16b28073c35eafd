package dev.kvorum.operator.reconcile;

import static java.net.HttpURLConnection.HTTP_FORBIDDEN;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.PreferredZones;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.TopologySpread;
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
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Tells a cluster where {@code spec.leaderZones} wants its leaders. The zone that a node knows is
 * the name of its Kubernetes node, since pods can't read its labels. So the cluster gets those
 * names.
 */
final class LeaderZones {

  private static final Logger LOG = System.getLogger(LeaderZones.class.getName());

  private final MachineZones machineZones;
  private final NodeAdminClient admin;

  LeaderZones(MachineZones machineZones, NodeAdminClient admin) {
    this.machineZones = machineZones;
    this.admin = admin;
  }

  /** Returns why the spec is not met, if so. The next reconciliation repeats what has failed. */
  Optional<Step.Refuse> reconcile(KVCluster cluster, Observation observation) {
    if (observation.cluster().isEmpty() || observation.contact().isEmpty()) {
      return Optional.empty();
    }
    List<String> zones = Objects.requireNonNullElse(cluster.getSpec().leaderZones(), List.of());
    return reconcile(zones, observation.cluster().get(), observation.contact().get());
  }

  /**
   * @param observed the answer of {@code contact} to {@code GET /admin/cluster}
   */
  Optional<Step.Refuse> reconcile(List<String> zones, ClusterInfo observed, AdminEndpoint contact) {
    try {
      return update(zones, observed, contact);
    } catch (IOException | KubernetesClientException e) {
      if (e instanceof KubernetesClientException refusal && refusal.getCode() == HTTP_FORBIDDEN) {
        return unmet(
            Reason.APPLY_REFUSED,
            "the operator needs the right to get Kubernetes nodes: " + e.getMessage());
      }
      LOG.log(Level.WARNING, "leader zones are not set yet: {0}", e.getMessage());
      return Optional.empty();
    }
  }

  private Optional<Step.Refuse> update(
      List<String> zones, ClusterInfo observed, AdminEndpoint contact) throws IOException {
    List<String> machines = observed.nodes().stream().map(ClusterInfo.Node::zone).toList();
    List<String> wanted = machinesIn(zones, machines);
    if (!wanted.equals(observed.leaderZones())) {
      AdminResponse<?> answer =
          admin.send(contact, AdminRoutes.SET_LEADER_ZONES.with(new PreferredZones(wanted)));
      if (!answer.isSuccess()) {
        throw new IOException(answer.why());
      }
    }
    boolean isComplete = !machines.contains(""); // a new node tells its zone a moment later
    return wanted.isEmpty() && !zones.isEmpty() && isComplete
        ? unmet(
            Reason.NO_NODE_IN_ZONE,
            "no pod runs on a Kubernetes node that has one of these as its name or its label "
                + TopologySpread.ZONE_KEY
                + ", so the preference is ignored")
        : Optional.empty();
  }

  private List<String> machinesIn(List<String> zones, List<String> machines) {
    return zones.isEmpty()
        ? List.of()
        : machines.stream()
            .distinct()
            .filter(name -> !name.isEmpty())
            .filter(
                name ->
                    zones.contains(name)
                        || machineZones.of(name).filter(zones::contains).isPresent())
            .sorted()
            .toList();
  }

  private static Optional<Step.Refuse> unmet(Reason reason, String why) {
    return Optional.of(new Step.Refuse(reason, "spec.leaderZones: " + why));
  }
}
