package dev.kvorum.kvnode.shard.machine.register;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A leaderless replica has stored this version of a key, a value or a deletion. */
public record JournalEntry(byte[] key, long version) {

  /** Tells entries apart: no two writes have the same version (rule L4). */
  public long fingerprint() {
    return mix(version) + Arrays.hashCode(key);
  }

  /** The finalizer of SplitMix64. */
  static long mix(long bits) {
    long mixed = (bits ^ bits >>> 30) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
    return mixed ^ mixed >>> 31;
  }

  /** Adds it to a message. */
  public WireBuffer encode(WireBuffer out) {
    return out.bytes(key).u64(version);
  }

  /** The same bytes, in a little-endian buffer with room for {@link #bytes}. */
  void encode(ByteBuffer out) {
    out.putInt(key.length).put(key).putLong(version);
  }

  int bytes() {
    return Integer.BYTES + key.length + Long.BYTES;
  }

  public static JournalEntry decode(ByteBuffer in) {
    return new JournalEntry(WireBuffer.bytes(in), in.getLong());
  }
}
