package dev.kvorum.kvnode.shard.machine.result;

/**
 * The latest change of a key.
 *
 * @param version of the value; for an absent key one at which it was absent. Later ones of the key
 *     are higher
 * @param value empty unless the key was put
 */
public record KeyChange(Type type, byte[] key, byte[] value, long version) {

  /** The kind of the change; the ordinal is stored. */
  public enum Type {
    PUT,
    DELETE,
    EXPIRE
  }

  /** Throws {@link IllegalArgumentException} for a type that this build does not know. */
  public static Type typeOf(byte ordinal) {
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
