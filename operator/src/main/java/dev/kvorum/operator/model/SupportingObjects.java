package dev.kvorum.operator.model;

import dev.kvorum.operator.api.Access;
import dev.kvorum.operator.api.AdminAccess;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.ServiceAccess;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The objects besides a cluster's StatefulSet and {@link NetworkPolicies}, in order of creation.
 */
public final class SupportingObjects {

  private SupportingObjects() {}

  /** Without these, pods can't be created or can't find each other. */
  public static List<HasMetadata> needed(KVCluster cluster) {
    return List.of(account(cluster), binding(cluster), peers(cluster));
  }

  private static ServiceAccount account(KVCluster cluster) {
    return new ServiceAccountBuilder()
        .withMetadata(ObjectNames.owned(cluster, cluster.getMetadata().getName()))
        .build();
  }

  /** Nodes list pods and read the bootstrap record; Kubernetes' role {@code view} allows both. */
  private static RoleBinding binding(KVCluster cluster) {
    String name = cluster.getMetadata().getName();
    return new RoleBindingBuilder()
        .withMetadata(ObjectNames.owned(cluster, ObjectNames.view(name)))
        .withNewRoleRef("rbac.authorization.k8s.io", "ClusterRole", "view")
        .addNewSubject()
        .withKind("ServiceAccount")
        .withName(name)
        .withNamespace(cluster.getMetadata().getNamespace())
        .endSubject()
        .build();
  }

  /**
   * The headless Service by which nodes find each other. It includes pods that aren't ready, since
   * no node becomes ready before it has found the others.
   */
  private static Service peers(KVCluster cluster) {
    String name = cluster.getMetadata().getName();
    return new ServiceBuilder()
        .withMetadata(ObjectNames.owned(cluster, ObjectNames.peers(name)))
        .withNewSpec()
        .withClusterIP("None")
        .withPublishNotReadyAddresses(true)
        .withSelector(ObjectNames.selector(name))
        .addNewPort()
        .withName("peer")
        .withPort(ObjectNames.PEER_PORT)
        .withNewTargetPort("peer")
        .endPort()
        .addNewPort()
        .withName("client")
        .withPort(ObjectNames.CLIENT_PORT)
        .withNewTargetPort("client")
        .endPort()
        .addNewPort()
        .withName("admin")
        .withPort(ObjectNames.ADMIN_PORT)
        .withNewTargetPort("admin")
        .endPort()
        .addAllToPorts(tlsPort(cluster, ObjectNames.HTTPS, ObjectNames.CLIENT_TLS_PORT))
        .addAllToPorts(tlsPort(cluster, ObjectNames.ADMIN_HTTPS, ObjectNames.ADMIN_TLS_PORT))
        .endSpec()
        .build();
  }

  /** The clients' Service; pods can run without it. */
  public static Service clients(KVCluster cluster) {
    ServiceAccess access =
        Objects.requireNonNullElse(cluster.getSpec().service(), ServiceAccess.DEFAULT);
    List<ServicePort> ports = new ArrayList<>();
    ports.add(
        new ServicePortBuilder()
            .withName("client")
            .withPort(ObjectNames.CLIENT_PORT)
            .withNewTargetPort("client")
            .build());
    ports.addAll(tlsPort(cluster, ObjectNames.HTTPS, ObjectNames.CLIENT_TLS_PORT));
    return service(cluster, cluster.getMetadata().getName(), access, ports);
  }

  /** The Service of the TLS admin port. It exists only while all nodes enforce access. */
  public static Optional<Service> admin(KVCluster cluster) {
    String name = ObjectNames.adminService(cluster.getMetadata().getName());
    List<ServicePort> ports = tlsPort(cluster, ObjectNames.ADMIN_HTTPS, ObjectNames.ADMIN_TLS_PORT);
    return Optional.ofNullable(cluster.getSpec().admin())
        .map(AdminAccess::service)
        .filter(_ -> NodeSecurity.access(cluster.getSpec()) == Access.Mode.ENFORCED)
        .map(access -> service(cluster, name, access, ports));
  }

  private static Service service(
      KVCluster cluster, String name, ServiceAccess access, List<ServicePort> ports) {
    return new ServiceBuilder()
        .withMetadata(ObjectNames.owned(cluster, name, access.labels(), access.annotations()))
        .withNewSpec()
        .withType(access.type() == null ? null : access.type().text())
        .withLoadBalancerSourceRanges(access.loadBalancerSourceRanges())
        .withSelector(ObjectNames.selector(cluster.getMetadata().getName()))
        .withPorts(ports)
        .endSpec()
        .build();
  }

  /** The target is a name, so that the port leads only to pods that have TLS already. */
  private static List<ServicePort> tlsPort(KVCluster cluster, String name, int port) {
    return NodeSecurity.usesTls(cluster.getSpec())
        ? List.of(
            new ServicePortBuilder()
                .withName(name)
                .withPort(port)
                .withNewTargetPort(name)
                .withAppProtocol("https")
                .build())
        : List.of();
  }
}
