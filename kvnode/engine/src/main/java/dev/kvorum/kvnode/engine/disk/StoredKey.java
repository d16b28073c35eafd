package dev.kvorum.kvnode.engine.disk;

import java.util.Arrays;

/**
 * Encodes keys so that the applied index can be stored below all of them.
 *
 * <p>Keys that are empty or begin with 00 get the prefix 00 01; all others are stored unchanged,
 * without a copy. This keeps the order, and the single byte 00 sorts below every encoded key.
 */
public final class StoredKey {

  /** The key of a replica's applied index. */
  public static final byte[] APPLIED_INDEX = {0};

  private static final byte[] ESCAPE = {0, 1};

  private StoredKey() {}

  public static byte[] of(byte[] key) {
    if (key.length > 0 && key[0] != 0) {
      return key;
    }
    byte[] stored = Arrays.copyOf(ESCAPE, ESCAPE.length + key.length);
    System.arraycopy(key, 0, stored, ESCAPE.length, key.length);
    return stored;
  }

  public static byte[] original(byte[] stored) {
    return stored[0] != 0 ? stored : Arrays.copyOfRange(stored, ESCAPE.length, stored.length);
  }
}
