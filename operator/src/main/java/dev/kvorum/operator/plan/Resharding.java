package dev.kvorum.operator.plan;

import java.util.Optional;

/** Changes the number of shards. A new target is sent at once, also during a reshard. */
final class Resharding {

  private Resharding() {}

  static Optional<Step> next(ClusterHealth clusterHealth) {
    int wanted = clusterHealth.desiredState().shards();
    if (clusterHealth.cluster().shardsWanted() == wanted
        || clusterHealth.cluster().isDefaultRetired()) {
      return Optional.empty();
    }
    Step reshard =
        new Step.Reshard(
            wanted,
            "the cluster's target is %d shards".formatted(clusterHealth.cluster().shardsWanted()));
    if (clusterHealth.cluster().resharding()) {
      return Optional.of(reshard);
    }
    if (wanted > clusterHealth.cluster().shardsWanted() && canRoll(clusterHealth)) {
      return Optional.empty(); // the roll may bring the memory that more shards need
    }
    Optional<Step.Wait> wait =
        Scaling.waitForDrain(clusterHealth).or(() -> HealthGate.disturbed(clusterHealth));
    return Optional.of(wait.<Step>map(each -> each).orElse(reshard));
  }

  private static boolean canRoll(ClusterHealth clusterHealth) {
    return RollingRestart.isPossible(clusterHealth)
        && RollingRestart.next(clusterHealth).filter(Step.Restart.class::isInstance).isPresent();
  }
}
