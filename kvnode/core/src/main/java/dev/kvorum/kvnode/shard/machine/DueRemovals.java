package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.entry.LogCommand;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.util.Optional;

/**
 * When the leader of a shard has to propose a {@link LogCommand.Expire}. Each time is a stamp, or
 * {@link StoredValue#NEVER} if there is nothing to remove. The public methods are thread-safe.
 */
public final class DueRemovals {

  private final StateMachine machine;
  private final ExpiryIndex expiryIndex;
  private final ExpiryIndexMigration expiryMigration;
  private final ChangeIndex changeIndex;
  private final RequestTables requestTables;
  private volatile long nextExpiryMillis = StoredValue.NEVER;
  private volatile boolean hasFrozenDeadlines;

  DueRemovals(
      StateMachine machine,
      ExpiryIndex expiryIndex,
      ExpiryIndexMigration expiryMigration,
      ChangeIndex changeIndex,
      RequestTables requestTables) {
    this.machine = machine;
    this.expiryIndex = expiryIndex;
    this.expiryMigration = expiryMigration;
    this.changeIndex = changeIndex;
    this.requestTables = requestTables;
  }

  /** From when on keys may have expired. */
  public long nextExpiryMillis() {
    return nextExpiryMillis;
  }

  /** Whether keys may have a TTL, also in a frozen shard, where none expires. */
  public boolean hasDeadlines() {
    return hasFrozenDeadlines || nextExpiryMillis != StoredValue.NEVER;
  }

  /** From when on keys may have expired, or changes are no longer to be kept. */
  public long nextRemovalMillis() {
    return Math.min(nextExpiryMillis, changeIndex.dueMillis());
  }

  /** From when on a command that cleans up has work beyond {@link #nextRemovalMillis}. */
  public long nextCleanupMillis() {
    if (machine.shardState().filter(ShardState::isServing).isEmpty()) {
      return StoredValue.NEVER;
    }
    return hasDeadlines() && !expiryMigration.isFinished() ? 0 : requestTables.nextExpiryMillis();
  }

  /** The stamp of the oldest change in the history. */
  public long oldestChangeMillis() {
    return changeIndex.oldestStampMillis();
  }

  /** How many expired keys this replica has removed. */
  public long expiredKeys() {
    return expiryIndex.expiredKeys();
  }

  /** A batch has added rows to the expiry index, none of which is due before this stamp. */
  void added(long earliestMillis) {
    expiryIndex.added(earliestMillis);
    nextExpiryMillis = Math.min(nextExpiryMillis, earliestMillis);
  }

  /** Searches the engine. Nothing is removed from a shard that serves nothing. */
  void find(Optional<ShardState> state, Counters counters) {
    Optional<HashRange> own = state.filter(ShardState::isServing).map(ShardState::range);
    nextExpiryMillis = own.map(expiryIndex::nextMillis).orElse(StoredValue.NEVER);
    hasFrozenDeadlines =
        state
            .filter(shard -> shard.frozen().isPresent() && expiryIndex.hasRows(shard.range()))
            .isPresent();
    own.ifPresentOrElse(
        range -> changeIndex.findDue(range, counters.version(), counters.stampMillis()),
        changeIndex::pause);
  }
}
