package dev.kvorum.kvnode.engine.disk;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the users of a native object. The last one that releases it closes it.
 *
 * <p>Otherwise a thread could close the handle while a get is inside native code, and the process
 * would crash.
 */
public final class ReferenceCount {

  private final AtomicLong users = new AtomicLong(1);
  private final Runnable whenUnused;

  /** Begins with one user: the caller that opened the object. */
  public ReferenceCount(Runnable whenUnused) {
    this.whenUnused = whenUnused;
  }

  /** Returns false once the object is closed, and from then on always. */
  public boolean tryAcquire() {
    long now;
    do {
      now = users.get();
      if (now == 0) {
        return false;
      }
    } while (!users.compareAndSet(now, now + 1));
    return true;
  }

  public void release() {
    if (users.decrementAndGet() == 0) {
      whenUnused.run();
    }
  }

  public boolean isUsed() {
    return users.get() > 0;
  }
}
