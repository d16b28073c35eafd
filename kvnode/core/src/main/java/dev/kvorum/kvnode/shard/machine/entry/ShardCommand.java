package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardSettings;

/**
 * A change of the shard itself, which its leader proposes after meta has committed it: an entry of
 * kind {@link dev.kvorum.kvnode.raft.EntryKind#SHARD}.
 *
 * <p>Each command carries its epoch, and changes nothing in a shard that has reached this epoch
 * already. So a command that is proposed twice or late, by any former leader of the shard or of
 * meta, has no effect (safety rule 16).
 */
public sealed interface ShardCommand extends LogCommand {

  long epoch();

  /**
   * The shard owns a range, from now on and empty. This is a log entry and not part of the state
   * that a replica is opened with: that state may be lost and rebuilt from the log, when meta
   * already intends another range.
   */
  record Begin(long epoch, long shard, HashRange range) implements ShardCommand {}

  /** The upper part of this shard's range becomes a shard of its own, the child. */
  record Split(long epoch, ChildShard child) implements ShardCommand {}

  /**
   * The shard serves nothing until meta has completed or cancelled the merge (safety rule 21).
   *
   * @param operation the merge that it is frozen for
   */
  record Freeze(long epoch, long operation) implements ShardCommand {}

  /**
   * The merge was cancelled. This also holds if its freeze was not proposed yet: that freeze is
   * then too late and has no effect.
   */
  record Unfreeze(long epoch) implements ShardCommand {}

  /**
   * The shard takes over a neighbour with all its data.
   *
   * @param donor the neighbour, which stays frozen
   * @param range of the neighbour
   * @param frozenIndex of the neighbour's log at which it was frozen
   */
  record Absorb(long epoch, long donor, HashRange range, long frozenIndex)
      implements ShardCommand {}

  /** The shard gets other settings of its keyspace. */
  record Configure(long epoch, ShardSettings settings) implements ShardCommand {}

  /**
   * Each replica takes a view of its engine here, to be compared with those of the others. Meta
   * commits no step for it: its epoch is behind that of every shard, so it changes nothing.
   */
  record Compare() implements ShardCommand {
    @Override
    public long epoch() {
      return 0;
    }
  }
}
