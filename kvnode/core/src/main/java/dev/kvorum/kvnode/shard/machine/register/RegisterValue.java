package dev.kvorum.kvnode.shard.machine.register;

import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A leaderless replica's record of a key. In the engine a value is a {@link StoredValue}; a
 * deletion leaves its version, little-endian: u8 format, u64 version. Otherwise a replica that has
 * missed it would bring the value back.
 *
 * @param value empty if the key was deleted, or never written
 */
public record RegisterValue(long version, Optional<byte[]> value) {

  /** A key that was never written. */
  public static final RegisterValue NOTHING = new RegisterValue(0, Optional.empty());

  private static final byte DELETED = 3;

  /**
   * Whether it is a deletion that counts as if it had never been, in an epoch with these bounds.
   */
  boolean isForgotten(DeletionBounds bounds) {
    return value.isEmpty() && version <= bounds.forgotten();
  }

  byte[] encode() {
    return value
        .map(bytes -> new StoredValue(version, bytes).encode())
        .orElseGet(() -> new WireBuffer().u8(DELETED).u64(version).done());
  }

  static RegisterValue decode(byte[] bytes) {
    if (isDeletion(bytes)) {
      return new RegisterValue(versionOf(bytes), Optional.empty());
    }
    StoredValue stored = StoredValue.decode(bytes);
    return new RegisterValue(stored.version(), Optional.of(stored.value()));
  }

  /** As {@link #decode}, without a copy of the value. */
  static long versionOf(byte[] bytes) {
    return isDeletion(bytes) ? WireBuffer.in(bytes).getLong(1) : StoredValue.versionOf(bytes);
  }

  private static boolean isDeletion(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == DELETED;
  }

  /** 0 for a deletion. */
  public int valueBytes() {
    return value.map(bytes -> bytes.length).orElse(0);
  }

  /** Adds it to a message. */
  public WireBuffer encode(WireBuffer out) {
    out.u64(version).u8(value.isPresent() ? 1 : 0);
    value.ifPresent(out::bytes);
    return out;
  }

  public static RegisterValue decode(ByteBuffer in) {
    long version = in.getLong();
    return new RegisterValue(
        version, WireBuffer.flag(in) ? Optional.of(WireBuffer.bytes(in)) : Optional.empty());
  }
}
