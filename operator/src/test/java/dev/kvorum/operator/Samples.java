package dev.kvorum.operator;

import dev.kvorum.operator.api.KVCluster;
import io.fabric8.kubernetes.client.utils.Serialization;

/** Resources for tests. */
public final class Samples {

  /** The name that the nodes' certificate of {@link #cluster} needs. */
  public static final String TLS_NAME = "kv-peers.shop.svc";

  private Samples() {}

  /**
   * The cluster {@code kv} of the namespace {@code shop}.
   *
   * @param spec members of a YAML mapping, which may replace {@code storage}
   */
  public static KVCluster cluster(String spec) {
    return Serialization.unmarshal(
        """
        apiVersion: kvorum.dev/v1alpha1
        kind: KVCluster
        metadata: {name: kv, namespace: shop, uid: "1", generation: 1}
        spec: {%s%s}
        """
            .formatted(spec.contains("storage:") ? "" : "storage: {size: 1Gi}, ", spec),
        KVCluster.class);
  }
}
