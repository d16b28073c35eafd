package dev.kvorum.client.route;

/**
 * The hash that decides which shard has a key: the MurmurHash3 x86-32 of its partition key. That is
 * the text between the first <code>{</code> and the next <code>}</code>, if that is not empty, and
 * otherwise the whole key. Keys with the same partition key share a shard.
 */
public final class PartitionHash {

  private PartitionHash() {}

  public static int of(byte[] key) {
    int open = indexOf(key, (byte) '{', 0);
    int close = tagEnd(key, open);
    return close < 0 ? Murmur3.hash(key, 0, key.length) : Murmur3.hash(key, open + 1, close);
  }

  /** The length of a key up to the end of its hash tag, with the brace; 0 if it has no tag. */
  public static int taggedLength(byte[] key) {
    return tagEnd(key, indexOf(key, (byte) '{', 0)) + 1;
  }

  private static int tagEnd(byte[] key, int open) {
    int close = open < 0 ? -1 : indexOf(key, (byte) '}', open + 1);
    return close > open + 1 ? close : -1;
  }

  private static int indexOf(byte[] key, byte wanted, int from) {
    for (int i = from; i < key.length; i++) {
      if (key[i] == wanted) {
        return i;
      }
    }
    return -1;
  }
}
