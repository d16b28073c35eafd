package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.control.JoinClient;
import dev.kvorum.kvnode.control.JoinQueue;
import dev.kvorum.kvnode.control.bootstrap.BootstrapPeers;
import dev.kvorum.kvnode.control.bootstrap.BootstrapResponder;
import dev.kvorum.kvnode.control.bootstrap.ClusterFormation;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.identity.AdvertisedAddress;
import dev.kvorum.kvnode.identity.NodeDisk;
import dev.kvorum.kvnode.kube.PodDiscovery;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.map.ReplicaLimit;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.tcp.PeerLanes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Brings a node whose disk belongs to no cluster into one: it forms one with others, waits for the
 * record of its cluster in Kubernetes, or asks members to let it join.
 */
final class ClusterBootstrap {

  private final NodeConfig config;
  private final NodeDisk disk;
  private final PeerLanes lanes;
  private final ReplicaLimit replicaLimit = ReplicaLimit.of(HeapBudget.ofThisJvm());
  private final Optional<PodDiscovery> discovery;
  private final Optional<ClusterFormation> formation;
  private final Optional<KubernetesBootstrap> kubernetes;
  private final Optional<JoinClient> joinClient;

  /**
   * @param joined called once, with the state of the cluster that this node has joined or formed
   */
  ClusterBootstrap(
      NodeConfig config,
      NodeDisk disk,
      ClusterMap map,
      PeerLanes lanes,
      JoinQueue joinQueue,
      Optional<PodDiscovery> discovery,
      Consumer<ClusterState> joined)
      throws IOException {
    this.config = config;
    this.disk = disk;
    this.lanes = lanes;
    this.discovery = discovery;
    long node = disk.identity().node();
    BootstrapResponder responder = responder(node, map);
    joinQueue.setBootstrapStatus(responder::answer);
    formation =
        Optional.of(formation(node, responder, joined))
            .filter(begun -> disk.isEmpty() && begun.hasWork());
    joinClient =
        disk.canJoin() && formation.isEmpty()
            ? Optional.of(joinClient(Optional.empty(), disk.joinAddresses(), joined))
            : Optional.empty();
    kubernetes =
        discovery
            .filter(_ -> disk.isEmpty())
            .map(
                found ->
                    new KubernetesBootstrap(
                        node,
                        replicaLimit,
                        found,
                        cluster -> joinClient(Optional.of(cluster), List.of(), joined),
                        joined));
  }

  void start(NodeThreads threads) {
    formation.ifPresent(begun -> threads.start("bootstrap", begun));
  }

  void stop() {
    formation.ifPresent(ClusterFormation::stop);
  }

  /** On the replicas' thread. */
  void tick(long now) {
    joinClient.ifPresent(client -> client.tick(now));
    kubernetes.ifPresent(waiting -> waiting.tick(now));
    formation.ifPresent(begun -> begun.tick(now));
  }

  /**
   * The condition that the node waits for, as text; empty if it does nothing to get into a cluster.
   */
  Optional<String> detail() {
    return kubernetes
        .map(KubernetesBootstrap::detail)
        .or(() -> formation.map(ClusterFormation::detail))
        .or(() -> joinClient.map(JoinClient::detail));
  }

  /** The address at which other nodes reach this one. */
  String address() {
    return new AdvertisedAddress(config, disk.identity().node(), lanes.port())
        .resolve(formation.flatMap(ClusterFormation::ownAddress), disk.cluster())
        .toString();
  }

  /** Addresses of possible members, from Kubernetes or else from the settings. */
  Supplier<List<PeerAddress>> addresses(List<PeerAddress> configured) {
    return () -> discovery.map(PodDiscovery::peers).orElse(configured);
  }

  private JoinClient joinClient(
      Optional<UUID> cluster, List<PeerAddress> configured, Consumer<ClusterState> joined) {
    PeerIdentity identity = disk.identity();
    var node =
        new NodeCommand.NodeJoined(
            identity.node(),
            config.ordinal().orElse(NodeCommand.NodeJoined.NEXT_ORDINAL),
            identity.boot(),
            address(),
            config.zone());
    return new JoinClient(node, cluster, addresses(configured), lanes, joined);
  }

  /**
   * A directory with data of a removed node forms no cluster: the other addresses may still belong
   * to that node's.
   */
  private BootstrapResponder responder(long node, ClusterMap map) throws IOException {
    String why =
        disk.isEmpty()
                && disk.files().list("").stream()
                    .anyMatch(name -> name.startsWith(NodeDisk.REMOVED_PREFIX))
            ? "its directory has data of a removed node, so it may join a cluster but not form one; to allow that, delete %s*"
                .formatted(NodeDisk.REMOVED_PREFIX)
            : disk.isEmpty() ? planRefusal().orElse("") : disk.exclusionReason();
    Supplier<Optional<ClusterState>> cluster = () -> map.state().or(disk::cluster);
    return new BootstrapResponder(node, config.form(), cluster, disk.files(), why);
  }

  /** The node forms no cluster that it can't hold, but it still joins one that exists. */
  private Optional<String> planRefusal() {
    return config
        .form()
        .flatMap(
            plan ->
                replicaLimit.refusal(plan.shards(), plan.replicationFactor(), plan.nodes().size()));
  }

  private ClusterFormation formation(
      long node, BootstrapResponder responder, Consumer<ClusterState> joined) {
    var nodeHooks =
        new ClusterFormation.NodeHooks(
            (cluster, taken) -> joinClient(Optional.of(cluster), config.peerHints(), taken),
            joined,
            config.host());
    var peers = new BootstrapPeers(lanes, lanes, JoinQueue.bootstrapStatusRequest());
    return new ClusterFormation(node, config.form(), responder, peers::probe, nodeHooks);
  }
}
