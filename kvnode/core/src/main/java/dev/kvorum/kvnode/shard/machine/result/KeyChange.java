package dev.kvorum.kvnode.shard.machine.result;

/**
 * A change of a key.
 *
 * @param version of the change; for an absent key one at which it was absent. Later ones of the key
 *     are higher
 * @param value empty unless the key was put
 * @param etag the version of the value, which is lower if a transaction has reserved it
 */
public record KeyChange(Type type, byte[] key, byte[] value, long version, long etag) {
  /** Is stored in place of the type for a put whose ETag is not its version. */
  public static final byte RESERVED_PUT = 3;

  public KeyChange(Type type, byte[] key, byte[] value, long version) {
    this(type, key, value, version, version);
  }

  /** The kind of the change; the ordinal is stored. */
  public enum Type {
    PUT,
    DELETE,
    EXPIRE
  }

  /** Throws {@link IllegalArgumentException} for a type that this build does not know. */
  public static Type typeOf(byte ordinal) {
    if (ordinal == RESERVED_PUT) {
      return Type.PUT;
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
