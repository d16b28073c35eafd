package dev.kvorum.kvnode.shard.replica.context;

import dev.kvorum.kvnode.log.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The disk space that snapshots from node to node and compactions may use. It leaves the space that
 * the log and the engines need, and the space reserved for other replicas. Otherwise:
 *
 * <ol>
 *   <li>A large snapshot has arrived, and its engine begins to restore it.
 *   <li>Smaller ones arrive meanwhile, each of which finds room for itself.
 *   <li>The restore of the large one finds the disk full, and waits.
 * </ol>
 */
public final class SnapshotDiskBudget {

  /** Work that frees space leaves this part of the usual free space: half of the reserve. */
  private static final int FLOOR_DIVISOR = 12;

  private final Disk disk;
  private final long freeBytesMin;
  private final AtomicLong promised = new AtomicLong();

  /**
   * @param freeBytesMin space that stays free for everything else
   */
  public SnapshotDiskBudget(Disk disk, long freeBytesMin) {
    this.disk = disk;
    this.freeBytesMin = freeBytesMin;
  }

  /** The usable space without the reservations. Thread-safe. */
  public long freeBytes() {
    try {
      return disk.usableBytes() - promised.get();
    } catch (IOException e) {
      throw new UncheckedIOException("the free disk space can't be read", e);
    }
  }

  /** The space that stays free even for work that frees space in the end. */
  public long floorBytes() {
    return freeBytesMin / FLOOR_DIVISOR;
  }

  /** The reservation of one replica. Used on the replica thread. */
  public final class Part {
    private long bytes;

    /** Changes the reservation to a new total; returns false if there isn't enough space. */
    public boolean reserve(long wanted) {
      return reserve(wanted, freeBytesMin);
    }

    public boolean reserve(long wanted, long leftBytes) {
      synchronized (SnapshotDiskBudget.this) {
        if (freeBytes() + bytes - wanted < leftBytes) {
          return false;
        }
        promised.addAndGet(wanted - bytes);
      }
      bytes = wanted;
      return true;
    }

    /** Releases the reservation: its space is used by now, or not needed. */
    public void end() {
      promised.addAndGet(-bytes);
      bytes = 0;
    }
  }
}
