package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.util.List;

/**
 * Which rows the pages of a view have.
 *
 * @param after the positions in all hashes, for the keys that have changed since; none for all keys
 */
public record PageQuery(Content content, List<WatchPosition> after) {
  public static final PageQuery ALL_KEYS = new PageQuery(Content.KEYS, List.of());

  /** All but the first are for standbys. Other nodes know them by their ordinals. */
  public enum Content {
    KEYS,
    /** The changed keys, and also all keys with a TTL. */
    KEYS_AND_DEADLINES,
    /** All keys without a TTL. The deadlines of the others differ a little in each cut. */
    PERMANENT_KEYS,
    /** The records of idempotency keys and writers, as {@code RetryRecords} gives them. */
    RETRY_RECORDS
  }

  public static PageQuery of(Content content) {
    return new PageQuery(content, List.of());
  }
}
