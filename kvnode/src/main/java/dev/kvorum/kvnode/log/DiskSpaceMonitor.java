package dev.kvorum.kvnode.log;

import java.io.IOException;

/**
 * Monitors usable disk space and keeps a reserve file. Writes are refused before the disk is full,
 * and if it gets full anyway, the reserve's space lets the node start, delete and compact.
 *
 * <p>{@link #space} may be called by any thread and costs a volatile read; the other methods do
 * I/O.
 */
public final class DiskSpaceMonitor {

  static final String RESERVE = "reserve";

  /** More space than the node's identity needs. */
  private static final long ENTRY_BYTES = 1 << 20;

  private final Disk disk;
  private final DiskSpaceLimits limits;
  private volatile DiskSpace diskSpace = DiskSpace.OK;

  private DiskSpaceMonitor(Disk disk, DiskSpaceLimits limits) {
    this.disk = disk;
    this.limits = limits;
  }

  /**
   * Deletes the reserve if the disk is full. A start calls this first, because it has to write the
   * boot counter before the limits of the log are known.
   */
  public static void releaseIfFull(Disk disk) throws IOException {
    if (disk.usableBytes() < ENTRY_BYTES) {
      disk.delete(RESERVE);
    }
  }

  /**
   * Creates the monitor before the log is opened, and deletes the reserve if space is low, because
   * opening the log may need it. The first {@link #check} creates the reserve, so that a start
   * doesn't wait for it.
   */
  public static DiskSpaceMonitor start(Disk disk, DiskSpaceLimits limits) throws IOException {
    var monitor = new DiskSpaceMonitor(disk, limits);
    if (monitor.measure() == DiskSpace.LOW) {
      monitor.release();
      monitor.measure();
    }
    return monitor;
  }

  public DiskSpace space() {
    return diskSpace;
  }

  /**
   * Updates {@link #space} and creates the reserve again if there is enough space. Call it about
   * every second, but not on the log's thread, because creating the reserve takes long.
   */
  public synchronized void check() throws IOException {
    if (measure() == DiskSpace.OK
        && reservedBytes() < limits.reserveBytes()
        && limits.affordsReserve(disk.usableBytes())) {
      reserve();
    }
  }

  /** Deletes the reserve. {@link #check} creates it again when there is enough space. */
  public synchronized void release() throws IOException {
    disk.delete(RESERVE);
    disk.forceDirectory("");
  }

  private DiskSpace measure() throws IOException {
    diskSpace = limits.next(diskSpace, disk.usableBytes());
    return diskSpace;
  }

  private long reservedBytes() throws IOException {
    if (!disk.exists(RESERVE)) {
      return 0;
    }
    try (DiskFile file = disk.open(RESERVE)) {
      return file.size();
    }
  }

  private void reserve() throws IOException {
    try (DiskFile file = disk.create(RESERVE)) {
      file.resize(limits.reserveBytes());
      file.force();
    } catch (IOException e) {
      // Something else took the space meanwhile, and an incomplete reserve would only take more.
      release();
      throw e;
    }
    disk.forceDirectory("");
  }
}
