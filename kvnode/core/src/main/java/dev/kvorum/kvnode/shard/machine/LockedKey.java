package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A key that a transaction has locked, and what its commit does to the key.
 *
 * @param value of a put
 * @param ttlMillis counts from the commit; 0: for ever; empty: the key keeps its deadline
 * @param version that is reserved for a put or a deletion
 */
public record LockedKey(
    byte[] key, Intent intent, byte[] value, OptionalLong ttlMillis, long version) {
  private static final byte[] NO_VALUE = {};

  /** The ordinal is stored. */
  public enum Intent {
    /** The key stays as it is, so the lock is shared. */
    READ,
    PUT,
    DELETE,
    TOUCH,
    /** The key stays as it is, but not even a touch may pass (safety rule T15). */
    KEEP
  }

  public static LockedKey read(byte[] key) {
    return new LockedKey(key, Intent.READ, NO_VALUE, OptionalLong.empty(), 0);
  }

  static LockedKey keep(byte[] key) {
    return new LockedKey(key, Intent.KEEP, NO_VALUE, OptionalLong.empty(), 0);
  }

  static LockedKey put(byte[] key, byte[] value, OptionalLong ttlMillis) {
    return new LockedKey(key, Intent.PUT, value, ttlMillis, 0);
  }

  static LockedKey delete(byte[] key) {
    return new LockedKey(key, Intent.DELETE, NO_VALUE, OptionalLong.empty(), 0);
  }

  static LockedKey touch(byte[] key, long ttlMillis) {
    return new LockedKey(key, Intent.TOUCH, NO_VALUE, OptionalLong.of(ttlMillis), 0);
  }

  /** Only puts and deletions keep it. */
  public LockedKey withVersion(long reserved) {
    return intent == Intent.PUT || intent == Intent.DELETE
        ? new LockedKey(key, intent, value, ttlMillis, reserved)
        : this;
  }

  public boolean isWrite() {
    return intent != Intent.READ && intent != Intent.KEEP;
  }

  boolean isExclusive() {
    return intent != Intent.READ;
  }

  /** The deadline of the key after a commit at a stamp. */
  public long deadline(Optional<byte[]> stored, long nowMillis) {
    return ttlMillis.isPresent()
        ? VersionedValues.deadline(ttlMillis.getAsLong(), nowMillis)
        : StoredValue.deadlineOf(stored.orElseThrow());
  }

  void encode(WireBuffer out) {
    out.bytes(key).u8(intent.ordinal()).bytes(value).optional(ttlMillis).u64(version);
  }

  static LockedKey decode(ByteBuffer in) {
    return new LockedKey(
        WireBuffer.bytes(in),
        intent(in.get()),
        WireBuffer.bytes(in),
        WireBuffer.optional(in),
        in.getLong());
  }

  private static Intent intent(byte ordinal) {
    if (ordinal < 0 || ordinal >= Intent.values().length) {
      throw new IllegalArgumentException("lock " + ordinal + ": from a newer version");
    }
    return Intent.values()[ordinal];
  }
}
