package dev.kvorum.operator.model;

import dev.kvorum.operator.api.AdminAccess;
import dev.kvorum.operator.api.KVCluster;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeerBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPortBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The NetworkPolicy. The client ports are open to all. The peer and admin ports may have no
 * authentication: only nodes reach the peer port; nodes, the operator, its Jobs, and pods labelled
 * {@value #ADMIN_LABEL}{@code : "true"}, such as Prometheus, reach the admin port. Kubelet's probes
 * need no rule: a pod's own machine always reaches it.
 *
 * <p>Users can put any label on their own pods, but can't change the name label of a namespace. So
 * if the spec lists namespaces, the operator is recognized by its namespace, too.
 */
public final class NetworkPolicies {

  static final String ADMIN_LABEL = "kvorum.dev/admin";

  /** The API server sets this label on each namespace, and it can't be changed. */
  private static final String NAMESPACE_NAME = "kubernetes.io/metadata.name";

  private static final Map<String, String> OPERATOR =
      Map.of("app.kubernetes.io/name", "kvorum-operator");

  private NetworkPolicies() {}

  /**
   * @param operatorNamespace the namespace of the operator's pod
   */
  public static NetworkPolicy of(KVCluster cluster, String operatorNamespace) {
    String name = cluster.getMetadata().getName();
    return new NetworkPolicyBuilder()
        .withMetadata(ObjectNames.owned(cluster, name))
        .withNewSpec()
        .withNewPodSelector()
        .withMatchLabels(ObjectNames.selector(name))
        .endPodSelector()
        .withPolicyTypes("Ingress")
        .addNewIngress()
        .addNewPort()
        .withNewPort(ObjectNames.CLIENT_PORT)
        .endPort()
        .addAllToPorts(tlsPort(cluster, ObjectNames.CLIENT_TLS_PORT))
        .addAllToPorts(publishedAdminPort(cluster))
        .endIngress()
        .addNewIngress()
        .addNewFrom()
        .withNewPodSelector()
        .withMatchLabels(ObjectNames.selector(name))
        .endPodSelector()
        .endFrom()
        .addNewPort()
        .withNewPort(ObjectNames.PEER_PORT)
        .endPort()
        .addNewPort()
        .withNewPort(ObjectNames.ADMIN_PORT)
        .endPort()
        .addAllToPorts(tlsPort(cluster, ObjectNames.ADMIN_TLS_PORT))
        .endIngress()
        .addNewIngress()
        .withFrom(administrators(cluster, operatorNamespace))
        .addAllToFrom(jobs(cluster))
        .addNewFrom()
        .withNewPodSelector()
        .addToMatchLabels(ObjectNames.SOURCE_LABEL, name)
        .endPodSelector()
        .endFrom()
        .addNewPort()
        .withNewPort(ObjectNames.ADMIN_PORT)
        .endPort()
        .addAllToPorts(tlsPort(cluster, ObjectNames.ADMIN_TLS_PORT))
        .endIngress()
        .endSpec()
        .build();
  }

  /** The clients of {@code admin.service} have addresses that no selector of pods matches. */
  private static List<NetworkPolicyPort> publishedAdminPort(KVCluster cluster) {
    return SupportingObjects.admin(cluster).isPresent()
        ? tlsPort(cluster, ObjectNames.ADMIN_TLS_PORT)
        : List.of();
  }

  private static List<NetworkPolicyPort> tlsPort(KVCluster cluster, int port) {
    return NodeSecurity.usesTls(cluster.getSpec())
        ? List.of(new NetworkPolicyPortBuilder().withNewPort(port).build())
        : List.of();
  }

  private static List<NetworkPolicyPeer> administrators(
      KVCluster cluster, String operatorNamespace) {
    Map<String, String> labelled = Map.of(ADMIN_LABEL, "true");
    Optional<List<String>> named =
        Optional.ofNullable(cluster.getSpec().admin()).map(AdminAccess::namespaces);
    if (named.isEmpty()) {
      LabelSelector any = new LabelSelector();
      return List.of(pods(any, OPERATOR), pods(any, labelled));
    }
    List<NetworkPolicyPeer> peers = new ArrayList<>();
    peers.add(pods(namespaces(List.of(operatorNamespace)), OPERATOR));
    if (!named.get().isEmpty()) {
      peers.add(pods(namespaces(named.get()), labelled));
    }
    return peers;
  }

  /** Without a namespace selector a peer means the cluster's own namespace. */
  private static List<NetworkPolicyPeer> jobs(KVCluster cluster) {
    return Stream.of(JobPod.Purpose.values())
        .filter(purpose -> purpose.isIn(cluster.getSpec()))
        .map(
            purpose ->
                new NetworkPolicyPeerBuilder()
                    .withNewPodSelector()
                    .withMatchLabels(purpose.labels(cluster.getMetadata().getName()))
                    .endPodSelector()
                    .build())
        .toList();
  }

  private static NetworkPolicyPeer pods(LabelSelector namespaces, Map<String, String> labels) {
    return new NetworkPolicyPeerBuilder()
        .withNamespaceSelector(namespaces)
        .withNewPodSelector()
        .withMatchLabels(labels)
        .endPodSelector()
        .build();
  }

  private static LabelSelector namespaces(List<String> names) {
    return new LabelSelectorBuilder()
        .addNewMatchExpression()
        .withKey(NAMESPACE_NAME)
        .withOperator("In")
        .withValues(names)
        .endMatchExpression()
        .build();
  }
}
