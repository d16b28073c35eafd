package dev.kvorum.kvnode.shard.replica.context;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.raft.RaftCore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory for log entries that all replicas of a node hold. When more than half of it is
 * used, replicas drop the entries that they can read from disk again.
 *
 * <p>Most entries belong to current requests, whose number is limited at the HTTP and peer ports.
 * But a client that has timed out leaves its entry behind. Without this limit:
 *
 * <ol>
 *   <li>Clients write faster than the leader's disk.
 *   <li>Writes that have timed out still wait for the disk, and the next requests wait behind them.
 *   <li>The leader runs out of memory, and then the next leader.
 * </ol>
 */
public final class EntryMemory {

  private final long bytesMax;
  private final HeapAccount account;

  /** Without the index of the log, which shares the account and has its own limit. */
  private final AtomicLong usedBytes = new AtomicLong();

  public EntryMemory(long bytesMax, HeapAccount account) {
    this.account = account;
    this.bytesMax = bytesMax;
  }

  /** Thread-safe. */
  public boolean isFull() {
    return freeBytes() <= 0;
  }

  private long freeBytes() {
    return Math.min(account.freeBytes(), bytesMax - usedBytes.get());
  }

  /** The memory used by one replica. Used on the replica thread. */
  public final class Part {
    private long counted;

    /** Counts a proposed entry at once; all other changes are counted at the next tick. */
    public void proposed(int entryBytes) {
      count(counted + entryBytes);
    }

    public void tick(RaftCore core) {
      count(core.trimCache(usedBytes.get() < freeBytes() ? Integer.MAX_VALUE : 0));
    }

    /** The replica was closed. */
    public void end() {
      count(0);
    }

    private void count(long now) {
      account.add(now - counted);
      usedBytes.addAndGet(now - counted);
      counted = now;
    }
  }
}
