package dev.kvorum.operator.restore;

import dev.kvorum.client.admin.AdminRoute;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.admin.RestoreInfo;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVRestoreSpec.KeyspaceId;
import dev.kvorum.operator.api.KVRestoreSpec.Replacement;
import dev.kvorum.operator.observe.ClusterNodes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The cluster that gets the data, as its nodes show it. Methods throw {@link IOException} if no
 * node gives the answer.
 */
record TargetCluster(KVCluster resource, ClusterNodes nodes) {

  Optional<RestoreInfo> recordOf(KVRestore restore) throws IOException {
    if (PrefixRestore.of(restore).isPresent()) {
      return Optional.empty(); // one of its name would be of another restore
    }
    return get(AdminRoutes.RESTORES)
        .find(RestoreJob.recordName(restore), RestoreJob.recordedBackup(restore));
  }

  ClusterInfo info() throws IOException {
    return get(AdminRoutes.CLUSTER);
  }

  List<KeyspaceInfo> keyspaces() throws IOException {
    return get(AdminRoutes.KEYSPACES).keyspaces();
  }

  /** The ids of the cluster, and of those of these keyspaces that it has. */
  Replacement idsOf(Set<String> names) throws IOException {
    return new Replacement(
        get(AdminRoutes.STATUS).clusterId().orElse(""),
        keyspaces().stream()
            .filter(each -> names.contains(each.name()))
            .map(each -> new KeyspaceId(each.name(), each.id()))
            .toList());
  }

  private <A> A get(AdminRoute<Void, A> route) throws IOException {
    return nodes.read(resource, route);
  }
}
