package dev.kvorum.client;

import dev.kvorum.client.call.ClientLog;
import dev.kvorum.client.call.Daemons;
import dev.kvorum.client.http.Alarms;
import dev.kvorum.client.lock.LeaseTimer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Renews a {@link Lock} on a thread of its own, and finds out when it is lost. */
final class Lease {
  /** The pause after a failed renewal is this part of the TTL. */
  private static final int PAUSES = 50;

  private static final String TOO_SLOW = "this process didn't run for a while";
  private static final String UNANSWERED = "no node has answered in time";

  private final LockRequests requests;
  private final Version token;
  private final LeaseTimer timer;
  private final CompletableFuture<String> lost = new CompletableFuture<>();

  /** Invariant: it leaves {@code HELD} once, and then stays. */
  private final AtomicReference<State> state = new AtomicReference<>(State.HELD);

  /** Why there is no newer renewal. */
  private volatile String problem = TOO_SLOW;

  private volatile boolean isKeyGone;
  private volatile @Nullable Thread renewer;

  private enum State {
    HELD,
    LOST,
    ENDED
  }

  Lease(LockRequests requests, Version token, LeaseTimer timer) {
    this.requests = requests;
    this.token = token;
    this.timer = timer;
  }

  void startRenewals() {
    Thread thread = Daemons.create("kvorum-lock-renewal", requests.loader().around(this::renew));
    renewer = thread;
    thread.start();
  }

  boolean isLost() {
    if (timer.isAtRisk()) {
      lose(problem);
    }
    return state.get() == State.LOST;
  }

  /** Whether a node has said that the key is no longer this holder's. */
  boolean isKeyGone() {
    return isKeyGone;
  }

  CompletableFuture<String> lost() {
    return lost;
  }

  Duration timeLeft() {
    return Duration.ofNanos(Math.max(0, timer.nanosToOver()));
  }

  void lose(String reason) {
    if (state.compareAndSet(State.HELD, State.LOST)) {
      // What the holder has chained to it must hold up neither a caller nor the alarms.
      Daemons.startOrRun("kvorum-lock-lost", requests.loader().around(() -> lost.complete(reason)));
    }
  }

  /** Ends the renewals, and returns whether the lock was lost before. */
  boolean end() {
    state.compareAndSet(State.HELD, State.ENDED);
    Thread started = renewer;
    if (started != null) {
      started.interrupt(); // a renewal that is under way has the only connection
    }
    return state.get() == State.LOST;
  }

  /** Nothing else completes {@link #lost} for a holder that doesn't ask. */
  private void renew() {
    try {
      renewWhileHeld();
    } catch (Throwable fatal) {
      ClientLog.warn("The renewal of a lock has ended", fatal);
    } finally {
      lose("its renewal has ended with an error");
    }
  }

  private void renewWhileHeld() {
    while (!isLost() && state.get() == State.HELD) {
      long nanos = timer.nanosToRenewal();
      if (nanos > 0) {
        LockSupport.parkNanos(this, nanos);
      } else if (!renewInTime()) {
        LockSupport.parkNanos(
            this, Math.min(requests.ttl().toNanos() / PAUSES, timer.nanosToRisk()));
      }
    }
  }

  /** Returns whether a node has answered. An alarm loses the lock if that takes too long. */
  private boolean renewInTime() {
    if (problem.equals(TOO_SLOW)) {
      problem = UNANSWERED;
    }
    Future<?> alarm = Alarms.after(Duration.ofNanos(timer.nanosToRisk()), () -> lose(problem));
    try {
      renewOnce();
      return true;
    } catch (KvorumException failed) {
      problem = failed.failedCall().getMessage();
      return false;
    } catch (RuntimeException broken) { // as from a source of tokens
      problem = broken.toString();
      return false;
    } finally {
      alarm.cancel(false);
    }
  }

  private void renewOnce() {
    timer.sending();
    if (!requests.renew(token).isSuccess()) {
      isKeyGone = true;
      lose("its key was deleted or changed, or has expired");
    } else if (!isLost()) { // the time that is left to a holder who has lost it must not grow
      timer.granted();
      problem = TOO_SLOW;
    }
  }
}
