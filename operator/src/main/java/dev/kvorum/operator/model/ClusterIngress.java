package dev.kvorum.operator.model;

import dev.kvorum.operator.api.IngressAccess;
import dev.kvorum.operator.api.KVCluster;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBuilder;
import java.util.Map;
import java.util.Optional;

/** The Ingress, for any controller. */
public final class ClusterIngress {

  /**
   * Otherwise NGINX sends a PUT or DELETE that got no response to the next pod, which may apply it
   * a second time. Other controllers ignore the annotation.
   */
  private static final String NGINX_RETRIES = "nginx.ingress.kubernetes.io/proxy-next-upstream";

  private ClusterIngress() {}

  /** Empty unless the spec enables it. */
  public static Optional<Ingress> of(KVCluster cluster) {
    IngressAccess access = cluster.getSpec().ingress();
    if (access == null || !access.enabled()) {
      return Optional.empty();
    }
    String name = cluster.getMetadata().getName();
    ObjectMeta metadata = ObjectNames.owned(cluster, name, Map.of(), access.annotations());
    metadata.getAnnotations().putIfAbsent(NGINX_RETRIES, "off");
    IngressBuilder ingress =
        new IngressBuilder()
            .withMetadata(metadata)
            .withNewSpec()
            .withIngressClassName(access.className())
            .addNewRule()
            .withHost(access.host())
            .withNewHttp()
            .addNewPath()
            .withPath(access.path())
            .withPathType("Prefix")
            .withNewBackend()
            .withNewService()
            .withName(name)
            .withNewPort()
            .withName(
                NodeSecurity.refusesPlainClients(cluster.getSpec()) ? ObjectNames.HTTPS : "client")
            .endPort()
            .endService()
            .endBackend()
            .endPath()
            .endHttp()
            .endRule()
            .endSpec();
    if (access.tlsSecretName() != null) {
      ingress
          .editSpec()
          .addNewTl()
          .withSecretName(access.tlsSecretName())
          .withHosts(access.host() == null ? new String[0] : new String[] {access.host()})
          .endTl()
          .endSpec();
    }
    return Optional.of(ingress.build());
  }
}
