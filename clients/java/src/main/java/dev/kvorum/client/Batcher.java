package dev.kvorum.client;

import dev.kvorum.client.Lane.Batch;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.Daemons;
import dev.kvorum.client.call.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Carries out the calls of a keyspace, blocking and asynchronous ones. Senders take what has
 * gathered in the {@link CallQueue} as batches; none waits for more. They start when they are
 * needed, and end when idle. Thread-safe; it neither sends nor completes a call under its lock.
 */
final class Batcher {
  private static final long IDLE_SECONDS = 30;
  private static final long CLOSE_NANOS = Duration.ofSeconds(70).toNanos();
  private static final long TICK_NANOS = Lane.PATIENCE_NANOS / 2;

  /** A long queue is searched less often for calls that are out of time. */
  private static final long SWEEP_NANOS_PER_CALL = 1000;

  private final KeyspaceCalls calls;
  private final CallQueue queue;
  private final ThreadPoolExecutor threads;
  private final Set<Thread> senders = new HashSet<>();

  /** Calls that were dropped as no thread could be started. They fail outside the lock. */
  private final Queue<QueuedCall> stranded = new ConcurrentLinkedQueue<>();

  private int startingSenders;
  private boolean isTicking;
  private long sweptAtNanos = System.nanoTime();
  private volatile boolean isClosed;

