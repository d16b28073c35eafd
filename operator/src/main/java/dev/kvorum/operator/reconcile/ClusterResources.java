package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.KVCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Lookups for the resources that belong to a cluster: keyspaces and users. */
public final class ClusterResources {

  private static final Comparator<HasMetadata> BY_AGE =
      Comparator.comparing((HasMetadata each) -> each.getMetadata().getCreationTimestamp())
          .thenComparing(each -> each.getMetadata().getUid());

  private ClusterResources() {}

  /** The cluster of this name in the resource's namespace. */
  public static Optional<KVCluster> cluster(
      KubernetesClient client, HasMetadata resource, String name) {
    return Optional.ofNullable(
        client
            .resources(KVCluster.class)
            .inNamespace(resource.getMetadata().getNamespace())
            .withName(name)
            .get());
  }

  /** The oldest of the rivals, if it is older than the resource and so counts in its place. */
  public static <R extends HasMetadata> Optional<R> olderRival(R resource, Stream<R> rivals) {
    return rivals.filter(each -> BY_AGE.compare(each, resource) < 0).min(BY_AGE);
  }
}
