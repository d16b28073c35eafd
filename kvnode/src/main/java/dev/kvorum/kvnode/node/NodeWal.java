package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.identity.DiskMembership;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.DiskSpace;
import dev.kvorum.kvnode.log.DiskSpaceLimits;
import dev.kvorum.kvnode.log.DiskSpaceMonitor;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.log.WalListener;
import dev.kvorum.kvnode.log.WalOptions;
import java.io.IOException;

/** The log of a node, and the monitor of its disk space. */
public record NodeWal(DiskSpaceMonitor space, Wal wal) {

  /** Recovers the log, or creates it. */
  public static NodeWal open(
      Disk disk, DiskMembership membership, WalOptions options, WalListener listener)
      throws IOException {
    DiskSpaceMonitor space = DiskSpaceMonitor.start(disk, DiskSpaceLimits.of(options));
    Wal wal = Wal.open(disk, options, new ReserveReleaser(listener, space));
    membership.logOpened(options.sync());
    return new NodeWal(space, wal);
  }

  /** Whether the disk takes more than deletions. */
  public boolean hasRoom() {
    return space.space() == DiskSpace.OK;
  }
}
