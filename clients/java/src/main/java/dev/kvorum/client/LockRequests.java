package dev.kvorum.client;

import dev.kvorum.client.KeyspaceCalls.Begun;
import dev.kvorum.client.call.Daemons;
import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.call.Transport;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** The requests for one lock, over a connection that other calls can't hold up. */
final class LockRequests implements AutoCloseable {
  /** How many silent nodes a request tries in its time. */
  private static final int TRIES = 4;

  private final KeyspaceCalls calls;
  private final byte[] key;
  private final Duration ttl;
  private final Duration timeout;
  private final ContextLoader loader;

  LockRequests(KeyspaceCalls shared, byte[] key, Duration ttl) {
    this.key = key.clone();
    this.ttl = ttl;
    loader = shared.settings().callerLoader();
    // So that a renewal that begins after a fifth of the TTL ends before the lock is lost.
    timeout =
        Collections.min(List.of(shared.settings().timeout(), ttl.multipliedBy(2).dividedBy(5)));
    Transport own = shared.transport().dedicated(timeout.dividedBy(TRIES));
    calls = new KeyspaceCalls(shared.keyspace(), own, shared.settings());
  }

  String keyspace() {
    return calls.keyspace();
  }

  byte[] key() {
    return key;
  }

  /** That of the thread that has asked for the lock. */
  ContextLoader loader() {
    return loader;
  }

  Duration ttl() {
    return ttl;
  }

  /**
   * Takes the lock if it is free. An interrupt ends this only while it is certain that the lock was
   * not taken.
   *
   * @param holder what others may read while it is held
   */
  Reply acquire(byte[] holder) {
    return sendUninterruptibly(
        Operation.put(key, holder, Condition.absent(), Option.ttl(ttl)), this::stopWaiting);
  }

  /** From now on, a request other than a release is repeated only to learn its outcome. */
  void stopWaiting() {
    calls.transport().setRetriesOnlyInDoubt(true);
  }

  /** Returns nothing if the lock is free. It doesn't compete with the holder for a rate limit. */
  Optional<String> holder() {
    Operation get = Operation.get(key);
    return calls
        .run(get, begin(get).with(RateLimitWait.NONE), Optional.empty())
        .entry(key)
        .map(Entry::text);
  }

  /**
   * Gives the lock its whole TTL again, and returns false if it was lost. A repeat is harmless, so
   * a renewal needs no record, and works while the shard's tables are full.
   */
  boolean renew(Version token) {
    return send(Operation.touch(key, Option.ttl(ttl), Condition.is(token)), Repetition.ALWAYS)
        .isSuccess();
  }

  /**
   * Frees the lock, and returns false if it was lost. An interrupted job must free its lock, too.
   */
  boolean release(Version token) {
    calls.transport().setRetriesOnlyInDoubt(false);
    return sendUninterruptibly(Operation.delete(key, Condition.is(token)), () -> {}).isSuccess();
  }

  /**
   * Sends on another thread, as the interrupt of a virtual thread would close the socket. The
   * caller's flag stays set. If no thread can be started, this one sends.
   */
  private Reply sendUninterruptibly(Operation write, Runnable onInterrupt) {
    var request = new FutureTask<>(() -> send(write, Repetition.WRITER_OR_KEY));
    boolean isInterrupted = Thread.interrupted();
    try {
      if (isInterrupted) {
        onInterrupt.run();
      }
      Daemons.startOrRun("kvorum-lock-request", loader.around(request));
      while (true) {
        try {
          return request.get();
        } catch (InterruptedException interrupted) {
          isInterrupted = true;
          onInterrupt.run();
        }
      }
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof Error error) {
        throw error;
      }
      throw failed.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(failed.getCause());
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private Reply send(Operation operation, Repetition repetition) {
    return calls.run(operation, begin(operation), repetition, Optional.empty());
  }

  private Begun begin(Operation operation) {
    return Begun.until(System.nanoTime() + timeout.toNanos(), operation, Map.of());
  }

  @Override
  public void close() {
    calls.transport().close();
  }
}
