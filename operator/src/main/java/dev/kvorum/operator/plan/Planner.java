package dev.kvorum.operator.plan;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds the next step. The concerns are in order of priority: the first one with a step to take
 * wins; if there is none, the first one with a reason to wait.
 */
public final class Planner {

  private Planner() {}

  public static Step next(DesiredState desiredState, ObservedState seen) {
    if (desiredState.pause()) {
      return new Step.Wait(Reason.PAUSED, "spec.pause is true");
    }
    return OlderCluster.next(desiredState, seen)
        .or(() -> InitialStart.of(desiredState, seen))
        .or(() -> VolumeGrowth.grow(desiredState, seen))
        .or(() -> VolumeGrowth.cancelGrowth(desiredState, seen))
        .or(() -> PodRepair.repair(desiredState, seen))
        .orElseGet(() -> withCluster(desiredState, seen));
  }

  /** The part of the spec that can't be carried out, although the rest can. */
  public static Optional<Step.Refuse> unmet(DesiredState desiredState, ObservedState seen) {
    return VolumeGrowth.unmet(desiredState, seen);
  }

  /** The claims that have lost their node's data. A cluster that isn't formed has none. */
  public static List<String> emptyClaims(DesiredState desiredState, ObservedState seen) {
    return seen.journal().isEmpty() ? List.of() : PodRepair.emptyClaims(desiredState, seen);
  }

  private static Step withCluster(DesiredState desiredState, ObservedState seen) {
    if (seen.cluster().isEmpty()) {
      return PodRepair.unreachable(desiredState, seen);
    }
    ObservedState.Cluster cluster = seen.cluster().get();
    if (!cluster.coordinatorHeard()) {
      return PodRepair.withoutQuorum(desiredState, seen);
    }
    if (hasImmutableChange(desiredState, cluster)) {
      return new Step.Refuse(
          Reason.SPEC_DIFFERS,
          "the cluster has engine %s, the spec has %s, and it can't be changed: kubectl delete kv %s, which leaves the volumes, then apply it with engine: %s"
              .formatted(
                  cluster.engine(), desiredState.engine(), desiredState.name(), cluster.engine()));
    }
    ClusterHealth clusterHealth =
        new ClusterHealth(desiredState, seen, cluster, seen.statefulSetReplicas().orElseThrow());
    return first(
            List.of(
                () -> Scaling.cancelDrain(clusterHealth),
                () -> Scaling.scaleOut(clusterHealth),
                () -> Scaling.removeMember(clusterHealth),
                () -> Resharding.next(clusterHealth),
                () -> Replication.next(clusterHealth),
                () -> RollingRestart.next(clusterHealth),
                () -> Scaling.scaleIn(clusterHealth),
                () -> VolumeGrowth.deleteUnused(clusterHealth),
                () -> HealthGate.disturbed(clusterHealth),
                () -> HealthGate.missing(clusterHealth),
                () -> VolumeGrowth.growing(clusterHealth)))
        .or(() -> unmet(desiredState, seen))
        .orElseGet(
            () ->
                new Step.Idle(
                    "the cluster matches its spec"
                        + retiredDefault(cluster)
                        + VolumeGrowth.unexplainedShortfalls(clusterHealth)));
  }

  /** The nodes refuse each change of a retired keyspace. */
  private static String retiredDefault(ObservedState.Cluster cluster) {
    return cluster.isDefaultRetired()
        ? "; the keyspace default is retired, so shards and replicationFactor apply only when a standby has replaced it"
        : "";
  }

  /** Whether the spec differs from the cluster in a field that can't be changed. */
  static boolean hasImmutableChange(DesiredState desiredState, ObservedState.Cluster cluster) {
    return !cluster.engine().equals(desiredState.engine());
  }

  private static Optional<Step> first(List<Supplier<Optional<? extends Step>>> concerns) {
    Optional<Step> waits = Optional.empty();
    for (Supplier<Optional<? extends Step>> concern : concerns) {
      Optional<? extends Step> step = concern.get();
      if (step.isPresent() && !(step.get() instanceof Step.Wait)) {
        return step.map(found -> found);
      }
      if (waits.isEmpty()) {
        waits = step.map(wait -> wait);
      }
    }
    return waits;
  }
}
