package dev.kvorum.kvnode.shard.route;

import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets the thread that creates it wait for one result from another thread. It parks without a
 * timeout, which is cheaper than with one: the code that gets the waiter must deliver a result by
 * the deadline.
 */
public final class ResultWaiter<T> implements Consumer<T> {

  private final Thread waiting = Thread.currentThread();
  private volatile @Nullable T result;

  /** Only the first result counts. */
  @Override
  public void accept(T first) {
    if (result == null) {
      result = first;
      if (!waiting.equals(Thread.currentThread())) {
        LockSupport.unpark(waiting);
      }
    }
  }

  /**
   * @throws Interrupted if the waiting thread is interrupted; the operation goes on without it
   */
  public T await() {
    T found = result;
    while (found == null) {
      LockSupport.park(this);
      found = result;
      if (found == null && Thread.interrupted()) {
        throw new Interrupted();
      }
    }
    return found;
  }

  /** The request's thread no longer waits; a write may still be applied. */
  static final class Interrupted extends RuntimeException {
    private static final long serialVersionUID = 1;

    Interrupted() {
      super("the server stops and can't wait for the outcome");
    }
  }
}
