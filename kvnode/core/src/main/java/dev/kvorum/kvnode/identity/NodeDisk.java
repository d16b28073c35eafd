package dev.kvorum.kvnode.identity;

import dev.kvorum.kvnode.config.ConfigException;
import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.log.DataDirectory;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.log.NodeIdentity;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.ReplicaLimit;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The node's data directory, with its identity and its membership in a cluster. */
public final class NodeDisk implements AutoCloseable {

  /** Begins the name of the folder that keeps the data of a removed node. */
  public static final String REMOVED_PREFIX = "removed-";

  private static final System.Logger LOG = System.getLogger(NodeDisk.class.getName());

  private final DataDirectory directory;
  private final DiskMembership diskMembership;
  private final List<PeerAddress> joinAddresses;

  private NodeDisk(
      DataDirectory directory, DiskMembership diskMembership, List<PeerAddress> doors) {
    this.directory = directory;
    this.diskMembership = diskMembership;
    this.joinAddresses = doors;
  }

  public static NodeDisk open(NodeConfig config) throws IOException {
    return open(config, ReplicaLimit.of(HeapBudget.ofThisJvm()));
  }

  static NodeDisk open(NodeConfig config, ReplicaLimit limit) throws IOException {
    DataDirectory opened = DataDirectory.open(config.data());
    try {
      DataDirectory directory =
          DiskMembership.wasRemoved(opened.disk()) ? withoutRemoved(opened, config) : opened;
      Optional<BootstrapRecord> record = record(config);
      record.ifPresent(found -> checkFounding(config, directory.home().identity(), found, limit));
      DiskMembership diskMembership =
          DiskMembership.of(directory.disk(), directory.home(), record, FeatureLevel.NEWEST);
      return new NodeDisk(directory, diskMembership, joinAddresses(config, diskMembership, record));
    } catch (IOException | RuntimeException e) {
      opened.close();
      throw e;
    }
  }

  /** Sets the data of a removed node aside if a new one is to join here. */
  private static DataDirectory withoutRemoved(DataDirectory directory, NodeConfig config)
      throws IOException {
    String removed = directory.home().identity().nodeName();
    boolean rejoinsFounders =
        config.clusterFile().isPresent() && DiskMembership.wasGivenUp(directory.disk());
    if (!config.mayJoin() && !rejoinsFounders) {
      throw new IllegalStateException(
          "the cluster has removed node %s, whose data is in %s, for good. To add a new node here, start it with --join: it sets this data aside"
              .formatted(removed, config.data()));
    }
    String aside = REMOVED_PREFIX + removed;
    LOG.log(
        System.Logger.Level.WARNING,
        "the cluster has removed node {0}: its data is set aside in {1}, and a new node joins",
        removed,
        config.data().resolve(aside));
    return directory.quarantine(aside);
  }

  private static void checkFounding(
      NodeConfig config, NodeIdentity identity, BootstrapRecord record, ReplicaLimit limit) {
    boolean founds = identity.clusterId().isEmpty() && record.names(identity.nodeId());
    if (founds && !config.join().isEmpty()) {
      throw new ConfigException(
          "the cluster file lists this node, %s, among those that form cluster %s, but --join is for joining an existing cluster: leave one of them out at the first start"
              .formatted(identity.nodeName(), record.clusterId()));
    }
    Optional<String> refusal = limit.refusal(record);
    if (founds && refusal.isPresent()) {
      throw new ConfigException("the cluster file asks too much of this node: " + refusal.get());
    }
  }

  /**
   * Addresses to join through: the configured ones, and those of the nodes that formed the cluster.
   */
  private static List<PeerAddress> joinAddresses(
      NodeConfig config, DiskMembership diskMembership, Optional<BootstrapRecord> record) {
    Stream<PeerAddress> founders =
        diskMembership.mayJoin()
            ? record.stream()
                .flatMap(formed -> formed.nodes().stream())
                .flatMap(member -> PeerAddress.parse(member.address()).stream())
            : Stream.empty();
    return Stream.concat(config.join().stream(), founders).distinct().toList();
  }

  public Disk files() {
    return directory.disk();
  }

  public PeerIdentity identity() {
    var identity = directory.home().identity();
    return new PeerIdentity(
        identity.nodeId(), cluster().map(ClusterState::clusterId), identity.bootCounter());
  }

  /** The last known cluster state; empty for a node that must not take part. */
  public Optional<ClusterState> cluster() {
    return diskMembership.cluster();
  }

  /** Which cluster the disk belongs to, and whether its node may act for it. */
  public DiskMembership membership() {
    return diskMembership;
  }

  /** Addresses at which members may be. */
  public List<PeerAddress> joinAddresses() {
    return joinAddresses;
  }

  /** Whether the disk has no data of any cluster, and there are addresses to join through. */
  public boolean canJoin() {
    return diskMembership.mayJoin() && !joinAddresses.isEmpty();
  }

  /** Whether the disk has no data of any cluster, so that the node may form or join one. */
  public boolean isEmpty() {
    return diskMembership.mayJoin();
  }

  /** Why the node must not take part, and what to do. */
  public String exclusionReason() {
    return diskMembership.exclusionReason();
  }

  public long freeBytes() {
    try {
      return directory.disk().usableBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Size of the file system that the data is on. */
  public long sizeBytes() {
    try {
      return directory.disk().sizeBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    directory.close();
  }

  private static Optional<BootstrapRecord> record(NodeConfig config) {
    Optional<Path> file = config.clusterFile();
    if (file.isEmpty() || !Files.exists(file.get())) {
      return Optional.empty();
    }
    String subject = config.sources().describe("cluster-file");
    try {
      return Optional.of(
          MetaJson.decodeEdited(Files.readAllBytes(file.get()), BootstrapRecord.class));
    } catch (IllegalArgumentException e) {
      throw new ConfigException(subject + " can't be used: " + e.getMessage());
    } catch (IOException e) {
      throw new IllegalStateException(subject + " can't be read: " + e, e);
    }
  }
}
