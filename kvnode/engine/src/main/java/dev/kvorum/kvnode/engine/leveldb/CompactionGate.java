package dev.kvorum.kvnode.engine.leveldb;

import java.io.InterruptedIOException;
import java.util.concurrent.CountDownLatch;

/** Blocks all threads except the one that created the gate, until it is opened. */
final class CompactionGate {

  private final Thread maker = Thread.currentThread();
  private final CountDownLatch closed = new CountDownLatch(1);

  void release() {
    closed.countDown();
  }

  void pass() throws InterruptedIOException {
    if (Thread.currentThread() == maker) {
      return;
    }
    try {
      closed.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while a table was opened");
    }
  }
}
