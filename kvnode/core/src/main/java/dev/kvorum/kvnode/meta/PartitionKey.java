package dev.kvorum.kvnode.meta;

import dev.kvorum.client.route.PartitionHash;

/** The hash that decides which shard has a key. Nodes share it with the client, which routes. */
public final class PartitionKey {
  private PartitionKey() {}

  public static int hash(byte[] key) {
    return PartitionHash.of(key);
  }
}
