package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.shard.replica.line.Awaited;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The place of a request of this node in the line of a key. For the thread that has joined. */
public final class LinePlace implements JoinResult, AutoCloseable {

  private final NodeWaiters waiters;
  private final long ticket;
  private final Awaited awaited;
  private final Clock clock;
  private final long createdNanos;
  private final Thread thread = Thread.currentThread();
  private volatile boolean isCalled;
  private volatile boolean isLost;

  /** The replica that has the place, until the place is given up. */
  private Optional<Shard> leader = Optional.empty();

  LinePlace(NodeWaiters waiters, long ticket, Awaited awaited, Clock clock) {
    this.waiters = waiters;
    this.ticket = ticket;
    this.awaited = awaited;
    this.clock = clock;
    createdNanos = clock.nanos();
  }

  /** Whether the request should try now. */
  boolean isCalled() {
    return isCalled;
  }

  /** Whether the leader may have forgotten the place. */
  boolean isLost() {
    return isLost && !isCalled;
  }

  /**
   * Returns when the place is called or lost, or at a time.
   *
   * @param isCancelled ends the wait too. Whoever makes it true unparks this thread.
   */
  void await(long untilNanos, BooleanSupplier isCancelled) {
    for (long left = untilNanos - clock.nanos();
        left > 0 && !isCalled && !isLost && !isCancelled.getAsBoolean() && !thread.isInterrupted();
        left = untilNanos - clock.nanos()) {
      clock.parkNanos(this, left);
    }
  }

  /** The time that a put has waited includes the search for the leader. */
  Awaited awaited() {
    return awaited instanceof Awaited.Turn(byte[] key, long waitedNanos)
        ? new Awaited.Turn(key, waitedNanos + clock.nanos() - createdNanos)
        : awaited;
  }

  long ticket() {
    return ticket;
  }

  void setLeader(Shard replica) {
    leader = Optional.of(replica);
  }

  /** Any thread. */
  void call() {
    isCalled = true;
    wake();
  }

  /** Any thread. */
  void lose() {
    isLost = true;
    wake();
  }

  private void wake() {
    if (!thread.equals(Thread.currentThread())) {
      LockSupport.unpark(thread);
    }
  }

  /** Leaves the line for a put without a turn, which the leader must not take for a poller's. */
  void leaveForLastTry() {
    leave(true);
  }

  /** Leaves the line, and ends the turn of a put. */
  @Override
  public void close() {
    if (isCalled && awaited instanceof Awaited.Change) {
      leader = Optional.empty(); // the leader forgets it by itself
    }
    leave(false);
    waiters.remove(this);
  }

  private void leave(boolean triesOnceMore) {
    leader.ifPresent(replica -> waiters.sendLeave(replica, ticket, triesOnceMore));
    leader = Optional.empty();
  }
}
