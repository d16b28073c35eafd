package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.nio.ByteBuffer;

/**
 * The extent of the history that the change index still has for some hashes. As bytes,
 * little-endian: the three numbers, u64 each.
 *
 * @param version changes up to it may be missing
 * @param gapFrom after this version and up to {@code gapTo} these hashes have no changes: the
 *     shard's versions have jumped, by a merge with one whose versions were higher, or when its
 *     keyspace was restored
 */
record Watermark(long version, long gapFrom, long gapTo) {

  /** Of a history that begins after a version. */
  static Watermark after(long version) {
    return new Watermark(version, 0, 0);
  }

  static Watermark decode(byte[] bytes) {
    ByteBuffer in = WireBuffer.in(bytes);
    return new Watermark(in.getLong(), in.getLong(), in.getLong());
  }

  byte[] encode() {
    return new WireBuffer().u64(version).u64(gapFrom).u64(gapTo).done();
  }

  Watermark raisedTo(long other) {
    return new Watermark(Math.max(version, other), gapFrom, gapTo);
  }

  Watermark withGap(long from, long to) {
    return new Watermark(version, from, to);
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

  /** The version of a change, as if none had ever been left out: for counting changes. */
  long withoutGap(long changed) {
    return isBeforeGap(changed) ? Math.max(changed, gapTo) : changed;
  }
}
