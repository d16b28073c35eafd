package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.KVCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Lookups for the resources that belong to a cluster: keyspaces and users. */
public final class ClusterResources {

  private static final Comparator<HasMetadata> BY_AGE =
      Comparator.comparing((HasMetadata each) -> each.getMetadata().getCreationTimestamp())
          .thenComparing(each -> each.getMetadata().getUid());

  private ClusterResources() {}

  /**
   * The resource as the API server has it; empty once it is deleted, also if another has its name.
   */
  public static <R extends HasMetadata> Optional<R> current(KubernetesClient client, R cached) {
    return Optional.ofNullable(client.resource(cached).get())
        .filter(found -> found.getMetadata().getUid().equals(cached.getMetadata().getUid()));
  }

  /** The cluster of this name in the resource's namespace. */
  public static Optional<KVCluster> cluster(
      KubernetesClient client, HasMetadata resource, String name) {
    if (!name.matches(KVCluster.NAME)) {
      return Optional.empty(); // the name would become part of a request's path
    }
    return Optional.ofNullable(
        client
            .resources(KVCluster.class)
            .inNamespace(resource.getMetadata().getNamespace())
            .withName(name)
            .get());
  }

  /**
   * The rival that counts in the resource's place: one that was accepted, or else the oldest. Age
   * alone would let a later resource of the same second displace an accepted one.
   */
  public static <R extends HasMetadata> Optional<R> olderRival(
      R resource, Stream<R> rivals, Predicate<R> wasAccepted) {
    Comparator<R> order =
        Comparator.comparing((R each) -> !wasAccepted.test(each)).thenComparing(BY_AGE);
    return rivals
        .filter(each -> !each.getMetadata().getUid().equals(resource.getMetadata().getUid()))
        .filter(each -> order.compare(each, resource) < 0)
        .min(order);
  }
}
