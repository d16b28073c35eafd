package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.shard.machine.entry.FillPage;
import dev.kvorum.kvnode.shard.machine.entry.FillPosition;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;

/** Stores the pages of a survivor in the shard that succeeds it (safety rule D7). */
final class SurvivorPages {

  private SurvivorPages() {}

  /**
   * Returns false if the shard has that page already, or has been opened. The shard counts as
   * loading from its first page on, so that none of its keys expires before it has them all, and
   * their time.
   */
  static boolean store(FillPage page, ShardState shard, FillPosition position, Batch batch) {
    if (shard.epoch() != ShardDescriptor.FIRST_EPOCH || !position.awaits(page.fromKey())) {
      return false;
    }
    page.rows().forEach(row -> batch.put(row.key(), row.value()));
    batch.put(EngineKeys.FILL, page.after().encode());
    if (page.isFirst()) {
      ShardSettings loading = shard.settings().asLoading();
      batch.put(
          EngineKeys.SHARD,
          ShardState.begin(shard.shard(), shard.range(), shard.epoch(), loading).encode());
    }
    return true;
  }
}
