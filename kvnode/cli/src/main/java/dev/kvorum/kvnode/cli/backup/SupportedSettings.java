package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Changes those settings of a backup's keyspaces that the cluster can't have, and says so. It asks
 * the cluster only if the answer matters.
 */
record SupportedSettings(
    BackupClient admin, RestoreOptions options, RestoreReport report, PrintStream err) {

  List<RestorePlan> of(List<RestorePlan> plans) {
    return withPossibleReplicas(withKnownHistories(plans));
  }

  private List<RestorePlan> withKnownHistories(List<RestorePlan> plans) {
    if (plans.stream().noneMatch(plan -> plan.keyspace().keepsRenewals())
        || admin.read(AdminRoutes.UPGRADE.of()).level() >= FeatureLevel.FULL_HISTORIES) {
      return plans;
    }
    err.println(
        "the history of %s will keep only keys: set --history-keeps again once the upgrade to %s is finished"
            .formatted(
                String.join(", ", names(plans, CutKeyspace::keepsRenewals)),
                FeatureLevel.release(FeatureLevel.FULL_HISTORIES)));
    return changed(plans, CutKeyspace::keepsRenewals, CutKeyspace::withHistoryOfKeys);
  }

  /**
   * Nodes that are down count: they are no reason for a keyspace to get fewer replicas for good.
   */
  private List<RestorePlan> withPossibleReplicas(List<RestorePlan> plans) {
    if (plans.stream().allMatch(plan -> plan.keyspace().replicationFactor() == 1)) {
      return plans;
    }
    ClusterInfo cluster = admin.read(AdminRoutes.CLUSTER.of());
    int nodes = cluster.nodes().size();
    Predicate<CutKeyspace> hasTooMany =
        saved ->
            saved.replicationFactor() > nodes
                && options.takesSavedReplicas(cluster.keyspace(options.name(saved.name())));
    Optional<Integer> factor =
        cluster.keyspace(ClusterState.DEFAULT_KEYSPACE).map(KeyspaceInfo::replicationFactor);
    List<String> names = names(plans, hasTooMany);
    if (names.isEmpty() || factor.isEmpty()) {
      return plans;
    }
    report.fewerReplicas(names, factor.get());
    return changed(plans, hasTooMany, saved -> saved.withReplicationFactor(factor.get()));
  }

  private List<String> names(List<RestorePlan> plans, Predicate<CutKeyspace> isNamed) {
    return plans.stream()
        .map(RestorePlan::keyspace)
        .filter(isNamed)
        .map(saved -> options.name(saved.name()))
        .toList();
  }

  private static List<RestorePlan> changed(
      List<RestorePlan> plans,
      Predicate<CutKeyspace> isChanged,
      UnaryOperator<CutKeyspace> change) {
    return plans.stream()
        .map(
            plan ->
                isChanged.test(plan.keyspace()) ? plan.with(change.apply(plan.keyspace())) : plan)
        .toList();
  }
}
