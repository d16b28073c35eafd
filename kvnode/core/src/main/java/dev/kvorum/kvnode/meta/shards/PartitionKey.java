package dev.kvorum.kvnode.meta.shards;

import dev.kvorum.client.route.PartitionHash;
import dev.kvorum.kvnode.engine.KeyRange;
import java.util.Arrays;

/** The hash that decides which shard has a key. Nodes share it with the client, which routes. */
public final class PartitionKey {
  private PartitionKey() {}

  public static int hash(byte[] key) {
    return PartitionHash.of(key);
  }

  /** The hashes that the keys of a range can have: one if they all begin with the same hash tag. */
  public static HashRange hashesOf(KeyRange range) {
    byte[] tagged = Arrays.copyOf(range.start(), PartitionHash.taggedLength(range.start()));
    if (tagged.length == 0 || !endsWithin(range, tagged)) {
      return HashRange.ALL;
    }
    long hash = Integer.toUnsignedLong(hash(tagged));
    return new HashRange(hash, hash + 1);
  }

  private static boolean endsWithin(KeyRange range, byte[] prefix) {
    return !range.openEnded()
        && Arrays.compareUnsigned(range.end(), KeyRange.prefix(prefix).end()) <= 0;
  }
}
