package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.shard.machine.RecordSizes;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;

/**
 * The writers and idempotency keys whose records this node has counted, as hashes in a table of a
 * fixed size. One counts as new again when its count ends, or if it was pushed out. Thread-safe.
 */
final class RecentRequestIds {
  static final int SLOT_BYTES = 2 * Integer.BYTES + Long.BYTES + 2 * Short.BYTES;

  /** A hash is in one of so many slots. */
  private static final int WINDOW = 32;

  private static final long KEPT_MINUTES = RecordSizes.KEPT.toMinutes();
  private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

  /** By how much a record may become larger than it was counted. */
  record Growth(boolean isNew, int operations) {}

  private final int[] hashes;
  private final int[] firstMinutes;

  /** Operations that the record has room for; 0 in an empty slot. */
  private final short[] counted;

  // A writer's latest request, and its operations so far. They may come in several writes.
  private final long[] sequences;
  private final short[] used;

  RecentRequestIds(int capacity) {
    int slots = capacity + WINDOW;
    hashes = new int[slots];
    firstMinutes = new int[slots];
    counted = new short[slots];
    sequences = new long[slots];
    used = new short[slots];
  }

  /** A write takes the room that its record has. */
  synchronized Growth begin(long shard, RequestId id, int operations, long minute) {
    long hash = hash(shard, id);
    int slot = find(hash);
    if (!isCurrent(slot, hash, minute)) {
      return new Growth(true, operations);
    }
    if (!(id instanceof WriterRequest request)) {
      return new Growth(false, 0);
    }
    if (request.sequence() > sequences[slot]) {
      sequences[slot] = request.sequence();
      used[slot] = 0;
    }
    int wanted = plus(used[slot], operations);
    used[slot] = (short) Math.min(wanted, counted[slot]);
    return new Growth(false, wanted - used[slot]);
  }

  /** The write may have been applied, and its growth is counted. */
  synchronized void grow(long shard, RequestId id, Growth growth, long minute) {
    long hash = hash(shard, id);
    int slot = find(hash);
    if (!isCurrent(slot, hash, minute)) {
      hashes[slot] = upperHalf(hash);
      firstMinutes[slot] = Math.toIntExact(minute);
      sequences[slot] = id instanceof WriterRequest request ? request.sequence() : 0;
      counted[slot] = 0;
      used[slot] = 0;
    }
    counted[slot] = plus(counted[slot], growth.operations());
    used[slot] = plus(used[slot], growth.operations());
  }

  private static short plus(int operations, int more) {
    return (short) Math.min(operations + more, Transaction.OPERATIONS_MAX);
  }

  /** Each shard has its own record of an id. */
  private static long hash(long shard, RequestId id) {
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

  /** The slot of a hash, or else an empty one, or else the oldest. */
  private int find(long hash) {
    int first = Math.floorMod(hash, hashes.length - WINDOW + 1);
    int oldest = first;
    for (int slot = first; slot < first + WINDOW; slot++) {
      if (counted[slot] == 0 || hashes[slot] == upperHalf(hash)) {
        return slot;
      }
      oldest = firstMinutes[slot] < firstMinutes[oldest] ? slot : oldest;
    }
    return oldest;
  }

  private boolean isCurrent(int slot, long hash, long minute) {
    return counted[slot] > 0
        && hashes[slot] == upperHalf(hash)
        && minute - firstMinutes[slot] <= KEPT_MINUTES;
  }

  private static int upperHalf(long hash) {
    return (int) (hash >>> Integer.SIZE);
  }
}
