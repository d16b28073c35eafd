package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.meta.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Lowers the replication factor of a backup's keyspaces if the cluster has too few nodes, and says
 * so. It asks the cluster only if the answer matters.
 */
record SupportedSettings(BackupClient admin, RestoreOptions options, RestoreReport report) {

  /**
   * Nodes that are down count: they are no reason for a keyspace to get fewer replicas for good.
   */
  List<RestorePlan> of(List<RestorePlan> plans) {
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
    List<String> names =
        plans.stream()
            .map(RestorePlan::keyspace)
            .filter(hasTooMany)
            .map(saved -> options.name(saved.name()))
            .toList();
    if (names.isEmpty() || factor.isEmpty()) {
      return plans;
    }
    report.fewerReplicas(names, factor.get());
    return plans.stream()
        .map(
            plan ->
                hasTooMany.test(plan.keyspace())
                    ? plan.with(plan.keyspace().withReplicationFactor(factor.get()))
                    : plan)
        .toList();
  }
}
