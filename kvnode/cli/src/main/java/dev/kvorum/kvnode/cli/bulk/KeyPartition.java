package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.route.Murmur3;
import dev.kvorum.kvnode.cli.format.Content;

/**
 * Gives each connection a part of the hashes of the keys, so that all lines of a key go over the
 * same one, in order. For a key without a tag that is the hash that chooses its shard, so a request
 * has few shards and becomes few entries of logs. The keys of one tag are spread over all
 * connections.
 */
record KeyPartition(int connections) {

  private static final int HASH_BITS = 32;

  int of(int keyHash) {
    return (int) (Integer.toUnsignedLong(keyHash) * connections >>> HASH_BITS);
  }

  static int hash(Content key) {
    byte[] bytes = key.bytes();
    return Murmur3.hash(bytes, 0, bytes.length);
  }
}
