package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;

/**
 * How far the successor of a fenced shard is. Little-endian: u8 format, u64 bytes, the text.
 *
 * @param obstacle why its last page has failed; empty if it hasn't
 */
public record FillReport(long doneBytes, String obstacle) {

  static final FillReport NONE = new FillReport(0, "");

  private static final byte FORMAT = 1;

  /** Joins the reports of two replicas, of which only the leader meets obstacles. */
  FillReport and(FillReport other) {
    return new FillReport(
        Math.max(doneBytes, other.doneBytes), obstacle.isEmpty() ? other.obstacle : obstacle);
  }

  byte[] encode() {
    return new WireBuffer().u8(FORMAT).u64(doneBytes).text(obstacle).done();
  }

  static FillReport decode(byte[] encoded) {
    return WireBuffer.read(
        encoded,
        "the report of a fill",
        FORMAT,
        in -> new FillReport(in.getLong(), WireBuffer.text(in)));
  }
}
