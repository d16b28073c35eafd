package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.KVClusterStatus;
import dev.kvorum.operator.api.KVClusterStatus.NodeView;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.plan.ObservedState;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The nodes of a new cluster and those that a scale-up has added, until they serve for the first
 * time. The cluster doesn't miss them yet. A node becomes a member before its pod is ready, so the
 * status remembers such a node by {@link #MARK} in its state.
 *
 * @param before the last status
 */
record JoiningNodes(Optional<KVClusterStatus> before, Observation observation, Instant now) {
  static final String MARK = ", joining";

  /** Long enough to pull an image and to attach a volume. */
  static final Duration START_MAX = Duration.ofMinutes(5);

  /** A new pod is unschedulable for a moment, until its volume exists. */
  private static final Duration TROUBLE_MAX = Duration.ofMinutes(1);

  /** The nodes read a new bootstrap record within seconds. */
  private static final Duration FORMATION_MAX = Duration.ofMinutes(1);

  boolean contains(int ordinal) {
    return !Conditions.serves(observation.observed(), ordinal)
        && before
            .filter(status -> status.clusterId() != null) // else it doesn't know the members
            .map(
                status ->
                    Optional.ofNullable(status.nodes()).orElse(List.of()).stream()
                        .noneMatch(node -> node.ordinal() == ordinal && hasServed(node)))
            .orElseGet(this::hasJustBeenFormed);
  }

  private boolean hasJustBeenFormed() {
    return observation.cluster().isPresent()
        && observation
            .record()
            .map(record -> Instant.parse(record.getMetadata().getCreationTimestamp()))
            .filter(formed -> formed.plus(FORMATION_MAX).isAfter(now))
            .isPresent();
  }

  /** Whether this node joins, and nothing suggests yet that it will fail. */
  boolean isOnItsWay(int ordinal) {
    ObservedState seen = observation.observed();
    Pod pod = observation.pods().get(ordinal);
    if (!contains(ordinal) || seen.creationFailures().containsKey(ordinal)) {
      return false;
    }
    Duration limit = seen.trouble(ordinal).isPresent() ? TROUBLE_MAX : START_MAX;
    return pod == null
        || Instant.parse(pod.getMetadata().getCreationTimestamp()).plus(limit).isAfter(now);
  }

  private static boolean hasServed(NodeView node) {
    return (node.state().startsWith("member") || node.state().startsWith("dead"))
        && !node.state().endsWith(MARK);
  }
}
