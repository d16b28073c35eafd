package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.kvnode.cli.format.Content;
import java.util.zip.CRC32C;

/**
 * Gives each connection a part of the hashes of the keys, so that all lines of a key go over the
 * same one, in order.
 */
record KeyPartition(int connections) {

  private static final int HASH_BITS = 32;

  int of(int keyHash) {
    return (int) (Integer.toUnsignedLong(keyHash) * connections >>> HASH_BITS);
  }

  static int hash(Content key) {
    CRC32C hash = new CRC32C();
    hash.update(key.bytes());
    return (int) hash.getValue();
  }
}
