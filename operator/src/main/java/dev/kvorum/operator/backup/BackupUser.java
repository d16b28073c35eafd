package dev.kvorum.operator.backup;

import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.api.KVUserSpec;
import dev.kvorum.operator.model.BackupObjects;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.util.Comparator;
import java.util.Optional;

/**
 * Keeps the KVUser of a cluster's backups. One that somebody else has applied is used as it is, and
 * never deleted.
 */
public record BackupUser(KubernetesClient client, Applier applier, KVCluster cluster) {

  /**
   * @return why backups have no user
   */
  public Optional<Step.Refuse> apply() {
    KVUser wanted = BackupObjects.user(cluster);
    Optional<KVUser> found = find();
    if (found.isEmpty()) {
      return applier.apply(cluster, wanted);
    }
    KVUser user = found.get();
    if (isOwned(user)) {
      return applier.applyUnlessRecent(cluster, wanted).or(() -> refusal(user));
    }
    return user.getSpec().admin() == KVUserSpec.AdminRight.ALL
        ? refusal(user)
        : Optional.of(
            new Step.Refuse(
                Reason.NAME_TAKEN,
                "KVUser %s manages the user %s, which backups need: give it admin: all, or delete it"
                    .formatted(user.getMetadata().getName(), BackupObjects.USER)));
  }

  /** The KVUser's finalizer revokes the token. */
  public void remove() {
    Resource<KVUser> resource =
        client
            .resources(KVUser.class)
            .inNamespace(cluster.getMetadata().getNamespace())
            .withName(BackupObjects.userName(cluster));
    KVUser found = resource.get();
    if (found != null && isOwned(found) && !found.isMarkedForDeletion()) {
      resource.delete();
    }
  }

  /** Of several for the user, only the oldest is in force. */
  private Optional<KVUser> find() {
    return client
        .resources(KVUser.class)
        .inNamespace(cluster.getMetadata().getNamespace())
        .list()
        .getItems()
        .stream()
        .filter(user -> user.getSpec().cluster().equals(cluster.getMetadata().getName()))
        .filter(user -> user.user().equals(BackupObjects.USER))
        .min(Comparator.comparing(user -> user.getMetadata().getCreationTimestamp()));
  }

  private boolean isOwned(KVUser user) {
    return user.hasOwnerReferenceFor(cluster.getMetadata().getUid());
  }

  private static Optional<Step.Refuse> refusal(KVUser user) {
    return HasConditions.refusal(user.getStatus())
        .map(
            accepted ->
                new Step.Refuse(
                    Reason.USER_REFUSED,
                    "KVUser %s, which backups need, is not accepted: %s"
                        .formatted(user.getMetadata().getName(), accepted.getMessage())));
  }
}
