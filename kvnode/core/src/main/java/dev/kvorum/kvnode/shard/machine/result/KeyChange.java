package dev.kvorum.kvnode.shard.machine.result;

import java.util.OptionalLong;

/**
 * A change of a key.
 *
 * @param version of the change; for an absent key one at which it was absent. Later ones of the key
 *     are higher
 * @param value empty unless the key was put
 * @param etag the version that the write has answered, which is lower if a transaction has reserved
 *     it
 */
public record KeyChange(Type type, byte[] key, byte[] value, long version, long etag) {
  /** These are stored in place of the type for a change whose ETag is not its version. */
  private static final byte RESERVED_PUT = 3;

  private static final byte RESERVED_DELETE = 5;

  public KeyChange(Type type, byte[] key, byte[] value, long version) {
    this(type, key, value, version, version);
  }

  /** The kind of the change; the ordinal is stored. */
  public enum Type {
    PUT,
    DELETE,
    EXPIRE
  }

  /** The byte that is stored for a type, and for whether its ETag follows. */
  public static int codeOf(Type type, OptionalLong reserved) {
    if (reserved.isEmpty()) {
      return type.ordinal();
    }
    return type == Type.PUT ? RESERVED_PUT : RESERVED_DELETE;
  }

  public static boolean isReserved(byte code) {
    return code == RESERVED_PUT || code == RESERVED_DELETE;
  }

  /** Throws {@link IllegalArgumentException} for a type that this build does not know. */
  public static Type typeOf(byte ordinal) {
    if (isReserved(ordinal)) {
      return ordinal == RESERVED_PUT ? Type.PUT : Type.DELETE;
    }
    if (ordinal < 0 || ordinal >= Type.values().length) {
      throw new IllegalArgumentException("change " + ordinal + ": from a newer version");
    }
    return Type.values()[ordinal];
  }

  /** Of key and value. */
  public int bytes() {
    return key.length + value.length;
  }
}
