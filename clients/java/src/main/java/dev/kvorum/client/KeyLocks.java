package dev.kvorum.client;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** A fair lock within this client for each key that threads are working on. Thread-safe. */
final class KeyLocks {
  private final Map<ByteBuffer, KeyLock> inUse = new HashMap<>();

  private static final class KeyLock {
    final ReentrantLock lock = new ReentrantLock(true);
    int users;
  }

  /** Returns nothing if the deadline passes first, or the thread is interrupted. */
  <T> Optional<T> withLock(byte[] key, long deadlineNanos, Supplier<T> action) {
    ByteBuffer name = ByteBuffer.wrap(key);
    KeyLock entry = enter(name);
    try {
      if (!entry.lock.tryLock(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        return Optional.empty();
      }
      try {
        return Optional.of(action.get());
      } finally {
        entry.lock.unlock();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } finally {
      leave(name, entry);
    }
  }

  /**
   * As {@link #withLock}, with the locks of all keys.
   *
   * @param keys in ascending order, so that two threads don't wait for each other
   */
  <T> Optional<T> withLocks(List<byte[]> keys, long deadlineNanos, Supplier<T> action) {
    if (keys.isEmpty()) {
      return Optional.of(action.get());
    }
    List<byte[]> rest = keys.subList(1, keys.size());
    return withLock(keys.get(0), deadlineNanos, () -> withLocks(rest, deadlineNanos, action))
        .flatMap(result -> result);
  }

  /** Waits for the threads that have the key's lock or wait for it, at most until the deadline. */
  void awaitFree(byte[] key, long deadlineNanos) {
    withLock(key, deadlineNanos, () -> true);
  }

  private synchronized KeyLock enter(ByteBuffer name) {
    KeyLock entry = inUse.computeIfAbsent(name, unused -> new KeyLock());
    entry.users++;
    return entry;
  }

  private synchronized void leave(ByteBuffer name, KeyLock entry) {
    if (--entry.users == 0) {
      inUse.remove(name);
    }
  }
}
