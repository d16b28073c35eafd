package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.log.Disk;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The disk space that snapshots from node to node and compactions may use. It leaves the space that
 * the log and the engines need, and the space reserved for other replicas. Otherwise:
 *
 * <ol>
 *   <li>A large snapshot has arrived, and its engine begins to restore it.
 *   <li>Smaller ones arrive meanwhile, each of which finds room for itself.
 *   <li>The restore of the large one finds the disk full, which ends the node, and each of its next
 *       starts.
 * </ol>
 */
public final class SnapshotDiskBudget {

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

  /** Whether there is free space beyond the reservations. Thread-safe. */
  boolean isLeft() throws IOException {
    return disk.usableBytes() - promised.get() >= freeBytesMin;
  }

  /**
   * Runs a task for which this much space is reserved. Returns false if there isn't enough, and the
   * task was not run. Thread-safe.
   */
  public boolean runWith(long bytes, Runnable task) throws IOException {
    var part = new Part();
    if (!part.reserve(bytes)) {
      return false;
    }
    try {
      task.run();
      return true;
    } finally {
      part.end();
    }
  }

  /** The reservation of one replica. Used on the replica thread. */
  final class Part {
    private long bytes;

    /** Changes the reservation to a new total; returns false if there isn't enough space. */
    boolean reserve(long wanted) throws IOException {
      synchronized (SnapshotDiskBudget.this) {
        if (disk.usableBytes() - promised.get() + bytes - wanted < freeBytesMin) {
          return false;
        }
        promised.addAndGet(wanted - bytes);
      }
      bytes = wanted;
      return true;
    }

    /** Releases the reservation: its space is used by now, or not needed. */
    void end() {
      promised.addAndGet(-bytes);
      bytes = 0;
    }
  }
}
