package dev.kvorum.kvnode.cli.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * Drives many connections on one thread, until none has a request left. An operation takes two
 * system calls at most, as servers on the same machine lack the processor time that the client
 * uses.
 */
final class EventLoop implements Runnable {

  private static final long MILLI_NANOS = Duration.ofMillis(1).toNanos();

  /** A selector waits for whole milliseconds only; for shorter waits it is polled. */
  private static final long SHORT_WAIT_NANOS = Duration.ofNanos(50_000).toNanos();

  private static final long EXPIRE_EVERY_NANOS = Duration.ofMillis(100).toNanos();

  private final List<BenchConnection> connections;
  private final Duration timeout;
  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>((one, other) -> Long.signum(one.nanos() - other.nanos()));
  private int active;

  EventLoop(List<BenchConnection> connections, Duration timeout) {
    this.connections = connections;
    this.timeout = timeout;
    this.active = connections.size();
  }

  /** A connection that goes on later: with a request that isn't due yet, or to connect again. */
  private record Timer(long nanos, BenchConnection connection, Optional<BenchRequest> request) {}

  @Override
  public void run() {
    try (Selector selector = Selector.open()) {
      connections.forEach(benchConnection -> proceed(benchConnection, selector));
      long expireAt = System.nanoTime() + EXPIRE_EVERY_NANOS;
      while (active > 0) {
        waitForSomething(selector, expireAt);
        runDueTimers(selector);
        if (System.nanoTime() - expireAt >= 0) {
          expire(selector);
          expireAt += EXPIRE_EVERY_NANOS;
        }
      }
    } catch (IOException noSelector) {
      throw new UncheckedIOException(noSelector);
    }
  }

  private void waitForSomething(Selector selector, long expireAt) throws IOException {
    Timer next = timers.peek();
    long until = next == null || expireAt - next.nanos() < 0 ? expireAt : next.nanos();
    long wait = until - System.nanoTime();
    int ready = wait >= MILLI_NANOS ? selector.select(wait / MILLI_NANOS) : selector.selectNow();
    if (ready == 0 && wait > 0 && wait < MILLI_NANOS) {
      LockSupport.parkNanos(Math.min(wait, SHORT_WAIT_NANOS));
      selector.selectNow();
    }
    long now = System.nanoTime();
    for (SelectionKey key : selector.selectedKeys()) {
      BenchConnection benchConnection = (BenchConnection) key.attachment();
      boolean wasFree = benchConnection.isFree();
      benchConnection.ready(now);
      if (!wasFree) {
        proceed(benchConnection, selector);
      }
    }
    selector.selectedKeys().clear();
  }

  private void runDueTimers(Selector selector) {
    for (Timer due = timers.peek();
        due != null && due.nanos() - System.nanoTime() <= 0;
        due = timers.peek()) {
      timers.remove();
      BenchConnection benchConnection = due.connection();
      due.request().ifPresent(benchRequest -> benchConnection.begin(benchRequest, selector));
      proceed(benchConnection, selector);
    }
  }

  private void expire(Selector selector) {
    long now = System.nanoTime();
    for (BenchConnection benchConnection : connections) {
      if (!benchConnection.isFree()) {
        benchConnection.expire(now, timeout);
        proceed(benchConnection, selector);
      }
    }
  }

  /** Gives a free connection its next request, now or when it is due. */
  private void proceed(BenchConnection benchConnection, Selector selector) {
    while (benchConnection.isFree()) {
      if (benchConnection.notBeforeNanos() - System.nanoTime() > 0) {
        timers.add(new Timer(benchConnection.notBeforeNanos(), benchConnection, Optional.empty()));
        return;
      }
      Optional<BenchRequest> job = benchConnection.requestSource().next();
      if (job.isEmpty()) {
        benchConnection.close();
        active--;
        return;
      }
      if (job.get().startNanos() - System.nanoTime() > 0) {
        timers.add(new Timer(job.get().startNanos(), benchConnection, job));
        return;
      }
      benchConnection.begin(job.get(), selector);
    }
  }
}
