package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.backup.Applier;
import dev.kvorum.operator.model.FieldOrigins;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Applies objects by server-side apply, as the manager of all fields that it sets. An object that
 * was applied recently is skipped for a while; changes by others are reverted after that.
 */
final class ServerSideApply implements Applier {

  static final String FIELD_MANAGER = ObjectNames.OPERATOR;

  private static final Duration AGAIN_AFTER = Duration.ofSeconds(60);

  private final KubernetesClient client;
  private final Map<String, Last> applied = new ConcurrentHashMap<>();

  private record Last(String clusterUid, int hash, long nanos) {}

  ServerSideApply(KubernetesClient client) {
    this.client = client;
  }

  /**
   * Applies the object at once, unless one of this name exists and belongs to something else.
   *
   * @return why it was refused; somebody has to change something first
   */
  @Override
  public Optional<Step.Refuse> apply(KVCluster cluster, HasMetadata object) {
    HasMetadata there = client.resource(object).get();
    if (there != null && !Ownership.belongsTo(cluster, there)) {
      return Optional.of(Ownership.nameTaken(there));
    }
    try {
      client.resource(object).fieldManager(FIELD_MANAGER).forceConflicts().serverSideApply();
      return Optional.empty();
    } catch (KubernetesClientException e) {
      if (!ApiErrors.isRefusal(e)) {
        throw e;
      }
      return Optional.of(
          new Step.Refuse(
              Reason.APPLY_REFUSED,
              "%s %s is refused by the API server%s: %s"
                  .formatted(
                      object.getKind(),
                      object.getMetadata().getName(),
                      origins(object, e),
                      ApiErrors.message(e))));
    }
  }

  /** Names the fields of the KVCluster that the refused values come from, if there are any. */
  private static String origins(HasMetadata object, KubernetesClientException refusal) {
    List<String> fields =
        ApiErrors.refusedFields(refusal)
            .flatMap(path -> FieldOrigins.of(object, path).stream())
            .distinct()
            .toList();
    return fields.isEmpty() ? "" : " because of " + String.join(" and ", fields);
  }

  /** Applies the object unless the same was applied recently. */
  @Override
  public Optional<Step.Refuse> applyUnlessRecent(KVCluster cluster, HasMetadata object) {
    return applyUnlessRecent(cluster, object, () -> apply(cluster, object));
  }

  /** Does the same, and fails if the object has changed since it was observed. */
  Optional<Step.Refuse> applyUnlessRecent(KVCluster cluster, HasMetadata object, HasMetadata seen) {
    return applyUnlessRecent(
        cluster,
        object,
        () -> {
          setPreconditions(seen, object);
          return apply(cluster, object);
        });
  }

  /**
   * Makes the apply fail if the object isn't the one that was observed: the resource version, if it
   * has changed; the uid, if it was deleted. Otherwise a cluster that is deleted during a
   * reconciliation would get its nodes back.
   */
  static void setPreconditions(HasMetadata seen, HasMetadata object) {
    object.getMetadata().setResourceVersion(seen.getMetadata().getResourceVersion());
    object.getMetadata().setUid(seen.getMetadata().getUid());
  }

  private Optional<Step.Refuse> applyUnlessRecent(
      KVCluster cluster, HasMetadata object, Supplier<Optional<Step.Refuse>> apply) {
    int hash = Serialization.asJson(object).hashCode();
    Last last = applied.get(key(object));
    if (last != null
        && last.hash() == hash
        && System.nanoTime() - last.nanos() <= AGAIN_AFTER.toNanos()) {
      return Optional.empty();
    }
    Optional<Step.Refuse> refused = apply.get();
    if (refused.isEmpty()) {
      applied.put(key(object), new Last(cluster.getMetadata().getUid(), hash, System.nanoTime()));
    }
    return refused;
  }

  /** Applies the desired object; without one, deletes the existing one if the cluster owns it. */
  <T extends HasMetadata> Optional<Step.Refuse> applyOrDelete(
      KVCluster cluster, Optional<T> wanted, Resource<T> found) {
    if (wanted.isPresent()) {
      return applyUnlessRecent(cluster, wanted.get());
    }
    remove(cluster, found);
    return Optional.empty();
  }

  void forgetAllExcept(Set<String> clusterUids) {
    applied.values().removeIf(last -> !clusterUids.contains(last.clusterUid()));
  }

  private <T extends HasMetadata> void remove(KVCluster cluster, Resource<T> found) {
    T there = found.get();
    if (there != null && there.hasOwnerReferenceFor(cluster.getMetadata().getUid())) {
      found.delete();
      applied.remove(key(there)); // so that it is applied at once if it is enabled again
    }
  }

  private static String key(HasMetadata object) {
    return "%s/%s/%s/%s"
        .formatted(
            object.getApiVersion(),
            object.getKind(),
            object.getMetadata().getNamespace(),
            object.getMetadata().getName());
  }
}
