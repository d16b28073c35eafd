package dev.kvorum.kvnode.log;

/**
 * Decides when disk space is low, and the size of the reserve. Pure.
 *
 * @param lowBytes below this usable space writes are refused. The rest is for the log to allocate
 *     segments and copy forward, and for the engine to compact, until deletes free space
 * @param clearBytes from this usable space on writes are accepted again. It is above low by more
 *     than the reserve, so that releasing the reserve alone never ends the low state
 * @param reserveBytes size of the reserve file, which is deleted when a start or the log needs its
 *     space
 */
public record DiskSpaceLimits(long lowBytes, long clearBytes, long reserveBytes) {

  private static final int LOW_RESERVES = 4;
  private static final int LOG_SHARES_PER_VOLUME = 16;

  public DiskSpaceLimits {
    if (lowBytes <= 0 || reserveBytes < 0 || clearBytes <= lowBytes + reserveBytes) {
      throw new IllegalArgumentException(
          "space limits are 0 < low and low + reserve < clear, not low %d, reserve %d, clear %d"
              .formatted(lowBytes, reserveBytes, clearBytes));
    }
  }

  /**
   * Limits for a log with these options. The low limit leaves room for at least four segments: the
   * one that is allocated ahead, the next one, the tail that a start rewrites before it deletes the
   * old one, and one for the engine.
   */
  public static DiskSpaceLimits of(WalOptions options) {
    long reserve = options.reserveBytes();
    return new DiskSpaceLimits(LOW_RESERVES * reserve, (LOW_RESERVES + 2) * reserve, reserve);
  }

  /** Below this usable space the disk is {@link DiskSpace#FULL}, until it has {@code lowBytes}. */
  public long fullBytes() {
    return lowBytes / 2;
  }

  /**
   * The size of the entries that all replicas together should keep. It shrinks with the usable
   * space, because the engines have yet to write about as much.
   */
  long logShareBytes(long volumeBytes, long usableBytes) {
    return Math.max(
        reserveBytes / 4,
        Math.min(volumeBytes / LOG_SHARES_PER_VOLUME, (usableBytes - fullBytes()) / 4));
  }

  DiskSpace next(DiskSpace now, long usableBytes) {
    if (usableBytes < reserveBytes / 4) {
      return DiskSpace.EXHAUSTED;
    }
    if (usableBytes < (now.isFull() ? lowBytes : fullBytes())) {
      return DiskSpace.FULL;
    }
    return usableBytes < (now == DiskSpace.OK ? lowBytes : clearBytes)
        ? DiskSpace.LOW
        : DiskSpace.OK;
  }

  /** Whether the space stays above {@code clearBytes} when the reserve is created again. */
  boolean affordsReserve(long usableBytes) {
    return usableBytes - reserveBytes >= clearBytes;
  }
}
