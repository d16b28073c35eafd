package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.HashRange;

/** All that a shard remembers so that repeated writes are applied once. */
record RequestTables(DedupeTable keys, WriterTable writers) {
  RequestTables() {
    this(new DedupeTable(), new WriterTable());
  }

  void reload(Engine engine, HashRange range) {
    keys.reload(engine, range);
    writers.reload(engine, range);
  }

  long heapBytes() {
    return keys.heapBytes() + writers.heapBytes();
  }

  /** The stamp at which the oldest record expires. */
  long nextExpiryMillis() {
    return Math.min(keys.nextExpiryMillis(), writers.nextExpiryMillis());
  }

  void expire(long stampMillis, Batch batch) {
    keys.expire(stampMillis, batch);
    writers.expire(stampMillis, batch);
  }

  void shift(long millis, Batch batch) {
    keys.shift(millis, batch);
    writers.shift(millis, batch);
  }

  /** An idempotency key goes to the side of its partition, a writer to both. */
  void split(HashRange kept, HashRange child, Batch batch) {
    keys.keepOnly(kept);
    writers.copyTo(child.from(), batch);
  }

  void absorb(RequestTables donor, long ownMillis, long donorMillis, Batch batch) {
    keys.absorb(donor.keys, ownMillis, donorMillis, batch);
    writers.absorb(donor.writers, ownMillis, donorMillis, batch);
  }
}
