package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.identity.DiskMembership;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.DiskSpace;
import dev.kvorum.kvnode.log.DiskSpaceMonitor;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.log.WalDamagedException;
import dev.kvorum.kvnode.log.WalListener;
import dev.kvorum.kvnode.log.WalOptions;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.shard.hosting.RepairPolicy;
import java.io.IOException;
import java.util.Optional;

/**
 * The log of a node, and the monitor of its disk space.
 *
 * @param damage of the log on the disk; then {@code wal} only stands in for it
 */
public record NodeWal(Wal wal, Optional<String> damage) {
  private static final System.Logger LOG = System.getLogger(NodeWal.class.getName());

  /**
   * Recovers the log, or creates it.
   *
   * @param repairs says whether a node with a damaged log starts without it, to join as a new one
   */
  public static NodeWal open(
      Disk disk,
      DiskMembership membership,
      WalOptions options,
      WalListener listener,
      RepairPolicy repairs)
      throws IOException {
    Wal wal;
    try {
      membership.checkLogExists();
      wal = Wal.open(disk, options, listener);
    } catch (WalDamagedException e) {
      boolean othersCanHelp =
          membership.cluster().filter(cluster -> cluster.nodes().size() > 1).isPresent();
      if (e.damage().isEmpty()
          || !othersCanHelp
          || repairs.judge() != NodeHealth.Repair.AUTOMATIC) {
        throw e;
      }
      LOG.log(
          System.Logger.Level.ERROR,
          e.damage().get()
              + ". This node opens no replica, and joins as a new one if the others have all its data");
      return new NodeWal(Wal.withoutFiles(disk, options), e.damage());
    }
    membership.logOpened(options.sync());
    return new NodeWal(wal, Optional.empty());
  }

  public DiskSpaceMonitor space() {
    return wal.space();
  }

  /** Whether the disk takes more than deletions. */
  public boolean hasRoom() {
    return space().space() == DiskSpace.OK;
  }

  /** What new replicas may take before the disk comes near its low limit. */
  public long spareBytes() {
    DiskSpaceMonitor space = space();
    long logGrowth = Math.max(0, space.logShareBytes() - wal.fileBytes());
    return Math.max(0, space.usableBytes() - space.limits().clearBytes() - logGrowth);
  }
}
