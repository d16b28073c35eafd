package dev.kvorum.client.call;

import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/** What the calls of one client share. Making one opens nothing. Thread-safe. */
public final class Transport implements AutoCloseable {
  public static final String CLOSED = "the client is closed";
  public static final String INTERRUPTED = "the thread is interrupted";

  final TransportSettings settings;
  final ConnectionPool pool;
  final LongSupplier wallMillis;
  private final WriterPool writers;

  /** How many final answers that are not a node's a call passes over, for another endpoint. */
  final int foreignAnswersMax;

  final LockWaits lockWaits;

  /**
   * One for each call under way that is not queued in {@link #lockWaits}. They bound the
   * connections.
   */
  private final Semaphore slots;

  private final Set<Runnable> closeActions = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isClosing = new AtomicBoolean();
  private final CountDownLatch endOfPauses = new CountDownLatch(1);
  private volatile boolean isClosed;
  private volatile boolean retriesOnlyInDoubt;

  public Transport(TransportSettings settings) {
    this(settings, System::nanoTime, System::currentTimeMillis);
  }

  Transport(TransportSettings settings, LongSupplier poolClock, LongSupplier wallMillis) {
    this(
        settings,
        new WriterPool(),
        new ConnectionPool(settings.endpoints(), settings.connectionsMax(), poolClock),
        0,
        wallMillis);
  }

  Transport(
      TransportSettings settings,
      WriterPool writers,
      ConnectionPool pool,
      int foreignAnswersMax,
      LongSupplier wallMillis) {
    this.wallMillis = wallMillis;
    this.foreignAnswersMax = foreignAnswersMax;
    this.settings = settings;
    this.writers = writers;
    this.pool = pool;
    slots = new Semaphore(settings.connectionsMax(), true);
    lockWaits = new LockWaits(settings.connectionsMax());
  }

  /**
   * Another transport with one connection of its own, which other calls can't hold up. It passes
   * over an endpoint that is no node, as a lock must not be lost by one. Its owner closes it.
   *
   * @param attemptTime after which a silent node is given up for the next
   */
  public Transport dedicated(Duration attemptTime) {
    return new Transport(
        new TransportSettings(
            settings.endpoints(),
            settings.token(),
            1,
            attemptTime,
            settings.failsWhenUnreachable()),
        writers,
        pool.dedicated(),
        settings.endpoints().size() - 1,
        wallMillis);
  }

  /**
   * Waits until fewer calls are under way than there may be connections.
   *
   * @param deadlineNanos of the call, a time of {@link System#nanoTime}
   */
  public Call begin(long deadlineNanos) throws CallFailedException {
    return begin(deadlineNanos, new Holds());
  }

  private Call begin(long deadlineNanos, Holds holds) throws CallFailedException {
    if (isClosed) {
      throw new CallFailedException(CLOSED);
    }
    try {
      if (!takeSlotBefore(deadlineNanos)) {
        throw new CallFailedException("the timeout has passed before a connection was free");
      }
      return new Call(this, deadlineNanos, holds);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CallFailedException(INTERRUPTED);
    }
  }

  /**
   * Returns whether more than half of the connections are free. Connections on which calls wait for
   * locked keys are left out of the count.
   */
  public boolean hasSpareConnections() {
    return slots.availablePermits() > (connectionsMax() - lockWaits.placesTaken()) / 2;
  }

  /** Returns how many calls have met a locked key and now wait without a connection. */
  public int callsQueuedForLocks() {
    return lockWaits.queued();
  }

  public int connectionsMax() {
    return settings.connectionsMax();
  }

  boolean takeSlotBefore(long untilNanos) throws InterruptedException {
    long nanos = untilNanos - System.nanoTime();
    return nanos > 0 && slots.tryAcquire(nanos, TimeUnit.NANOSECONDS);
  }

  void releaseSlot() {
    slots.release();
  }

  /**
   * Sends a read whose answer goes on, and repeats it as any read until the answer begins. The
   * connection then leaves the pool.
   *
   * @param timeout until the answer begins
   * @param silence after which a read of the body fails
   * @param holds of the caller's earlier tries. It gets those of this one, too.
   */
  public OpenResponse open(Request request, Duration timeout, Duration silence, Holds holds)
      throws CallFailedException {
    holds.forgetEnded();
    try (Call call = begin(System.nanoTime() + timeout.toNanos(), holds)) {
      Response response =
          call.value(request, Exchanges.Mode.STREAM, Repetition.ALWAYS, open -> open);
      response.connection().limit(silence);
      return new OpenResponse(response);
    }
  }

  /** Waits between two calls. Returns false as soon as the client closes, or at an interrupt. */
  public boolean pause(long nanos) {
    try {
      return !endOfPauses.await(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  public WriterPool writers() {
    return writers;
  }

  /**
   * Has {@link #close} run the action, while calls still work.
   *
   * @return false if it is too late for that
   */
  public boolean onClose(Runnable action) {
    closeActions.add(action);
    return !isClosing.get() || !closeActions.remove(action);
  }

  /** Takes back {@link #onClose}. */
  public void forget(Runnable action) {
    closeActions.remove(action);
  }

  /** While this is set, a request is repeated only if an attempt may have been carried out. */
  public void setRetriesOnlyInDoubt(boolean only) {
    retriesOnlyInDoubt = only;
  }

  boolean retriesOnlyInDoubt() {
    return retriesOnlyInDoubt;
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Calls that are under way end with their present attempt. */
  @Override
  public void close() {
    if (isClosing.getAndSet(true)) {
      return; // the actions of the first call may still need the transport
    }
    endOfPauses.countDown();
    try {
      for (Runnable action : List.copyOf(closeActions)) {
        if (closeActions.remove(action)) {
          action.run();
        }
      }
    } finally {
      isClosed = true;
      pool.close();
    }
  }
}
