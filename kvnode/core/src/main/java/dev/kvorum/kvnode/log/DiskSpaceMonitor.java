package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.engine.Shortages;
import java.io.IOException;

/**
 * Monitors usable disk space and keeps a reserve file. Writes are refused before the disk is full,
 * and if it gets full anyway, the reserve's space lets the node start, delete and compact.
 *
 * <p>Any thread may call it. Methods that throw no {@link IOException} tell the last measurement
 * and cost a volatile read.
 */
public final class DiskSpaceMonitor {

  static final String RESERVE = "reserve";

  /** More space than the node's identity needs. */
  private static final long ENTRY_BYTES = 1 << 20;

  private static final long BLOCK_BYTES = 4 << 10;

  private final Disk disk;
  private final DiskSpaceLimits limits;
  private volatile DiskSpace diskSpace = DiskSpace.OK;
  private volatile long usableBytes;
  private volatile long sizeBytes;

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
    // Others may have taken the space of a reserve that was released earlier.
    for (String name : disk.list(Wal.DIRECTORY)) {
      if (DataFiles.SPARES.includes(name) && disk.usableBytes() < BLOCK_BYTES) {
        disk.delete(Wal.DIRECTORY + "/" + name);
      }
    }
  }

  /**
   * Creates the monitor before the log is opened, and deletes the reserve if space is low, because
   * opening the log may need it. The first {@link #check} creates the reserve, so that a start
   * doesn't wait for it.
   */
  public static DiskSpaceMonitor start(Disk disk, DiskSpaceLimits limits) throws IOException {
    var monitor = new DiskSpaceMonitor(disk, limits);
    if (monitor.measure() != DiskSpace.OK) {
      monitor.release();
      monitor.measure();
    }
    return monitor;
  }

  public DiskSpace space() {
    return diskSpace;
  }

  /** Whether space is low, or soon will be. */
  public boolean isShort() {
    return usableBytes < 2 * limits.clearBytes();
  }

  public DiskSpaceLimits limits() {
    return limits;
  }

  public long usableBytes() {
    return usableBytes;
  }

  /** Of the volume. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** The size of the entries that all replicas together should keep. */
  public long logShareBytes() {
    return limits.logShareBytes(sizeBytes, usableBytes);
  }

  /**
   * Updates {@link #space}, releases the reserve of a full disk, and creates it again if there is
   * enough space. Call it about every second, but not on the log's thread, because creating the
   * reserve takes long.
   */
  public synchronized void check() throws IOException {
    if (measure().isFull() && disk.exists(RESERVE)) {
      release();
      measure();
    } else if (diskSpace == DiskSpace.OK
        && reservedBytes() != limits.reserveBytes()
        && limits.affordsReserve(disk.usableBytes())) {
      reserve();
    }
  }

  /** Deletes the reserve. {@link #check} creates it again when there is enough space. */
  public synchronized void release() throws IOException {
    disk.delete(RESERVE);
    disk.forceDirectory("");
  }

  /** Whether a write has just failed because the disk is full. */
  public boolean isLackOfSpace(IOException failure) throws IOException {
    // The message may be in another language, and the space may be back by now.
    return Shortages.isOfDiskSpace(failure)
        || limits.next(DiskSpace.OK, disk.usableBytes()) == DiskSpace.EXHAUSTED;
  }

  private DiskSpace measure() throws IOException {
    sizeBytes = disk.sizeBytes();
    usableBytes = disk.usableBytes();
    diskSpace = limits.next(diskSpace, usableBytes);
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