  Batcher(KeyspaceCalls calls) {
    this.calls = calls;
    queue = new CallQueue(calls.transport()::hasSpareConnections);
    threads =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            task ->
                Daemons.create(
                    "kvorum-sender-" + calls.keyspace(),
                    calls.settings().loader().or(ContextLoader.current()).around(task)));
  }

  /** A call that has nothing to wait for leaves at once, on this thread. */
  Reply run(BlockingCall call) {
    Optional<Batch> own = Optional.empty();
    boolean goesAlone = !call.mayWait();
    if (!goesAlone) {
      synchronized (this) {
        goesAlone = isClosed || queue.shouldGoAlone(call);
        if (!goesAlone) {
          own = queueNow().beginOrAdd(call);
          startThreads();
        }
      }
      failStranded();
    }
    if (!goesAlone && own.isEmpty()) {
      return call.await();
    }
    try {
      return call.runAlone();
    } finally {
      own.ifPresent(this::endInLane);
    }
  }

  /** From now on the other calls of its lane don't wait for the batch. */
  private void endInLane(Batch batch) {
    synchronized (this) {
      queueNow().end(batch);
      startThreads();
    }
    failStranded();
  }

  void submit(AsyncCall<?> call) {
    Optional<String> refusal = offer(call);
    if (refusal.isPresent()) {
      fail(List.of(call), refusal.get());
    }
    failStranded();
  }

  /** Returns why the call is refused, or nothing if it is queued. */
  private synchronized Optional<String> offer(AsyncCall<?> call) {
    if (isClosed) {
      return Optional.of(Transport.CLOSED);
    }
    if (!queueNow().offer(call)) {
      return Optional.of(
          "the queue of asynchronous calls has " + (CallQueue.BYTES_MAX >> 20) + " MiB");
    }
    startThreads();
    return Optional.empty();
  }

  private CallQueue queueNow() {
    return queue.at(System.nanoTime());
  }

  private void startThreads() {
    while (startingSenders < queue.dueLanes() && startingSenders + senders.size() < sendersMax()) {
      if (!tryStart(this::sendWhileDue)) {
        if (startingSenders + senders.size() == 0) { // else another sender takes the calls later
          stranded.addAll(queue.dropAll(call -> true));
          notifyAll();
        }
        return;
      }
      startingSenders++;
    }
    if (!isTicking && queue.waitingCalls() > 0) {
      isTicking = tryStart(this::tickWhileCallsWait);
    }
  }

  /** A sender that is queued for a locked key has no connection, so another may take its place. */
  private int sendersMax() {
    return calls.transport().connectionsMax() + calls.transport().callsQueuedForLocks();
  }

  /** The error must not reach a caller, as its call is queued and might still be sent. */
  private boolean tryStart(Runnable task) {
    try {
      threads.execute(task);
      return true;
    } catch (OutOfMemoryError noThread) {
      return false;
    }
  }

  private void failStranded() {
    for (QueuedCall call = stranded.poll(); call != null; call = stranded.poll()) {
      fail(List.of(call), "no thread can be started for it");
    }
  }

  private void sendWhileDue() {
    Optional<Batch> batch = takeFirst();
    while (batch.isPresent()) {
      send(batch.get());
      if (batch.get().joinsBlockingWrites()) {
        Thread.yield(); // on busy processors, the woken callers then get into the next batch
      }
      batch = takeAfter(batch.get());
    }
  }

  private synchronized Optional<Batch> takeFirst() {
    startingSenders--;
    senders.add(Thread.currentThread());
    return take();
  }

  private synchronized Optional<Batch> takeAfter(Batch ended) {
    queueNow().end(ended);
    return take();
  }

  private Optional<Batch> take() {
    Optional<Batch> batch = queueNow().take();
    if (batch.isEmpty()) {
      senders.remove(Thread.currentThread());
      notifyAll();
    }
    startThreads();
    return batch;
  }

  private void send(Batch batch) {
    try {
      if (batch.isSingleRequest()) {
        endAlone(batch.calls);
      } else {
        sendJoined(batch);
      }
    } catch (Throwable unexpected) {
      // Such as from the source of tokens. No call may stay open.
      List<QueuedCall> open = batch.calls.stream().filter(call -> !call.isFinished).toList();
      open.stream().filter(call -> !call.hasEnded()).forEach(call -> call.end(unexpected));
      finish(open);
    }
  }

  /**
   * Sends the calls as one batch. If that is rejected for being a batch, each call needs its own
   * request. Blocking calls then send it on their own threads, and asynchronous ones return to the
   * queue, so that a slow call doesn't hold up the others.
   */
  private void sendJoined(Batch batch) {
    boolean isBlocking = batch.lane.id.isBlocking();
    List<QueuedCall> alone =
        new BulkCall(calls, this::finish, () -> endInLane(batch), () -> isBlocking && isClosed)
            .run(batch.calls);
    if (isBlocking) {
      endAlone(alone);
    } else if (!alone.isEmpty()) {
      synchronized (this) {
        alone.forEach(queueNow()::addAgainAlone);
      }
    }
  }

  private void endAlone(List<QueuedCall> alone) {
    for (QueuedCall call : alone) {
      call.endAlone();
      finish(List.of(call));
    }
  }

  private void finish(List<QueuedCall> ended) {
    List<QueuedCall> dropped = new ArrayList<>();
    synchronized (this) {
      CallQueue now = queueNow();
      ended.forEach(call -> now.finish(call, dropped));
      startThreads();
    }
    ended.forEach(QueuedCall::complete);
    fail(dropped, "an earlier write of the key has an unknown outcome");
  }

  /** While senders wait for nodes, the calls behind them still leave, or end at their deadlines. */
  private void tickWhileCallsWait() {
    boolean goesOn;
    do {
      LockSupport.parkNanos(TICK_NANOS);
      goesOn = tick();
      failStranded();
    } while (goesOn);
  }

  private synchronized boolean tick() {
    long now = System.nanoTime();
    queue.at(now).tick();
    if (now - sweptAtNanos >= queue.waitingCalls() * SWEEP_NANOS_PER_CALL) {
      sweptAtNanos = now;
      List<QueuedCall> expired = queue.expire();
      if (!expired.isEmpty()) {
        String reason =
            "it has waited too long in the queue: limit the calls under way, or raise the timeout";
        if (!tryStart(() -> fail(expired, reason))) {
          stranded.addAll(expired);
        }
        notifyAll();
      }
    }
    startThreads();
    isTicking = queue.waitingCalls() > 0;
    return isTicking;
  }

  private static void fail(List<QueuedCall> neverSent, String reason) {
    for (QueuedCall call : neverSent) {
      call.end(new CallFailedException(reason), 0);
      call.complete();
    }
  }

  /**
   * Refuses new calls, and waits for the asynchronous ones, which their timeouts end. Blocking ones
   * end with their present attempt.
   */
  void close() {
    List<QueuedCall> blocking;
    synchronized (this) {
      isClosed = true;
      blocking = queue.dropAll(BlockingCall.class::isInstance);
    }
    fail(blocking, Transport.CLOSED);
    awaitSenders();
    threads.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
  }

  private synchronized void awaitSenders() {
    // A listener, or a callback on a direct executor, would wait for itself.
    if (senders.contains(Thread.currentThread())) {
      return;
    }
    long untilNanos = System.nanoTime() + CLOSE_NANOS;
    try {
      while ((!senders.isEmpty() || queue.waitingCalls() > 0)
          && untilNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, untilNanos - System.nanoTime());
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
