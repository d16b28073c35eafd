package dev.kvorum.client;

import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;

/**
 * Carries out the queued calls of a keyspace. Up to four threads each send what has gathered
 * meanwhile as one batch; none waits for more. They start when they are needed, and end when idle.
 * Thread-safe; it neither sends nor completes a future under its lock.
 */
final class Batcher {
  /** Daemon threads that end when idle. It makes up for one that waits for a future. */
  static final Executor SHARED_POOL =
      new ForkJoinPool(
          Math.max(4, Runtime.getRuntime().availableProcessors()),
          ForkJoinPool.defaultForkJoinWorkerThreadFactory,
          null,
          true);

  private static final int SENDERS_MAX = 4;
  private static final long IDLE_NANOS = Duration.ofSeconds(30).toNanos();
  private static final long CLOSE_NANOS = Duration.ofSeconds(70).toNanos();
  private static final Executor NEXT_SWEEP =
      CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, SHARED_POOL);

  private final KeyspaceCalls calls;
  private final CallQueue queue = new CallQueue();
  private final Set<Thread> senders = new HashSet<>();
  private int idleSenders;
  private boolean isSweepDue;
  private boolean isClosed;

  Batcher(KeyspaceCalls calls) {
    this.calls = calls;
  }

  void submit(QueuedCall<?> call) {
    String refusal;
    synchronized (this) {
      if (!isClosed && queue.add(call)) {
        wakeSender();
        scheduleSweep();
        return;
      }
      refusal =
          isClosed
              ? Transport.CLOSED
              : "the queue of asynchronous calls has " + (CallQueue.BYTES_MAX >> 20) + " MiB";
    }
    fail(List.of(call), refusal);
  }

  private void wakeSender() {
    if (!queue.hasReady()) {
      return;
    }
    if (idleSenders > 0) {
      notifyAll();
    } else if (senders.size() < SENDERS_MAX) {
      senders.add(Daemons.start("kvorum-sender-" + calls.keyspace(), this::sendUntilIdle));
    }
  }

  private void sendUntilIdle() {
    for (List<QueuedCall<?>> batch = take(); !batch.isEmpty(); batch = take()) {
      try {
        List<QueuedCall<?>> alone =
            batch.size() == 1 ? batch : new BulkCall(calls, this::finish).run(batch);
        alone.forEach(this::sendAlone);
      } catch (Throwable unexpected) {
        // Such as from the source of tokens. No future may stay open.
        List<QueuedCall<?>> open = batch.stream().filter(call -> !call.isFinished).toList();
        open.stream().filter(call -> !call.hasEnded()).forEach(call -> call.end(unexpected));
        finish(open);
      }
    }
  }

  /** Returns no calls when the thread is to end. */
  private synchronized List<QueuedCall<?>> take() {
    long idleUntilNanos = System.nanoTime() + IDLE_NANOS;
    while (true) {
      List<QueuedCall<?>> batch = queue.take();
      if (!batch.isEmpty()) {
        wakeSender();
        return batch;
      }
      idleSenders++;
      boolean goesOn = !isClosed && await(idleUntilNanos);
      idleSenders--;
      if (!goesOn && !queue.hasReady()) {
        senders.remove(Thread.currentThread());
        notifyAll();
        return batch;
      }
    }
  }

  private void sendAlone(QueuedCall<?> call) {
    try {
      call.end(calls.run(call.operation, call.begun));
    } catch (KvorumException failed) {
      call.end(failed);
    }
    finish(List.of(call));
  }

  private void finish(List<QueuedCall<?>> ended) {
    List<QueuedCall<?>> dropped = new ArrayList<>();
    synchronized (this) {
      ended.forEach(call -> queue.finish(call, dropped));
      wakeSender();
    }
    ended.forEach(QueuedCall::complete);
    fail(dropped, "an earlier write of the key has an unknown outcome");
  }

  /** While all senders wait for nodes, queued calls still end at their deadlines. */
  private void scheduleSweep() {
    if (!isSweepDue && !queue.isEmpty()) {
      isSweepDue = true;
      NEXT_SWEEP.execute(this::sweep);
    }
  }

  private void sweep() {
    List<QueuedCall<?>> expired;
    synchronized (this) {
      expired = queue.expire(System.nanoTime());
      isSweepDue = false;
      scheduleSweep();
    }
    fail(
        expired,
        "it has waited too long in the queue: limit the calls under way, or raise the timeout");
  }

  private void fail(List<QueuedCall<?>> neverSent, String reason) {
    for (QueuedCall<?> call : neverSent) {
      call.end(calls.failed(call.begun, 0, new CallFailedException(reason)));
      call.complete();
    }
  }

  /** Refuses new calls, and waits for the others, which their timeouts end. */
  synchronized void close() {
    isClosed = true;
    notifyAll();
    long untilNanos = System.nanoTime() + CLOSE_NANOS;
    // A listener, or a callback on a direct executor, would wait for itself.
    boolean mayWait = !senders.contains(Thread.currentThread());
    while (!senders.isEmpty() && mayWait) {
      mayWait = await(untilNanos);
    }
  }

  /** Returns false if the time is over or the thread is interrupted. */
  @SuppressWarnings("WaitNotInLoop") // its callers loop
  private boolean await(long untilNanos) {
    try {
      TimeUnit.NANOSECONDS.timedWait(this, untilNanos - System.nanoTime());
      return untilNanos - System.nanoTime() > 0;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
