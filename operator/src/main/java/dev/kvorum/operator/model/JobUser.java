package dev.kvorum.operator.model;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.api.KVUserSpec;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.List;

/**
 * The user of a {@link JobPod}. Backups and restores of keyspaces need the admin level {@code all}.
 */
public final class JobUser {

  private JobUser() {}

  /**
   * @param name the user's name in the cluster
   */
  public static KVUser of(KVCluster cluster, ObjectMeta metadata, String name) {
    return of(
        metadata,
        new KVUserSpec(
            cluster.getMetadata().getName(), name, List.of(), KVUserSpec.AdminRight.ALL));
  }

  public static KVUser of(ObjectMeta metadata, KVUserSpec spec) {
    KVUser user = new KVUser();
    user.setMetadata(metadata);
    user.setSpec(spec);
    return user;
  }
}
