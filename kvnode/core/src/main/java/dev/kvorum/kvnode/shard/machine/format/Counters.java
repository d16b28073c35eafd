package dev.kvorum.kvnode.shard.machine.format;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/**
 * The counters of a shard's state machine, little-endian in the engine: u8 format, u64 version, u64
 * stamp.
 *
 * @param version given to the last write; kept past deletions, so that an ETag is never used again
 * @param stampMillis of the last entry applied
 */
public record Counters(long version, long stampMillis) {

  private static final byte FORMAT = 1;

  public static final Counters ZERO = new Counters(0, 0);

  /** The counters after a merge: above those of both shards, so that neither goes back. */
  public Counters absorbing(Counters donor) {
    return new Counters(
        Math.max(version, donor.version) + 1, Math.max(stampMillis, donor.stampMillis));
  }

  /** The same at another time. */
  public Counters at(long millis) {
    return new Counters(version, millis);
  }

  /** The same with a version that is not below another one. */
  public Counters atLeast(long other) {
    return new Counters(Math.max(version, other), stampMillis);
  }

  public byte[] encode() {
    return ByteBuffer.allocate(1 + 2 * Long.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(FORMAT)
        .putLong(version)
        .putLong(stampMillis)
        .array();
  }

  /** Throws {@link IllegalArgumentException} for a format that this build does not know. */
  public static Counters decode(Optional<byte[]> stored) {
    return stored
        .map(
            bytes ->
                WireBuffer.read(
                    bytes, "counters", FORMAT, in -> new Counters(in.getLong(), in.getLong())))
        .orElse(ZERO);
  }
}
