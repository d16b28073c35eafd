package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.identity.DiskMembership;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.DiskSpace;
import dev.kvorum.kvnode.log.DiskSpaceMonitor;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.log.WalListener;
import dev.kvorum.kvnode.log.WalOptions;
import java.io.IOException;

/** The log of a node, and the monitor of its disk space. */
public record NodeWal(Wal wal) {

  /** Recovers the log, or creates it. */
  public static NodeWal open(
      Disk disk, DiskMembership membership, WalOptions options, WalListener listener)
      throws IOException {

    Wal wal = Wal.open(disk, options, listener);
    membership.logOpened(options.sync());
    return new NodeWal(wal);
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
