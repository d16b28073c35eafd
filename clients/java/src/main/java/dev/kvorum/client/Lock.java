package dev.kvorum.client;

import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.ClientLog;
import dev.kvorum.client.call.Transport;
import dev.kvorum.client.lock.LeaseTimer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A lock that this program has taken: see {@link Keyspace#lock}. It is a key with a TTL, the same
 * as that of {@code kv lock}. A daemon thread with its own connection renews it after each fifth of
 * the TTL, until it is released or lost. Thread-safe: it belongs to no thread.
 *
 * <p>A program that is paused may go on after another has taken the lock, and no check before a
 * write rules that out. So fence what must not happen then: writes of keys by {@link
 * AtomicBatch#holding}, and other resources by the {@link #token}.
 */
public final class Lock implements AutoCloseable {
  private final Transport shared;
  private final LockRequests requests;
  private final Version token;
  private final Lease lease;
  private final AtomicBoolean isEnded = new AtomicBoolean();
  private final Runnable closeAction = this::endWithClient;

  private Lock(Transport shared, LockRequests requests, Version token, LeaseTimer timer) {
    this.shared = shared;
    this.requests = requests;
    this.token = token;
    lease = new Lease(requests, token, timer);
  }

  /**
   * @param timer has counted the request that took the lock
   */
  static Lock begin(Transport shared, LockRequests requests, Version token, LeaseTimer timer) {
    var lock = new Lock(shared, requests, token, timer);
    if (!shared.onClose(lock.closeAction)) {
      lock.close();
      throw new NotDoneException("the lock", new CallFailedException(Transport.CLOSED));
    }
    try {
      lock.lease.startRenewals();
    } catch (OutOfMemoryError noThread) {
      lock.close();
      throw noThread;
    }
    return lock;
  }

  /**
   * Returns the fencing token, which is greater than that of each earlier holder. Send it with each
   * change to an outside resource, and let that reject a token below the highest that it has seen.
   */
  public Version token() {
    return token;
  }

  /** Returns false once the lock is lost or released. It sends nothing. */
  public boolean isHeld() {
    return !isEnded.get() && !lease.isLost();
  }

  /**
   * Returns a future that completes, on a thread of its own, with the reason when the lock is lost:
   * the holder must then end its work. A lost lock stays lost, and a released one is never lost.
   *
   * <p>The lock is lost when its key was deleted or changed, when the client is closed, or three
   * fifths of the TTL after the last renewal that a node has granted was first sent.
   */
  public CompletableFuture<String> lost() {
    return lease.lost().copy();
  }

  /**
   * Returns how long the holder has to end its work: until four fifths of the TTL after the last
   * renewal. Until then nobody else gets the lock, unless it is released, or its key is deleted or
   * changed.
   */
  public Duration timeLeft() {
    return lease.timeLeft();
  }

  /**
   * Frees the lock. Once the client is closed, only the TTL does.
   *
   * @return false if it was lost, so that another may have held it meanwhile; or released before
   * @throws KvorumException if no node has answered: then the lock is free after its TTL
   */
  public boolean release() {
    if (isEnded.getAndSet(true)) {
      return false;
    }
    shared.forget(closeAction);
    boolean wasLost = lease.end();
    try (requests) {
      return !lease.isKeyGone() && requests.release(token) && !wasLost;
    }
  }

  /** Frees the lock as {@link #release} does, but only logs if it was lost or no node answers. */
  @Override
  public void close() {
    try {
      if (!isEnded.get() && !release()) {
        ClientLog.warn("The " + this + " was lost before its release");
      }
    } catch (KvorumException unanswered) {
      ClientLog.warn("The " + this + " is not released, and is free after its TTL", unanswered);
    }
  }

  /** The key stays: the holder may still be at work, and {@link #timeLeft} has promised it time. */
  private void endWithClient() {
    if (!isEnded.getAndSet(true)) {
      lease.lose(Transport.CLOSED);
      lease.end();
      requests.close();
      ClientLog.warn("The " + this + " has outlived its client, and is free after its TTL");
    }
  }

  String keyspace() {
    return requests.keyspace();
  }

  byte[] key() {
    return requests.key();
  }

  @Override
  public String toString() {
    return "lock '%s' with token %s".formatted(new String(key(), StandardCharsets.UTF_8), token);
  }
}
