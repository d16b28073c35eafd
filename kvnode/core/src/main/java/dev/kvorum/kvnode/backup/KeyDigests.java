package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.access.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * A set of keys that takes 20 bytes for each: it has 127 bits of their SHA-256. Not thread-safe.
 */
final class KeyDigests {
  private final MessageDigest sha256 = Sha256.newDigest();

  /** Two numbers for each slot, of which the second is odd; both are 0 in a free one. */
  private final long[] slots;

  private long room;

  KeyDigests(long keysMax) {
    slots = new long[Math.toIntExact(2 * (keysMax + keysMax / 4 + 1))];
    room = keysMax;
  }

  boolean contains(byte[] key) {
    return slots[find(ByteBuffer.wrap(sha256.digest(key))) + 1] != 0;
  }

  /** Returns whether the key is new. */
  boolean add(byte[] key) {
    ByteBuffer digest = ByteBuffer.wrap(sha256.digest(key));
    int at = find(digest);
    if (slots[at + 1] != 0) {
      return false;
    }
    if (room-- == 0) {
      throw new IllegalStateException("more keys than were announced");
    }
    slots[at] = digest.getLong(0);
    slots[at + 1] = digest.getLong(Long.BYTES) | 1;
    return true;
  }

  /** The slot that has the digest, or the free one for it. */
  private int find(ByteBuffer digest) {
    long first = digest.getLong(0);
    long second = digest.getLong(Long.BYTES) | 1;
    int at = 2 * Math.floorMod(first, slots.length / 2);
    while (slots[at + 1] != 0 && (slots[at] != first || slots[at + 1] != second)) {
      at = (at + 2) % slots.length;
    }
    return at;
  }
}
