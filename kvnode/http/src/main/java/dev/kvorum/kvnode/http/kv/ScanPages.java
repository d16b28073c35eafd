package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.RequestMemory;
import dev.kvorum.kvnode.http.common.ValueMemory;
import dev.kvorum.kvnode.shard.machine.ScanRequest;
import dev.kvorum.kvnode.shard.machine.ScanResult;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import java.util.Optional;

/** Reads pages of ranges within the node's memory for requests. Any thread. */
final class ScanPages {

  /** Memory for a page while the rows of several shards are merged. */
  private static final int GATHERED_BYTES = 6 << 20;

  private final KeyValueStore store;
  private final ValueMemory gathering;

  ScanPages(KeyValueStore store, HttpLimits limits, RequestMemory memory) {
    this.store = store;
    gathering = memory.stage(limits.requests().gatheredBytesMax(), 1);
  }

  /** Empty if there is no memory for the page in time. */
  Optional<ScanResult> read(String keyspace, ScanRequest request, long deadlineNanos) {
    // A small node gathers for one scan at a time, and that one may wait for an election.
    if (!gathering.reserveUntil(GATHERED_BYTES, deadlineNanos)) {
      return Optional.empty();
    }
    try {
      return Optional.of(store.scan(keyspace, request, deadlineNanos));
    } finally {
      gathering.release(GATHERED_BYTES);
    }
  }
}
