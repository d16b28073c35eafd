package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.cpu.AdaptiveYield;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The thread of the log: runs its duty cycle while there is work and sleeps otherwise.
 *
 * <p>It has to be a platform thread, because a force pins the carrier of a virtual one. {@link
 * #run} throws at the first failure, and the thread's uncaught exception handler ends the process.
 */
public final class WalWriter implements Runnable {

  private final Wal wal;
  private final AdaptiveYield adaptiveYield = new AdaptiveYield();

  /** Held by the thread that currently acts as the writer. */
  private final ReentrantLock duty = new ReentrantLock();

  private volatile boolean stopping;

  public WalWriter(Wal wal) {
    this.wal = wal;
  }

  @Override
  public void run() {
    while (!stopping) {
      if (doWork() == 0) {
        sleep();
      }
    }
    runAsWriter(
        writeAll -> {
          writeAll.run();
          close();
        });
  }

  /**
   * Makes the calling thread the writer during a task. The task gets a function that writes all
   * waiting appends. This is for a thread that waits for its own appends: it saves waking this
   * writer's thread. An interrupt of the calling thread during this ends the log.
   */
  public void runAsWriter(Consumer<Runnable> task) {
    duty.lock();
    try {
      task.accept(this::writeAll);
    } finally {
      duty.unlock();
      wal.writerWakeup().wake(); // for later appends
    }
  }

  /**
   * Stops the writer: it writes and acknowledges all earlier appends and closes the log, and {@link
   * #run} returns. Any thread may call this.
   */
  public void stop() {
    stopping = true;
    wal.writerWakeup().wake();
  }

  private int doWork() {
    duty.lock();
    try {
      int work = wal.doWork(System.nanoTime());
      adaptiveYield.noteBatch(work);
      return work;
    } finally {
      duty.unlock();
    }
  }

  /**
   * Writes all waiting appends that the disk has room for. Allocation and cleaning get only one
   * step for each batch, so that the caller doesn't wait for them.
   */
  private void writeAll() {
    do {
      wal.doWork(System.nanoTime());
    } while (wal.hasWaiting() && !wal.waitsForRoom());
  }

  private void sleep() {
    wal.writerWakeup().await(() -> wal.idle() && !stopping, wal.nanosToForce(System.nanoTime()));
    // Lets the threads run first that the last batch has woken, so that their next appends join
    // this batch.
    adaptiveYield.run();
  }

  private void close() {
    try {
      wal.close();
    } catch (IOException e) {
      throw new WalFailedException("the log can't be closed", e);
    }
  }
}
