package dev.kvorum.kvnode.shard.replica.context;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * What a node tells the others about its room for writes, in the answer to a ping. As bytes,
 * little-endian: u8 format, u8 1 if its disk has room, and for both shares u64 free bytes and u64
 * limit.
 */
record PressureReport(boolean hasDiskRoom, Room memoryEngine, Room idempotency) {
  private static final byte FORMAT = 1;

  record Room(long freeBytes, long limitBytes) {}

  byte[] encode() {
    return new WireBuffer()
        .u8(FORMAT)
        .u8(hasDiskRoom ? 1 : 0)
        .u64(memoryEngine.freeBytes())
        .u64(memoryEngine.limitBytes())
        .u64(idempotency.freeBytes())
        .u64(idempotency.limitBytes())
        .done();
  }

  /** Empty for the answer of a node that has no report in this format. */
  static Optional<PressureReport> decode(byte[] bytes) {
    return bytes.length == 0 || bytes[0] != FORMAT
        ? Optional.empty()
        : Optional.of(WireBuffer.read(bytes, "a pressure report", FORMAT, PressureReport::read));
  }

  private static PressureReport read(ByteBuffer in) {
    return new PressureReport(
        WireBuffer.flag(in),
        new Room(in.getLong(), in.getLong()),
        new Room(in.getLong(), in.getLong()));
  }
}
