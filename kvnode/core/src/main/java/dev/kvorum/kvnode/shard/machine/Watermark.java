package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.nio.ByteBuffer;
import java.util.function.IntSupplier;

/**
 * The extent of the history that the change index still has for some hashes. As bytes,
 * little-endian: the numbers, u64 each, but the last only if it is not 0.
 *
 * @param version changes up to it may be missing
 * @param gapFrom after this version and up to {@code gapTo} these hashes have no changes: the
 *     shard's versions have jumped, by a merge with one whose versions were higher, or when its
 *     keyspace was restored
 * @param reserved at least so many of the later versions were taken by prepares, and are no changes
 */
public record Watermark(long version, long gapFrom, long gapTo, long reserved) {

  /** Of a history that begins after a version. */
  static Watermark after(long version) {
    return new Watermark(version, 0, 0, 0);
  }

  static Watermark decode(byte[] bytes) {
    ByteBuffer in = WireBuffer.in(bytes);
    return new Watermark(
        in.getLong(), in.getLong(), in.getLong(), in.hasRemaining() ? in.getLong() : 0);
  }

  byte[] encode() {
    WireBuffer out = new WireBuffer().u64(version).u64(gapFrom).u64(gapTo);
    return (reserved == 0 ? out : out.u64(reserved)).done();
  }

  /**
   * The same without the oldest change.
   *
   * @param versions how many that change has taken
   */
  Watermark raisedTo(long changed, IntSupplier versions) {
    long passed =
        reserved == 0 ? 0 : withoutGap(changed) - withoutGap(version) - versions.getAsInt();
    return new Watermark(
        Math.max(version, changed), gapFrom, gapTo, reserved - Math.clamp(passed, 0, reserved));
  }

  Watermark plusReserved(long count) {
    return new Watermark(version, gapFrom, gapTo, reserved + count);
  }

  Watermark withGap(long from, long to) {
    return new Watermark(version, from, to, 0);
  }

  /** The position after the gap for one that has all changes before it. */
  WatchPosition skipGap(WatchPosition position) {
    return position.version() >= gapFrom && position.version() < gapTo
        ? position.advancedTo(gapTo)
        : position;
  }

  boolean isBeforeGap(long changed) {
    return changed <= gapFrom;
  }

  /** The version of the last removed change, as if only changes had taken the later ones. */
  long counted(long changed) {
    return withoutGap(changed) + reserved;
  }

  private long withoutGap(long changed) {
    return isBeforeGap(changed) ? Math.max(changed, gapTo) : changed;
  }
}
