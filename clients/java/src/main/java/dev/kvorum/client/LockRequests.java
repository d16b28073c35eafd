package dev.kvorum.client;

import dev.kvorum.client.KeyspaceCalls.Begun;
import dev.kvorum.client.call.Daemons;
import dev.kvorum.client.call.LineWait;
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
  private volatile Optional<LineWait> line = Optional.empty();
  private volatile boolean isStopped;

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
   * @param wait empty for a put that takes no place in the line
   */
  Reply acquire(byte[] holder, Optional<LineWait> wait) {
    line = wait;
    if (isStopped) {
      wait.ifPresent(LineWait::leave);
    }
    return sendUninterruptibly(
        Operation.put(key, holder, Condition.absent(), Option.ttl(ttl)), wait, this::stopWaiting);
  }

  /** From now on, a request other than a release is repeated only to learn its outcome. */
  void stopWaiting() {
    calls.transport().setRetriesOnlyInDoubt(true);
    isStopped = true;
    line.ifPresent(LineWait::leave);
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
   * Gives the lock its whole TTL again, unless it was lost. A repeat is harmless, so a renewal
   * needs no record, and works while the shard's tables are full.
   */
  Reply renew(Version token) {
    Operation touch = Operation.touch(key, Option.ttl(ttl), Condition.is(token));
    return calls.run(touch, begin(touch), Repetition.ALWAYS, Optional.empty());
  }

  /**
   * Frees the lock, and returns false if it was lost. An interrupted job must free its lock, too.
   */
  boolean release(Version token) {
    calls.transport().setRetriesOnlyInDoubt(false);
    return sendUninterruptibly(
            Operation.delete(key, Condition.is(token)), Optional.empty(), () -> {})
        .isSuccess();
  }

  /**
   * Sends on another thread, as the interrupt of a virtual thread would close the socket. The
   * caller's flag stays set. If no thread can be started, this one sends.
   */
  private Reply sendUninterruptibly(
      Operation write, Optional<LineWait> wait, Runnable onInterrupt) {
    var request = new FutureTask<>(() -> send(write, wait));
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

  private Reply send(Operation write, Optional<LineWait> wait) {
    Begun begun = begin(write);
    return calls.run(
        write, wait.map(begun::with).orElse(begun), Repetition.WRITER_OR_KEY, Optional.empty());
  }

  private Begun begin(Operation operation) {
    return Begun.until(System.nanoTime() + timeout.toNanos(), operation, Map.of());
  }

  @Override
  public void close() {
    calls.transport().close();
  }
}
