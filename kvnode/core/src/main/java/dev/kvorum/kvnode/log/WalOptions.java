package dev.kvorum.kvnode.log;

/**
 * Sizes of the log and its sync policy.
 *
 * @param segmentBytes size of a segment file, allocated ahead; a larger batch gets a segment of its
 *     size
 * @param batchBytesMax maximum size of the appends that are forced together, and of the write
 *     buffer outside the heap. A single append may be larger and is written in pieces of this size
 * @param copyBytesPerCycle maximum size of live records that one duty cycle copies forward from an
 *     old segment, which limits the delay of writes by cleaning
 * @param spareSegments number of segments that are allocated ahead or kept for reuse; with 0 each
 *     is allocated when it is needed
 * @param sync when data is forced
 * @param reserveBytes size of the reserve file, and the unit of the {@link DiskSpaceLimits}
 */
public record WalOptions(
    int segmentBytes,
    int batchBytesMax,
    int copyBytesPerCycle,
    int spareSegments,
    SyncPolicy sync,
    long reserveBytes) {

  public static final WalOptions DEFAULTS =
      new WalOptions(64 << 20, 4 << 20, 256 << 10, 2, SyncPolicy.ALWAYS);

  /** Smaller segments have no space for the smallest batches. */
  private static final int SEGMENT_BYTES_MIN = 1024;

  private static final int SEGMENTS_PER_VOLUME = 80;
  private static final int RESERVES_PER_VOLUME = 32;

  public WalOptions {
    require(segmentBytes >= SEGMENT_BYTES_MIN, "segmentBytes is at least " + SEGMENT_BYTES_MIN);
    require(batchBytesMax > 0, "batchBytesMax is above 0");
    require(copyBytesPerCycle > 0, "copyBytesPerCycle is above 0");
    require(spareSegments >= 0, "spareSegments is not negative");
  }

  /** With a reserve of one segment. */
  public WalOptions(
      int segmentBytes,
      int batchBytesMax,
      int copyBytesPerCycle,
      int spareSegments,
      SyncPolicy sync) {
    this(segmentBytes, batchBytesMax, copyBytesPerCycle, spareSegments, sync, segmentBytes);
  }

  /** The defaults, with smaller segments and a smaller reserve on a small volume. */
  public static WalOptions ofVolume(long volumeBytes) {
    int segment =
        Math.clamp(
            Long.highestOneBit(volumeBytes / SEGMENTS_PER_VOLUME),
            SpareSegments.SMALL_BYTES,
            DEFAULTS.segmentBytes);
    return new WalOptions(
        segment,
        DEFAULTS.batchBytesMax,
        DEFAULTS.copyBytesPerCycle,
        DEFAULTS.spareSegments,
        DEFAULTS.sync,
        Math.clamp(volumeBytes / RESERVES_PER_VOLUME, segment, DEFAULTS.reserveBytes));
  }

  public WalOptions withSegmentBytes(int bytes) {
    return new WalOptions(bytes, batchBytesMax, copyBytesPerCycle, spareSegments, sync);
  }

  public WalOptions withSpareSegments(int count) {
    return new WalOptions(
        segmentBytes, batchBytesMax, copyBytesPerCycle, count, sync, reserveBytes);
  }

  public WalOptions withSync(SyncPolicy policy) {
    return new WalOptions(
        segmentBytes, batchBytesMax, copyBytesPerCycle, spareSegments, policy, reserveBytes);
  }

  private static void require(boolean holds, String claim) {
    if (!holds) {
      throw new IllegalArgumentException(claim);
    }
  }
}
