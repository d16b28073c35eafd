package dev.kvorum.kvnode.identity;

import dev.kvorum.kvnode.log.DataDirectory;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.DiskFile;
import dev.kvorum.kvnode.log.NodeIdentityStore;
import dev.kvorum.kvnode.log.PeerTimes;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.SuspensionStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which cluster a disk belongs to, and whether its node may take part in it (safety rules 1, 3 and
 * 12). One thread at a time.
 */
public final class DiskMembership {

  private static final String OUTDATED = "outdated";
  private static final String GIVEN_UP = "given-up";
  private static final String FORKED = "forked-";

  private static final String OLD_COPY =
      "its disk is an old copy, so it lacks what it has acknowledged and voted since. It must not"
          + " vote; it waits to be re-added as a new node, with an empty data directory. If the"
          + " cluster has no quorum without it, keep all disks and salvage them: docs/operate/disk-copies.md";

  private final Disk disk;
  private final NodeIdentityStore home;
  private final int build;
  private final ClusterMapCache cache;
  private final RelaxedSyncMarker relaxed;
  private volatile Optional<ClusterState> cluster = Optional.empty();
  private volatile String exclusionReason = "";
  private boolean mayJoin;

  private DiskMembership(Disk disk, NodeIdentityStore home, int build) {
    this.build = build;
    this.disk = disk;
    this.home = home;
    cache = new ClusterMapCache(disk);
    relaxed = new RelaxedSyncMarker(disk, home.identity().machineBoot());
  }

  /**
   * @param record how the cluster was formed, if this start has a cluster file
   * @param build the newest feature level that this build knows
   * @throws IllegalStateException if part of the disk's content is lost
   */
  public static DiskMembership of(
      Disk disk, NodeIdentityStore home, Optional<BootstrapRecord> record, int build)
      throws IOException {
    home.recordBuild(build);
    var diskMembership = new DiskMembership(disk, home, build);
    diskMembership.find(record);
    return diskMembership;
  }

  /** The last known cluster state; empty for a node that must not take part. */
  public Optional<ClusterState> cluster() {
    return cluster;
  }

  /** Why the node must not take part, and what to do. */
  public String exclusionReason() {
    return exclusionReason;
  }

  /** Whether the disk has no data of any cluster, so that the node may join one. */
  public boolean mayJoin() {
    return mayJoin && cluster.isEmpty();
  }

  /**
   * Records that a cluster has accepted this node, or begins with it; durable when it returns.
   *
   * @param taken the cluster's state, with this node in it
   */
  public void join(ClusterState taken, SyncPolicy sync) throws IOException {
    store(taken);
    relaxed.begin(sync);
    cluster = Optional.of(taken);
  }

  /**
   * Whether this build has founded the cluster here, and no other one has started the node since.
   */
  public boolean isFoundedByThisBuild() {
    return home.identity().foundedBy() == build;
  }

  /** Records that another node runs the build of this feature level. Durable when it returns. */
  public void recordBuildOfPeer(int level) throws IOException {
    home.recordBuild(level);
  }

  /** The feature level that the cluster may use, as far as the disk knows. */
  public int level() {
    return home.identity().level();
  }

  /**
   * Records that the cluster may use a feature level. Durable when it returns: then no older
   * version opens the disk.
   */
  public void raiseLevel(int level) throws IOException {
    home.recordLevel(level);
  }

  /** The running times that this node and the others have shown each other, by the other node. */
  public Map<Long, PeerTimes> peerTimes() {
    return home.identity().peerTimes();
  }

  /** Durable when it returns. */
  public void savePeerTimes(Map<Long, PeerTimes> times) throws IOException {
    home.recordPeerTimes(times);
  }

  /** To be called before the log is opened. */
  public void checkLogExists() throws IOException {
    home.checkLogExists(disk);
  }

  /** To be called when the log has been opened, before anything is appended. */
  public void logOpened(SyncPolicy sync) throws IOException {
    home.recordLogCreated();
    if (cluster.isPresent()) {
      relaxed.begin(sync);
    }
  }

  /**
   * To be called last, after the log was closed. A node that took no part in the cluster keeps the
   * relaxed-sync marker, as its log was not repaired.
   */
  public void logClosed() throws IOException {
    if (cluster.isPresent()) {
      relaxed.end();
    }
    home.recordCleanStop();
  }

