package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.meta.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Lowers the replication factor of the keyspaces of a backup or a copy if the cluster has too few
 * nodes, and says so. It asks the cluster only if the answer matters.
 */
record SupportedSettings(BackupClient admin, RestoreOptions options, RestoreReport report) {

  List<RestorePlan> of(List<RestorePlan> plans) {
    UnaryOperator<CutKeyspace> supported =
        forAll(plans.stream().map(RestorePlan::keyspace).toList());
    return plans.stream().map(plan -> plan.with(supported.apply(plan.keyspace()))).toList();
  }

  CutKeyspace of(CutKeyspace original) {
    return forAll(List.of(original)).apply(original);
  }

  /**
   * Nodes that are down count: they are no reason for a keyspace to get fewer replicas for good.
   */
  private UnaryOperator<CutKeyspace> forAll(List<CutKeyspace> keyspaces) {
    if (keyspaces.stream().allMatch(keyspace -> keyspace.replicationFactor() == 1)) {
      return UnaryOperator.identity();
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
        keyspaces.stream().filter(hasTooMany).map(saved -> options.name(saved.name())).toList();
    if (names.isEmpty() || factor.isEmpty()) {
      return UnaryOperator.identity();
    }
    report.fewerReplicas(names, factor.get());
    return saved -> hasTooMany.test(saved) ? saved.withReplicationFactor(factor.get()) : saved;
  }
}
