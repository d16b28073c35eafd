package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.PeerResponseHandler;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.peer.PendingRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Cancels requests to other nodes at their deadline, or when their answer is no longer worth
 * waiting for, so that the waiting threads need no timers of their own.
 */
public final class DeadlineWatch implements Runnable {

  private static final long SWEEP_NANOS = 20_000_000;

  static final BooleanSupplier NEVER = () -> false;

  private record Watched(PendingRequest request, long deadlineNanos, BooleanSupplier isOver) {}

  private final Clock clock;
  private final Map<Long, Watched> requests = new ConcurrentHashMap<>();
  private final AtomicLong nextId = new AtomicLong();
  private volatile boolean stopping;

  /** There are no requests: {@link #add} wakes the thread. */
  private volatile boolean idle;

  private volatile @Nullable Thread thread;

  public DeadlineWatch(Clock clock) {
    this.clock = clock;
  }

  /** Sends a request to a node and waits for the response, until the deadline at most. */
  public PeerResponse await(Peers peers, long node, byte[] payload, long deadlineNanos) {
    return await(peers, node, payload, deadlineNanos, NEVER, UnaryOperator.identity());
  }

  /**
   * @param isOver ends the wait early; this watch's thread asks it every 20 ms
   * @param onArrival may replace the response before it waits for this thread; must not block
   */
  PeerResponse await(
      Peers peers,
      long node,
      byte[] payload,
      long deadlineNanos,
      BooleanSupplier isOver,
      UnaryOperator<PeerResponse> onArrival) {
    var answer = new ResultWaiter<PeerResponse>();
    PendingRequest request =
        peers.request(node, payload, response -> answer.accept(onArrival.apply(response)));
    return await(answer, new Watched(request, deadlineNanos, isOver));
  }

  /** Waits until a condition holds, or until the deadline. */
  void await(BooleanSupplier isOver, long deadlineNanos) {
    if (!isOver.getAsBoolean() && clock.nanos() - deadlineNanos < 0) {
      var end = new ResultWaiter<Boolean>();
      await(end, new Watched(() -> end.accept(true), deadlineNanos, isOver));
    }
  }

  private <T> T await(ResultWaiter<T> result, Watched watched) {
    long id = add(watched);
    try {
      return result.await();
    } finally {
      remove(id);
    }
  }

  /**
   * Sends a request to a node; the handler gets one response, at the deadline at the latest. It
   * must not block.
   */
  public void request(
      Peers peers, long node, byte[] payload, long deadlineNanos, PeerResponseHandler handler) {
    request(peers, node, payload, deadlineNanos, NEVER, handler);
  }

  void request(
      Peers peers,
      long node,
      byte[] payload,
      long deadlineNanos,
      BooleanSupplier isOver,
      PeerResponseHandler handler) {
    long id = nextId.getAndIncrement();
    var answered = new AtomicBoolean();
    PendingRequest request =
        peers.request(
            node,
            payload,
            response -> {
              answered.set(true);
              requests.remove(id);
              handler.answered(response);
            });
    if (!answered.get()) {
      requests.put(id, new Watched(request, deadlineNanos, isOver));
      wakeIfIdle();
      if (answered.get()) { // meanwhile
        requests.remove(id);
      }
    }
  }

  /**
   * Begins all calls at once, and returns their answers in the same order, by the deadline.
   *
   * @param begin gets a call and the consumer of its answer; it must not block
   * @param missing stands for an answer that hasn't come
   */
  public <C, A> List<A> awaitAll(
      List<C> calls, long deadlineNanos, BiConsumer<C, Consumer<A>> begin, Function<C, A> missing) {
    var answers = new AtomicReferenceArray<A>(calls.size());
    var open = new AtomicInteger(calls.size());
    Thread waiting = Thread.currentThread();
    for (int i = 0; i < calls.size(); i++) {
      int place = i;
      begin.accept(
          calls.get(i),
          answer -> {
            answers.set(place, answer);
            if (open.decrementAndGet() == 0) {
              LockSupport.unpark(waiting);
            }
          });
    }
    while (open.get() > 0 && clock.nanos() - deadlineNanos < 0) {
      parkUntil(deadlineNanos);
    }
    return IntStream.range(0, calls.size())
        .mapToObj(
            i -> Objects.requireNonNullElseGet(answers.get(i), () -> missing.apply(calls.get(i))))
        .toList();
  }

  /** Parks the calling thread until it is unparked, or up to 20 ms after a time. */
  public void parkUntil(long untilNanos) {
    Thread waiting = Thread.currentThread();
    long alarm = add(() -> LockSupport.unpark(waiting), untilNanos);
    LockSupport.park(this);
    remove(alarm);
  }

  /** Runs a task that doesn't block on this watch's thread, after a short pause. */
  void runSoon(Runnable task) {
    var _ = add(task::run, clock.nanos() + SWEEP_NANOS / 4);
  }

  /** Returns an id for {@link #remove}. */
  long add(PendingRequest request, long deadlineNanos) {
    return add(new Watched(request, deadlineNanos, NEVER));
  }

  private long add(Watched watched) {
    long id = nextId.getAndIncrement();
    requests.put(id, watched);
    wakeIfIdle();
    return id;
  }

  private void wakeIfIdle() {
    if (idle) {
      LockSupport.unpark(thread);
    }
  }

  void remove(long id) {
    requests.remove(id);
  }

  @Override
  public void run() {
    thread = Thread.currentThread();
    while (!stopping) {
      awaitRequests();
      clock.parkNanos(this, SWEEP_NANOS);
      long now = clock.nanos();
      requests.forEach(
          (id, watched) -> {
            if ((now - watched.deadlineNanos() >= 0 || watched.isOver().getAsBoolean())
                && requests.remove(id, watched)) {
              watched.request().cancel();
            }
          });
    }
  }

  private void awaitRequests() {
    idle = true;
    while (requests.isEmpty() && !stopping) {
      LockSupport.park(this);
    }
    idle = false;
  }

  public void stop() {
    stopping = true;
    LockSupport.unpark(thread);
  }
}
