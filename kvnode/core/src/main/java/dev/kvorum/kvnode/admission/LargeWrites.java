package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.PoolSize;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Limits the bytes of large writes that a shared node has under way. {@link ShardWrites} would
 * react too late: it notices a queue only when writes end, and one burst of large writes is seconds
 * of work for the shards. A touch counts with the value that it rewrites. Any thread.
 */
final class LargeWrites implements WriteStage {
  private static final int SMALL_BYTES = 16 << 10;
  private static final int BYTES_MAX = 4 << 20;

  /**
   * More writes at a time raise a heavy user's throughput only a little. They lengthen the queues
   * of the replicas and disks, in which a light user's requests wait behind them.
   */
  private static final int BYTES_MAX_IF_UNEVEN = 1 << 20;

  /**
   * So many writes with touches may be under way uncounted. Leases are usually renewed one at a
   * time, and then need no read of their values.
   */
  private static final int UNMEASURED_MAX = 2;

  private final Sharing sharing;
  private final RewrittenValues rewritten;
  private final Semaphore unmeasured = new Semaphore(UNMEASURED_MAX);
  private final FairPool pool;
  private final Clock clock;

  /** The oldest write comes first. */
  private final Map<FairPool.Turn, Long> beganNanos =
      Collections.synchronizedMap(new LinkedHashMap<>());

  LargeWrites(Sharing sharing, RewrittenValues rewritten, HeapBudget heap, Clock clock) {
    this.rewritten = rewritten;
    this.sharing = sharing;
    this.clock = clock;
    pool =
        new FairPool(
            heap.ledger("write-bytes"),
            PoolSize.ofPlaces(BYTES_MAX, BYTES_MAX / PoolSize.RESERVE_PART),
            clock);
  }

  @Override
  public boolean counts(Write write) {
    return sharing.isShared()
        && (valueBytes(write.command()) > SMALL_BYTES || RewrittenValues.hasTouch(write.command()));
  }

  @Override
  public List<Outcome.OfWrite> admit(Write write, Function<Write, List<Outcome.OfWrite>> next) {
    int bytes = valueBytes(write.command());
    if (!RewrittenValues.hasTouch(write.command())) {
      return admitBytes(write, bytes, next);
    }
    if (!unmeasured.tryAcquire()) {
      return admitBytes(write, bytes + rewritten.bytes(write), next);
    }
    try {
      return admitBytes(write, bytes, next);
    } finally {
      unmeasured.release();
    }
  }

  private List<Outcome.OfWrite> admitBytes(
      Write write, int bytes, Function<Write, List<Outcome.OfWrite>> next) {
    if (bytes <= SMALL_BYTES) {
      return next.apply(write);
    }
    pool.limitTo(sharing.isUneven() ? BYTES_MAX_IF_UNEVEN : BYTES_MAX);
    FairPool.Turn turn = pool.enqueue(Requester.current(), bytes);
    try (turn) {
      if (!turn.await(write.waitUntilNanos())) {
        return write.refused(new Outcome.Busy(Limit.LARGE_WRITES));
      }
      beganNanos.put(turn, clock.nanos());
      return next.apply(write);
    } finally {
      beganNanos.remove(turn);
    }
  }

  /** A write that is stuck no longer counts: it must not keep the writes of other shards out. */
  void tick(long nowNanos) {
    List<FairPool.Turn> stuck = new ArrayList<>();
    beganNanos.forEach(
        (turn, began) -> {
          if (nowNanos - began >= ShardWrites.STUCK_NANOS) {
            stuck.add(turn);
          }
        });
    stuck.forEach(FairPool.Turn::close);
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
