package dev.kvorum.kvnode.shard.machine.query;

import dev.kvorum.kvnode.meta.shards.HistoryKeeps;

/** Which changes of a key a watch gets. */
public enum WatchedChanges {
  /** The state that the key has now: quick changes may come as one. */
  LATEST,

  /** Each put, deletion and expiry, in their order. */
  ALL;

  public HistoryKeeps needs() {
    return this == ALL ? HistoryKeeps.VALUES : HistoryKeeps.KEYS;
  }
}
