package dev.kvorum.operator.model;

import dev.kvorum.operator.api.Access;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterSpec;
import dev.kvorum.operator.api.Tls;
import java.util.Optional;

/**
 * The settings of TLS and access that a spec wants, or that a pod runs with.
 *
 * @param secret the Secret with the certificate; present unless TLS is disabled
 */
public record NodeSecurity(
    Tls.Nodes nodes, Tls.Clients clients, Access.Mode access, Optional<String> secret) {

  /** The settings in the cluster's spec. */
  public static NodeSecurity of(KVCluster cluster) {
    KVClusterSpec spec = cluster.getSpec();
    if (!usesTls(spec)) {
      return plain(access(spec));
    }
    String secret =
        Optional.ofNullable(spec.tls().secretName())
            .orElse(ObjectNames.tlsSecret(cluster.getMetadata().getName()));
    return new NodeSecurity(
        spec.tls().nodes(), spec.tls().clients(), access(spec), Optional.of(secret));
  }

  static NodeSecurity plain(Access.Mode access) {
    return new NodeSecurity(Tls.Nodes.DISABLED, Tls.Clients.OPTIONAL, access, Optional.empty());
  }

  /** A copy of the cluster whose spec has these settings. */
  public KVCluster appliedTo(KVCluster cluster) {
    KVCluster copy = new KVCluster();
    copy.setMetadata(cluster.getMetadata());
    copy.setStatus(cluster.getStatus());
    copy.setSpec(
        cluster
            .getSpec()
            .withSecurity(new Tls(nodes, clients, secret.orElse(null)), new Access(access)));
    return copy;
  }

  public static boolean usesTls(KVClusterSpec spec) {
    return spec.tls() != null && spec.tls().nodes() != Tls.Nodes.DISABLED;
  }

  static boolean refusesPlainClients(KVClusterSpec spec) {
    return usesTls(spec) && spec.tls().clients() == Tls.Clients.REQUIRED;
  }

  static Access.Mode access(KVClusterSpec spec) {
    return spec.access() == null ? Access.Mode.OPEN : spec.access().mode();
  }
}
