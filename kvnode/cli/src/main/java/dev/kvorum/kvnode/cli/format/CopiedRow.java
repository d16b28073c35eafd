package dev.kvorum.kvnode.cli.format;

import dev.kvorum.client.Entry;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A stored key as {@code kv} writes it for a later import.
 *
 * @param expiry empty for a permanent key
 */
public record CopiedRow(Entry entry, Optional<Lifetime.Until> expiry) {

  /**
   * @param readAtMillis when the node's answer came, by the wall clock
   */
  public static CopiedRow of(Entry entry, long readAtMillis) {
    return new CopiedRow(
        entry,
        entry
            .ttl()
            .map(Duration::toMillis)
            .map(ttl -> new Lifetime.Until(readAtMillis + ttl, OptionalLong.of(ttl))));
  }

  Lifetime lifetime() {
    return expiry.isPresent() ? expiry.get() : new Lifetime.Permanent();
  }
}
