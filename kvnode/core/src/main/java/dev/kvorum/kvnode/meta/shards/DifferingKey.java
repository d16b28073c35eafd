package dev.kvorum.kvnode.meta.shards;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/**
 * A row in which the replicas of a shard differ.
 *
 * @param kind value, expiry, change, idempotency-key, writer, transaction or state
 * @param key64 the first {@link #BYTES_MAX} bytes of what names the row, in Base64: the user's key
 *     for a value and its expiry, else the idempotency key, or an id or version as text
 */
public record DifferingKey(String kind, String key64) {
  public static final int BYTES_MAX = 64;

  public static DifferingKey of(String kind, byte[] key) {
    byte[] first = Arrays.copyOf(key, Math.min(key.length, BYTES_MAX));
    return new DifferingKey(kind, Base64.getEncoder().encodeToString(first));
  }

  public static DifferingKey of(String kind, String name) {
    return of(kind, name.getBytes(StandardCharsets.UTF_8));
  }

  public byte[] key() {
    return Base64.getDecoder().decode(key64);
  }
}
