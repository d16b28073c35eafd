package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.control.JoinClient;
import dev.kvorum.kvnode.kube.PodDiscovery;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.map.ReplicaLimit;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Brings a node with an empty disk into its cluster in Kubernetes. It waits for the cluster's
 * record, forms the cluster if the record has the id on its disk, and otherwise asks to join. The
 * record is written once (safety rule 1): a disk that was wiped has another id than the record, and
 * can't form the cluster again.
 */
final class KubernetesBootstrap {

  private static final System.Logger LOG = System.getLogger(KubernetesBootstrap.class.getName());

  private final long node;
  private final ReplicaLimit replicaLimit;
  private final PodDiscovery podDiscovery;
  private final Function<UUID, JoinClient> joinClients;
  private final Consumer<ClusterState> formed;
  private volatile Optional<BootstrapRecord> record = Optional.empty();
  private volatile Optional<JoinClient> joinClient = Optional.empty();

  /**
   * @param joining makes the client that asks an existing cluster to let this node join
   * @param formed called once, on the replicas' thread, with the first state of a cluster that this
   *     node forms
   */
  KubernetesBootstrap(
      long node,
      ReplicaLimit replicaLimit,
      PodDiscovery podDiscovery,
      Function<UUID, JoinClient> joining,
      Consumer<ClusterState> formed) {
    this.node = node;
    this.replicaLimit = replicaLimit;
    this.podDiscovery = podDiscovery;
    this.joinClients = joining;
    this.formed = formed;
  }

  /** On the replicas' thread, at every tick. */
  void tick(long now) {
    if (record.isEmpty()) {
      record = podDiscovery.record();
      record.ifPresent(this::begin);
    }
    joinClient.ifPresent(asking -> asking.tick(now));
  }

  /** The condition that it waits for, as text. Any thread. */
  String detail() {
    String what =
        joinClient
            .map(JoinClient::detail)
            .or(() -> record.flatMap(replicaLimit::refusal))
            .orElseGet(
                () ->
                    record.isPresent()
                        ? "it forms cluster " + record.get().clusterId()
                        : "its disk is empty; it waits until %s names node %s or a cluster to join"
                            .formatted(podDiscovery.recordLocation(), Long.toUnsignedString(node)));
    return what + podDiscovery.apiError().map(error -> "; the Kubernetes API: " + error).orElse("");
  }

  private void begin(BootstrapRecord found) {
    Optional<String> refusal = replicaLimit.refusal(found);
    if (found.names(node) && refusal.isPresent()) {
      LOG.log(System.Logger.Level.ERROR, "forms no cluster: " + refusal.get());
    } else if (found.names(node)) {
      LOG.log(System.Logger.Level.INFO, "forms cluster {0}", found.clusterId().toString());
      formed.accept(ClusterMap.initialState(found));
    } else {
      LOG.log(
          System.Logger.Level.INFO,
          "cluster {0} was formed without node {1}: asks to join",
          found.clusterId().toString(),
          Long.toUnsignedString(node));
      joinClient = Optional.of(joinClients.apply(found.clusterId()));
    }
  }
}
