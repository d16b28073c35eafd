package dev.kvorum.client.lock;

import java.util.concurrent.locks.LockSupport;

/** A lock that this process holds. A thread renews it until it is released or lost. */
public final class Lease {

  /** A pause after a renewal that failed. */
  private static final int PAUSES = 50;

  private static final String TOO_SLOW = "this process didn't run for a while";
  private static final String UNANSWERED = "no node has answered in time";

  private final HttpLockClient client;
  private final String token;
  private final LeaseTimer timer;
  private volatile boolean isLost;
  private volatile boolean isReleased;
  private volatile String problem = TOO_SLOW;

  private Lease(HttpLockClient client, String token, LeaseTimer timer) {
    this.client = client;
    this.token = token;
    this.timer = timer;
  }

  /**
   * @param timer has counted the request that took the lock
   */
  public static Lease begin(HttpLockClient client, String token, LeaseTimer timer) {
    Lease lease = new Lease(client, token, timer);
    Thread renewer = new Thread(lease::renew, "kv-lock-renewal");
    renewer.setDaemon(true);
    renewer.start();
    return lease;
  }

  /** Greater than that of each former holder. */
  public String token() {
    return token;
  }

  /** Whether the command has to end now, so that it has time for it. */
  public boolean isAtRisk() {
    return isLost || timer.isAtRisk();
  }

  /** Whether another may soon hold the lock. */
  public boolean isOver() {
    return timer.isOver();
  }

  /** The reason why it wasn't renewed. */
  public String problem() {
    return problem;
  }

  /**
   * Frees the lock.
   *
   * @return false if only this shows that it was lost: no renewal has
   */
  public boolean release() throws LockRequestException {
    isReleased = true;
    return isLost || client.release(token);
  }

  private void renew() {
    while (!isLost && !isReleased) {
      long left = timer.nanosToRenewal();
      if (left > 0) {
        LockSupport.parkNanos(this, left);
      } else {
        renewOnce();
      }
    }
  }

  private void renewOnce() {
    if (problem.equals(TOO_SLOW)) {
      problem = UNANSWERED; // the command may have to end before this request does
    }
    try {
      timer.sending();
      if (client.renew(token)) {
        timer.granted();
        problem = TOO_SLOW;
      } else if (!isReleased) {
        problem = "its key was deleted or changed, or has expired";
        isLost = true;
      }
    } catch (LockRequestException unanswered) {
      problem = unanswered.getMessage();
      LockSupport.parkNanos(this, client.ttl().toNanos() / PAUSES);
    }
  }
}
