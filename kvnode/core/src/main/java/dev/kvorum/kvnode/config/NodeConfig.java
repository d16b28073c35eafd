package dev.kvorum.kvnode.config;

import dev.kvorum.kvnode.access.AllowedSites;
import dev.kvorum.kvnode.control.bootstrap.BootstrapPlan;
import dev.kvorum.kvnode.kube.KubeCluster;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.peer.PeerAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A node's settings, from {@code kvorum.yaml}, then {@code KVORUM_*} of the environment, then
 * flags; the later source wins.
 *
 * @param name of the node, for people
 * @param data the data directory
 * @param clusterFile the bootstrap record; empty if there is none
 * @param join addresses of members: a node with an empty disk joins through any of them; later they
 *     are further hints where peers are
 * @param form the cluster that a node with an empty disk forms with the nodes at these addresses,
 *     or joins if it exists; later the addresses are hints as in {@code join}
 * @param kubernetes the cluster's name in Kubernetes, whose API says where peers are and whether an
 *     empty disk forms the cluster or joins it; empty elsewhere
 * @param ordinal the number that the node gets when it joins; empty: that of the node that it
 *     replaces, or the next
 * @param zone the failure domain; empty if unknown
 * @param host address to listen on
 * @param clientPort HTTP for clients
 * @param adminPort HTTP for operators
 * @param peerPort framed TCP for other nodes
 * @param advertise the host at which other nodes reach this one; empty: the one that they see
 * @param sync when the log is synced to disk
 * @param requestTimeout for requests without a timeout of their own
 * @param drainTimeout how long a stop waits for requests in flight
 * @param idleTimeout an idle client connection is closed after this time
 * @param sites whose pages may call this node through a browser, and by which host names
 * @param security TLS and rights
 * @param deadAfter a node that is silent for so long is dead, and its replicas are replaced on
 *     other nodes; the leader of meta decides by its own value, so that all nodes should have the
 *     same
 * @param finishUpgradeAfter how long all nodes run a new version before the cluster uses its
 *     formats, after which no older version can come back; as with {@code deadAfter}, the value of
 *     meta's leader counts
 * @param upgradeWithout the ordinals of missing nodes, without which the data of an earlier release
 *     may be upgraded
 * @param sweepInterval between two sweeps of a leaderless replica that has no reason to think that
 *     it lacks writes
 * @param compareInterval between two comparisons of a shard's replicas; empty if they are only made
 *     on request
 * @param outageLimit the longest outage that counts against TTLs without an administrator's
 *     consent; the value of a shard's leader counts
 * @param autoRepair whether the node rebuilds damaged data from the other nodes without a request
 * @param backgroundBytesPerSecond for snapshots, splits and merges; empty: they yield to clients
 * @param warmUp how long a restarted node may warm up before it reports ready; zero for not at all
 * @param blockCacheBytes RocksDB's block cache
 * @param writeBufferBytes memory of RocksDB, LMDB or LevelDB for unflushed writes, over all
 *     replicas; for the latter two it is on the heap, and within its budget
 * @param sources where the values came from, for messages
 */
public record NodeConfig(
    String name,
    Path data,
    Optional<Path> clusterFile,
    List<PeerAddress> join,
    Optional<BootstrapPlan> form,
    Optional<KubeCluster> kubernetes,
    OptionalInt ordinal,
    String zone,
    String host,
    int clientPort,
    int adminPort,
    int peerPort,
    String advertise,
    SyncPolicy sync,
    Duration requestTimeout,
    Duration drainTimeout,
    Duration idleTimeout,
    AllowedSites sites,
    SecurityConfig security,
    Duration deadAfter,
    Duration finishUpgradeAfter,
    Set<Integer> upgradeWithout,
    Duration sweepInterval,
    Optional<Duration> compareInterval,
    Duration outageLimit,
    boolean autoRepair,
    OptionalLong backgroundBytesPerSecond,
    TracingConfig tracing,
    Duration warmUp,
    int replicaThreads,
    long blockCacheBytes,
    long writeBufferBytes,
    SettingSources sources) {

  public String advertisedHost() {
    return advertise.isEmpty() ? host : advertise;
  }

  /** Whether a node with an empty disk may ask to join a cluster. */
  public boolean mayJoin() {
    return !peerHints().isEmpty() || kubernetes.isPresent();
  }

  /** The configured addresses of peers, from {@code form} or {@code join}. */
  public List<PeerAddress> peerHints() {
    return form.map(BootstrapPlan::nodes).orElse(join);
  }

  public String syncText() {
    return switch (sync) {
      case SyncPolicy.Always _ -> "always";
      case SyncPolicy.Interval(Duration every) -> "interval " + every.toMillis() + "ms";
      case SyncPolicy.Never _ -> "never";
    };
  }
}
