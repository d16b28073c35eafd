package dev.kvorum.kvnode.overview;

import java.util.Optional;

/** Where a node runs, which decides the commands that warnings suggest. */
public sealed interface Deployment {

  /** Empty on Kubernetes, where only a port-forward leads to a pod's admin port. */
  default Optional<AdminPort> reachableAdmin() {
    return switch (this) {
      case Kubernetes _ -> Optional.empty();
      case Local local -> Optional.of(local.admin());
      case Servers servers -> Optional.of(servers.admin());
    };
  }

  /**
   * @param cluster the name of the {@code KVCluster}
   */
  record Kubernetes(String namespace, String cluster) implements Deployment {}

  /**
   * A cluster of {@code kv local}.
   *
   * @param folder its {@code --data}
   * @param firstPeerPort that of node 1; each further node has the next one
   */
  record Local(String folder, int firstPeerPort, AdminPort admin) implements Deployment {}

  record Servers(AdminPort admin) implements Deployment {}

  /**
   * That of this node.
   *
   * @param scheme {@code http} or {@code https}
   */
  record AdminPort(String scheme, int port) {}
}
