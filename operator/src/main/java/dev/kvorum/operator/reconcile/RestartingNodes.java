package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.KVClusterStatus;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.plan.ObservedState;
import dev.kvorum.operator.plan.ObservedState.Cluster;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The nodes that have stopped with a permit, until they serve again. The cluster doesn't miss them
 * yet. A permit may end before the new pod is ready, so the status remembers such a node by {@link
 * #MARK} in its state.
 *
 * @param before the last status
 */
record RestartingNodes(Optional<KVClusterStatus> before, Observation observation, Instant now) {
  static final String MARK = ", restarting";

  boolean contains(int ordinal) {
    return !Conditions.serves(observation.observed(), ordinal)
        && (hasPermit(ordinal) || wasRestarting(ordinal));
  }

  /** Whether this node restarts, and nothing suggests yet that it will fail. */
  boolean isOnItsWay(int ordinal) {
    ObservedState seen = observation.observed();
    Pod pod = observation.pods().get(ordinal);
    return contains(ordinal)
        && seen.trouble(ordinal).isEmpty()
        && (pod == null || lastChange(pod.getMetadata()).plus(JoiningNodes.START_MAX).isAfter(now));
  }

  private boolean hasPermit(int ordinal) {
    Optional<Cluster> cluster = observation.observed().cluster();
    Optional<String> permit = cluster.flatMap(Cluster::permit);
    return cluster.stream()
        .flatMap(each -> each.members().stream())
        .anyMatch(member -> member.ordinal() == ordinal && permit.equals(Optional.of(member.id())));
  }

  private boolean wasRestarting(int ordinal) {
    return before.map(KVClusterStatus::nodes).stream()
        .flatMap(List::stream)
        .anyMatch(node -> node.ordinal() == ordinal && node.state().endsWith(MARK));
  }

  /** When the old pod should have ended, or when the new one was created. */
  private static Instant lastChange(ObjectMeta pod) {
    return Instant.parse(
        Objects.requireNonNullElse(pod.getDeletionTimestamp(), pod.getCreationTimestamp()));
  }
}
