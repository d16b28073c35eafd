package dev.kvorum.client;

import dev.kvorum.client.KeyspaceCalls.Begun;
import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.call.Transport;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The requests for one lock, over a connection that other calls can't hold up. */
final class LockRequests implements AutoCloseable {
  /** How many silent nodes a request tries in its time. */
  private static final int TRIES = 4;

  private final KeyspaceCalls calls;
  private final byte[] key;
  private final Duration ttl;
  private final Duration timeout;

  LockRequests(KeyspaceCalls shared, byte[] key, Duration ttl) {
    this.key = key.clone();
    this.ttl = ttl;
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

  Duration ttl() {
    return ttl;
  }

  /**
   * Takes the lock if it is free.
   *
   * @param holder what others may read while it is held
   */
  Reply acquire(byte[] holder) {
    return send(
        Operation.put(key, holder, Condition.absent(), Option.ttl(ttl)), Repetition.WRITER_OR_KEY);
  }

  /** Returns nothing if the lock is free or no node answers. */
  Optional<String> holder() {
    try {
      return send(Operation.get(key), Repetition.ALWAYS).entry(key).map(Entry::text);
    } catch (NotDoneException unanswered) {
      return Optional.empty(); // the next attempt to take the lock reports it
    }
  }

  /**
   * Gives the lock its whole TTL again, and returns false if it was lost. A repeat is harmless, so
   * a renewal needs no record, and works while the shard's tables are full.
   */
  boolean renew(Version token) {
    return send(Operation.touch(key, Option.ttl(ttl), Condition.is(token)), Repetition.ALWAYS)
        .isSuccess();
  }

  /** Frees the lock, and returns false if it was lost. */
  boolean release(Version token) {
    return send(Operation.delete(key, Condition.is(token)), Repetition.WRITER_OR_KEY).isSuccess();
  }

  private Reply send(Operation operation, Repetition repetition) {
    var begun = Begun.until(System.nanoTime() + timeout.toNanos(), operation);
    return calls.run(operation, begun, repetition, Optional.empty());
  }

  @Override
  public void close() {
    calls.transport().close();
  }
}
