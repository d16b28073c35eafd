package dev.kvorum.operator.plan;

import dev.kvorum.operator.plan.ObservedState.Cluster;
import java.util.Optional;

/**
 * Changes the replication factor. A higher one waits for its nodes. A lower one doesn't wait for
 * nodes that are down, since it is the way out when they are lost for good.
 */
final class Replication {
  private Replication() {}

  static Optional<Step> next(ClusterHealth clusterHealth) {
    int wanted = clusterHealth.desiredState().replicationFactor();
    int current = clusterHealth.cluster().replicationFactor();
    if (wanted == current || clusterHealth.cluster().isDefaultRetired()) {
      return pending(clusterHealth.cluster()).map(wait -> wait);
    }
    if (RollingRestart.isPossible(clusterHealth)
        && RollingRestart.next(clusterHealth).isPresent()) {
      // The roll may bring the version or the memory for more replicas, and needs more than one.
      return Optional.empty();
    }
    Optional<Step.Wait> wait =
        wanted < current
            ? HealthGate.permit(clusterHealth)
            : tooFewNodes(clusterHealth)
                .or(() -> Scaling.waitForDrain(clusterHealth))
                .or(() -> HealthGate.disturbedNode(clusterHealth));
    Step replicate =
        new Step.Replicate(
            wanted,
            "the replication factor is %d, and the spec wants %d".formatted(current, wanted));
    return Optional.of(wait.<Step>map(each -> each).orElse(replicate));
  }

  /** Waits for a lower factor that the spec wants, and for any change that runs. */
  static Optional<Step.Wait> unfinished(ClusterHealth clusterHealth) {
    return clusterHealth.desiredState().replicationFactor()
            < clusterHealth.cluster().replicationFactor()
        ? Optional.of(new Step.Wait(Reason.REPLICATING, "the replication factor is lowered first"))
        : pending(clusterHealth.cluster());
  }

  static Optional<Step.Wait> pending(Cluster cluster) {
    if (cluster.replicationPending() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        new Step.Wait(
            Reason.REPLICATING,
            "shards that have yet to follow replicationFactor %d: %d%s"
                .formatted(
                    cluster.replicationFactor(),
                    cluster.replicationPending(),
                    cluster.waiting().isEmpty()
                        ? ""
                        : "; " + String.join("; ", cluster.waiting()))));
  }

  private static Optional<Step.Wait> tooFewNodes(ClusterHealth clusterHealth) {
    int wanted = clusterHealth.desiredState().replicationFactor();
    long usable =
        clusterHealth.cluster().members().stream()
            .filter(member -> member.reachable() && !member.dead() && !member.draining())
            .count();
    return usable >= wanted
        ? Optional.empty()
        : Optional.of(
            new Step.Wait(
                Reason.TOO_FEW_NODES,
                "replicationFactor %d needs as many nodes, and %d can take replicas%s"
                    .formatted(
                        wanted,
                        usable,
                        PodRepair.troubles(clusterHealth.desiredState(), clusterHealth.seen()))));
  }
}
