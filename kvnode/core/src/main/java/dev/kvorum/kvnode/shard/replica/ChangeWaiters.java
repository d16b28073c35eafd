package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.shard.machine.ChangeListener;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Threads that wait for changes of some keys. Only those are woken that want a key, so that many
 * watches cost little where each wants few keys.
 */
public final class ChangeWaiters implements ChangeListener {
  private final Clock clock;
  private final AtomicLong lastId = new AtomicLong();

  /** In the order of their ids, which makes the simulation repeatable. */
  private final Map<Long, Waiter> waiting = new ConcurrentSkipListMap<>();

  /** The version that all waiters were told of. */
  private volatile long told;

  private volatile boolean closed;

  ChangeWaiters(Clock clock) {
    this.clock = clock;
  }

  /**
   * How a wait has ended.
   *
   * @param unchangedUpTo none of the keys has changed up to this version since the wait was begun
   * @param timedOut whether none has changed at all until the time had passed
   */
  public record WaitResult(long unchangedUpTo, boolean timedOut) {}

  @Override
  public void changed(List<byte[]> keys, long version) {
    for (Waiter waiter : waiting.values()) {
      if (waiter.wantsOneOf(keys)) {
        waiter.wake(told);
      }
    }
    told = version;
  }

  @Override
  public void reset(long version) {
    waiting.values().forEach(waiter -> waiter.wake(told));
    told = version;
  }

  /** No change follows. */
  void close() {
    closed = true;
    waiting.values().forEach(waiter -> LockSupport.unpark(waiter.thread));
  }

  /**
   * Begins to wait for changes of a range of keys. Called before the engine is read: so each change
   * is in the engine by then, or wakes the thread.
   */
  public Waiter begin(KeyRange keys) {
    var waiter = new Waiter(keys, lastId.incrementAndGet());
    waiting.put(waiter.id, waiter);
    return waiter;
  }

  /** One thread that waits once. */
  public final class Waiter implements AutoCloseable {
    private final Thread thread = Thread.currentThread();
    private final KeyRange keys;
    private final long id;
    private volatile @Nullable WaitResult result;

    private Waiter(KeyRange keys, long id) {
      this.keys = keys;
      this.id = id;
    }

    private boolean wantsOneOf(List<byte[]> changed) {
      for (byte[] key : changed) {
        if (keys.contains(key)) {
          return true;
        }
      }
      return false;
    }

    private void wake(long unchangedUpTo) {
      if (result == null) {
        result = new WaitResult(unchangedUpTo, false);
        LockSupport.unpark(thread);
      }
    }

    /** Waits until one of the keys may have changed, or the time has passed. */
    public WaitResult await(long untilNanos) {
      for (long left = untilNanos - clock.nanos();
          left > 0 && result == null && !closed && !thread.isInterrupted();
          left = untilNanos - clock.nanos()) {
        clock.parkNanos(this, left);
      }
      long last = told; // before the look at the result: this was told of all up to here
      WaitResult found = result;
      return found == null ? new WaitResult(last, true) : found;
    }

    @Override
    public void close() {
      waiting.remove(id);
    }
  }
}
