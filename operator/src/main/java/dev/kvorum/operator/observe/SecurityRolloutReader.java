package dev.kvorum.operator.observe;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.NodeSecurity;
import dev.kvorum.operator.model.PodSecuritySettings;
import dev.kvorum.operator.model.SecurityRollout;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Reads how far a cluster's pods are on their way to the spec's TLS and access. */
public final class SecurityRolloutReader {

  private SecurityRolloutReader() {}

  /** The pods of a deleted StatefulSet don't count: they are about to end. */
  public static SecurityRollout of(KVCluster cluster, Observation observation) {
    NodeSecurity wanted = NodeSecurity.of(cluster);
    List<Pod> pods =
        observation.pods().values().stream()
            .filter(pod -> observation.set().filter(set -> belongsTo(pod, set)).isPresent())
            .toList();
    Optional<StatefulSet> used =
        observation.set().filter(set -> set.getSpec().getReplicas() > 0 || !pods.isEmpty());
    if (used.isEmpty()) {
      return new SecurityRollout(wanted, List.of(), List.of(), Optional.empty());
    }
    NodeSecurity template = PodSecuritySettings.of(used.get().getSpec().getTemplate().getSpec());
    List<NodeSecurity> present = new ArrayList<>(List.of(template));
    pods.forEach(pod -> present.add(PodSecuritySettings.of(pod.getSpec())));
    return new SecurityRollout(
        wanted,
        present,
        pods.stream()
            .filter(PodState::runs)
            .map(pod -> PodSecuritySettings.of(pod.getSpec()))
            .toList(),
        isSeen(used.get()) ? Optional.empty() : Optional.of(template));
  }

  /** The StatefulSet adopts a pod that has no owner. */
  private static boolean belongsTo(Pod pod, StatefulSet set) {
    return pod.getMetadata().getOwnerReferences().isEmpty() || pod.hasOwnerReferenceFor(set);
  }

  private static boolean isSeen(StatefulSet set) {
    return set.getStatus() != null
        && Objects.equals(
            set.getStatus().getObservedGeneration(), set.getMetadata().getGeneration());
  }
}
