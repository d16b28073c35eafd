package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.shard.machine.RecordSizes;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The writers and idempotency keys that have passed this node lately, as hashes in a table of a
 * fixed size. It may forget one, which then counts as new. Any thread, without a lock.
 */
final class RecentRequestIds {

  /** A hash is in one of so many slots. */
  private static final int WINDOW = 32;

  // A slot has a part of the hash, the number of operations, and the minute of the last use.
  private static final long HASH_MASK = -1L << 26;
  private static final int OPERATIONS_SHIFT = 16;
  private static final int MINUTE_MASK = (1 << OPERATIONS_SHIFT) - 1;

  private static final long KEPT_MINUTES = RecordSizes.KEPT.toMinutes();
  private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

  private final AtomicLongArray slots;

  RecentRequestIds(int capacity) {
    slots = new AtomicLongArray(capacity + WINDOW);
  }

  /** Each shard has its own record of an id. */
  static long hash(long shard, RequestId id) {
    long hash = mix(0, shard);
    switch (id) {
      case WriterRequest request ->
          hash = mix(mix(hash, request.writer().high()), request.writer().low());
      case IdempotencyKey(byte[] bytes) -> {
        for (byte each : bytes) {
          hash = mix(hash, each);
        }
      }
    }
    return hash;
  }

  private static long mix(long hash, long value) {
    long product = (hash + value + 1) * GOLDEN_RATIO;
    return product ^ (product >>> 32);
  }

  /** Of the largest request with this id; 0 if there was none. */
  int operations(long hash, long minute) {
    long slot = slots.get(find(hash, minute));
    return has(slot, hash) && age(slot, minute) <= KEPT_MINUTES
        ? (int) (slot & ~HASH_MASK) >>> OPERATIONS_SHIFT
        : 0;
  }

  void remember(long hash, int operations, long minute) {
    slots.lazySet(
        find(hash, minute),
        (hash & HASH_MASK) | ((long) operations << OPERATIONS_SHIFT) | (minute & MINUTE_MASK));
  }

  /** The slot of a hash, or else an empty one, or else the oldest. */
  private int find(long hash, long minute) {
    int first = Math.floorMod(hash, slots.length() - WINDOW + 1);
    int oldest = first;
    for (int i = first; i < first + WINDOW; i++) {
      long slot = slots.get(i);
      if (slot == 0 || has(slot, hash)) {
        return i;
      }
      if (age(slot, minute) > age(slots.get(oldest), minute)) {
        oldest = i;
      }
    }
    return oldest;
  }

  private static boolean has(long slot, long hash) {
    return ((slot ^ hash) & HASH_MASK) == 0;
  }

  private static long age(long slot, long minute) {
    return (minute - slot) & MINUTE_MASK;
  }
}
