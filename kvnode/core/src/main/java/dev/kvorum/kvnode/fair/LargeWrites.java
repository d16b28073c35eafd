package dev.kvorum.kvnode.fair;

import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.replica.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Limits the bytes of large writes that a shared node has under way. A {@link QueueLimit} comes too
 * late for them: one burst is seconds of work for the shards. Any thread.
 */
final class LargeWrites {
  private static final int SMALL_BYTES = 16 << 10;
  private static final int BYTES_MAX = 4 << 20;

  private final FairPool pool;
  private final Clock clock;
  private final Map<FairPool.Turn, Long> beganNanos = new ConcurrentHashMap<>();

  LargeWrites(HeapBudget heap, Clock clock) {
    this.clock = clock;
    pool =
        new FairPool(
            heap.ledger("write-bytes"),
            PoolSize.ofPlaces(BYTES_MAX, BYTES_MAX / PoolSize.RESERVE_PART),
            clock);
  }

  /** Empty also if it gets no turn in half of its time. */
  <T> Optional<T> send(Command command, long deadlineNanos, Supplier<Optional<T>> write) {
    int bytes = valueBytes(command);
    if (bytes <= SMALL_BYTES) {
      return write.get();
    }
    FairPool.Turn turn = pool.enqueue(Requester.current(), bytes);
    try (turn) {
      if (!turn.await(deadlineNanos - (deadlineNanos - clock.nanos()) / 2)) {
        return Optional.empty();
      }
      beganNanos.put(turn, clock.nanos());
      return write.get();
    } finally {
      beganNanos.remove(turn);
    }
  }

  /** A write that is stuck must not keep those of other shards out. */
  void tick(long nowNanos) {
    beganNanos.forEach(
        (turn, began) -> {
          if (nowNanos - began >= ShardQueues.STUCK_NANOS) {
            turn.close();
          }
        });
  }

  private static int valueBytes(Command command) {
    return switch (command) {
      case Command.Write write -> write.valueBytes();
      case WriteGroup group -> group.writes().stream().mapToInt(Transaction.Op::valueBytes).sum();
      case Transaction transaction ->
          transaction.operations().stream().mapToInt(Transaction.Op::valueBytes).sum();
    };
  }
}
