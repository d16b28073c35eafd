package dev.kvorum.kvnode.log;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Keeps the node's identity on its disk. It creates the identity once, increments the boot counter
 * at every start, and refuses a disk that has lost the identity. One thread at a time changes it.
 */
public final class NodeIdentityStore {

  private static final String ASIDE =
      " Restore what is missing, or move the data directory aside and start the node empty: it"
          + " joins as a new one.";

  private final IdentityFile file;
  private volatile NodeIdentity identity;

  private NodeIdentityStore(IdentityFile file, NodeIdentity identity) {
    this.file = file;
    this.identity = identity;
  }

  /**
   * Reads the node's identity, or creates one, and makes the incremented boot counter durable.
   *
   * @param machineBoot the id of the machine's current boot, if it has one
   * @param nodeIds generates the id of a new node
   * @throws DataDirectoryException if the identity is missing or can't be read
   */
  public static NodeIdentityStore open(
      Disk disk, Optional<String> machineBoot, LongSupplier nodeIds) throws IOException {
    var file = new IdentityFile(disk);
    NodeIdentity now =
        find(file, disk)
            .orElseGet(() -> NodeIdentity.fresh(nodeIds.getAsLong()))
            .started(machineBoot);
    file.replace(now);
    return new NodeIdentityStore(file, now);
  }

  /**
   * Creates the identity of a node that hasn't started yet, unless there is one. Returns its id.
   */
  public static long format(Disk disk, LongSupplier nodeIds) throws IOException {
    var file = new IdentityFile(disk);
    Optional<NodeIdentity> found = find(file, disk);
    if (found.isPresent()) {
      return found.get().nodeId();
    }
    NodeIdentity created = NodeIdentity.fresh(nodeIds.getAsLong());
    file.replace(created);
    return created.nodeId();
  }

  private static Optional<NodeIdentity> find(IdentityFile file, Disk disk) throws IOException {
    Optional<NodeIdentity> found = file.read();
    found.ifPresent(NodeIdentityStore::refuseNewer);
    if (found.isEmpty() && Wal.exists(disk)) {
      throw new DataDirectoryException(
          "there is a " + Wal.DIRECTORY + "/ but no " + IdentityFile.PATH + "." + ASIDE);
    }
    return found;
  }

  /**
   * @throws WalDamagedException if the whole log is gone; {@link Wal#open} would begin a new one
   */
  public void checkLogExists(Disk disk) throws IOException {
    if (identity.log() == NodeIdentity.Log.BEGUN && !Wal.exists(disk)) {
      throw WalDamagedException.missing(
          "node %s had a log, but %s/ has no segment"
              .formatted(identity.nodeName(), Wal.DIRECTORY));
    }
  }

  public NodeIdentity identity() {
    return identity;
  }

  /**
   * Records that the log exists. Call it after the log was opened for the first time and before the
   * node votes or acknowledges anything.
   */
  public void recordLogCreated() throws IOException {
    if (identity.log() == NodeIdentity.Log.NONE) {
      change(identity.withLog());
    }
  }

  /**
   * Records that the node belongs to a cluster.
   *
   * @throws DataDirectoryException if it belongs to another cluster
   */
  public void recordCluster(String clusterId) throws IOException {
    if (identity.clusterId().isEmpty()) {
      change(identity.member(clusterId));
    } else if (!identity.clusterId().get().equals(clusterId)) {
      throw new DataDirectoryException(
          "this disk belongs to cluster "
              + identity.clusterId().get()
              + ", not to "
              + clusterId
              + ". Give the node its own disk, or an empty one.");
    }
  }

  /** Records that the node has founded a cluster with the build of this feature level. */
  public void recordFounding(String clusterId, int build) throws IOException {
    change(identity.member(clusterId).withFoundedBy(build));
  }

  /**
   * Records that the build of this feature level runs in the cluster. If another build has founded
   * it, that is forgotten.
   */
  public void recordBuild(int build) throws IOException {
    if (identity.foundedBy() != 0 && identity.foundedBy() != build) {
      change(identity.withFoundedBy(0));
    }
  }

  /**
   * Records that the cluster may use a feature level from now on. Builds that don't know it refuse
   * the disk.
   */
  public void recordLevel(int level) throws IOException {
    if (level > identity.level()) {
      change(identity.withLevel(level));
    }
  }

  /** Records the running times that this node and the others may show each other from now on. */
  public void recordPeerTimes(Map<Long, PeerTimes> times) throws IOException {
    change(identity.with(times));
  }

  /** Records a clean stop. This is the last write of the process to the disk. */
  public void recordCleanStop() throws IOException {
    change(identity.stopped());
  }

  private static void refuseNewer(NodeIdentity identity) {
    if (identity.level() > FeatureLevel.NEWEST) {
      throw new DataDirectoryException(
          "node %s belongs to a cluster that uses feature level %d, and this version knows %d: start the version that the other nodes run"
              .formatted(identity.nodeName(), identity.level(), FeatureLevel.NEWEST));
    }
  }

  private void change(NodeIdentity next) throws IOException {
    file.replace(next);
    identity = next;
  }
}