  /**
   * Marks the disk as an old copy. Durable when it returns. Otherwise a later start could pass
   * among nodes that have no proof of that.
   */
  public void markOutdated() throws IOException {
    mark(OUTDATED);
    exclusionReason = OLD_COPY;
  }

  /** Notes that the replica of a shard here contradicts a leader. Durable when it returns. */
  public void markForked(long shard) throws IOException {
    mark(FORKED + shard);
  }

  /** To be called when the forked replica has left this node. */
  public void unmarkForked(long shard) throws IOException {
    disk.delete(FORKED + shard);
    disk.forceDirectory("");
  }

  public List<Long> forkedShards() throws IOException {
    return forkedShards(disk);
  }

  public static List<Long> forkedShards(Disk disk) throws IOException {
    return disk.list("").stream()
        .filter(name -> name.matches(FORKED + "\\d{1,18}"))
        .map(name -> Long.parseLong(name.substring(FORKED.length())))
        .toList();
  }

  /** Marks the node as removed from the cluster for good. Durable when it returns. */
  public void markRemoved() throws IOException {
    mark(DataDirectory.REMOVED);
  }

  /** Whether another node has refused this one as an old copy, which is not proven yet. */
  public SuspensionStore suspension() {
    return new SuspensionFile(disk);
  }

  /** As {@link #markRemoved}, for a node with a damaged log: a new one is wanted in its place. */
  public void markGivenUp() throws IOException {
    mark(GIVEN_UP);
    markRemoved();
  }

  static boolean wasGivenUp(Disk disk) throws IOException {
    return disk.exists(GIVEN_UP);
  }

  /** Whether the disk belongs to a removed node, whose id must not be used again. */
  public static boolean wasRemoved(Disk disk) throws IOException {
    return disk.exists(DataDirectory.REMOVED);
  }

  private void mark(String name) throws IOException {
    try (DiskFile file = disk.create(name)) {
      file.force();
    }
    disk.forceDirectory("");
  }

  /** Saves the cluster's state for the next start. */
  public void saveClusterState(ClusterState state) throws IOException {
    cache.write(state);
  }

  private void find(Optional<BootstrapRecord> record) throws IOException {
    if (wasRemoved(disk)) {
      exclusionReason =
          "the cluster has removed node %s for good. With --join the node sets this data aside, and comes back as a new one"
              .formatted(home.identity().nodeName());
    } else if (disk.exists(OUTDATED)) {
      exclusionReason = OLD_COPY;
    } else if (relaxed.mayHaveLostWrites()) {
      exclusionReason =
          "its machine stopped while sync was relaxed, so its log may lack what it acknowledged, or"
              + " the file relaxed is damaged. It must not vote; it waits to be re-added as a new node";
    } else if (home.identity().clusterId().isPresent()) {
      adopt(record);
    } else if (record.isEmpty()) {
      mayJoin = true;
      exclusionReason =
          "its disk is empty and no cluster file names it; it waits to be added to a cluster";
    } else if (!record.get().names(home.identity().nodeId())) {
      mayJoin = true;
      exclusionReason =
          "its disk is empty or was wiped, and the cluster was formed without node %s. It must not vote; it waits to be re-added"
              .formatted(home.identity().nodeName());
    } else {
      ClusterState first = ClusterMap.initialState(record.get());
      store(first);
      cluster = Optional.of(first);
    }
  }

  private void adopt(Optional<BootstrapRecord> record) throws IOException {
    String clusterId = home.identity().clusterId().orElseThrow();
    if (record.isPresent()) {
      home.recordCluster(record.get().clusterId().toString()); // throws for another cluster
    }
    cluster = cache.read();
    if (cluster.isEmpty() || !cluster.get().clusterId().toString().equals(clusterId)) {
      throw new IllegalStateException(
          "node.json says that the node belongs to cluster "
              + clusterId
              + ", but map.json is missing or of another: a part of the data directory is lost."
              + " Move it aside and start the node empty");
    }
  }

  /** Writes the membership last: after a crash before it, the next start repeats all. */
  private void store(ClusterState state) throws IOException {
    cache.write(state);
    home.recordLevel(state.level());
    boolean hasNoNodeRun = state.nodes().stream().allMatch(node -> node.boot() == 0);
    if (hasNoNodeRun && home.identity().clusterId().isEmpty()) {
      home.recordFounding(state.clusterId().toString(), build);
    } else {
      home.recordCluster(state.clusterId().toString());
    }
  }
}
