package dev.kvorum.client;

import static dev.kvorum.client.Condition.always;
import static dev.kvorum.client.Operation.utf8;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * The calls of a {@link Keyspace} that return at once. They take the same options and have the same
 * results and exceptions. Thread-safe.
 *
 * <p>Calls that wait at the same time go to a node as one batch for each shard. Each still succeeds
 * or fails by itself.
 *
 * <ul>
 *   <li>The calls for one key take effect in the order in which they were made. Their futures may
 *       complete in another. Blocking calls are not part of that order.
 *   <li>After a write with an unknown outcome, the queued writes of its key fail as not done.
 *   <li>The timeout includes the time in the queue. While the queue has 32 MiB, new calls fail as
 *       not done: limit how many you have under way.
 *   <li>Cancelling a future does not stop its call.
 *   <li>A callback that blocks holds up other futures: give it an executor of its own.
 * </ul>
 */
public final class AsyncKeyspace {
  private final Dispatcher dispatcher;

  AsyncKeyspace(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  /** As {@link Keyspace#get(String, Option...)}. */
  public CompletableFuture<Optional<Entry>> get(String key, Option... options) {
    return get(utf8(key), options);
  }

  /** As {@link Keyspace#get(byte[], Option...)}. */
  public CompletableFuture<Optional<Entry>> get(byte[] key, Option... options) {
    Operation get = Operation.get(key, options);
    return dispatcher.submit(get, reply -> reply.entry(get.key()));
  }

  /** As {@link Keyspace#put(String, String, Option...)}. */
  public CompletableFuture<Version> put(String key, String value, Option... options) {
    return put(utf8(key), utf8(value), options);
  }

  /** As {@link Keyspace#put(String, byte[], Option...)}. */
  public CompletableFuture<Version> put(String key, byte[] value, Option... options) {
    return put(utf8(key), value, options);
  }

  /** As {@link Keyspace#put(byte[], byte[], Option...)}. */
  public CompletableFuture<Version> put(byte[] key, byte[] value, Option... options) {
    return dispatcher.submit(Operation.put(key, value, always(), options), Reply::newVersion);
  }

  /** As {@link Keyspace#putIf(String, String, Condition, Option...)}. */
  public CompletableFuture<WriteResult> putIf(
      String key, String value, Condition condition, Option... options) {
    return putIf(utf8(key), utf8(value), condition, options);
  }

  /** As {@link Keyspace#putIf(String, byte[], Condition, Option...)}. */
  public CompletableFuture<WriteResult> putIf(
      String key, byte[] value, Condition condition, Option... options) {
    return putIf(utf8(key), value, condition, options);
  }

  /** As {@link Keyspace#putIf(byte[], byte[], Condition, Option...)}. */
  public CompletableFuture<WriteResult> putIf(
      byte[] key, byte[] value, Condition condition, Option... options) {
    return dispatcher.submit(Operation.put(key, value, condition, options), Reply::writeResult);
  }

  /** As {@link Keyspace#delete(String, Option...)}. */
  public CompletableFuture<Boolean> delete(String key, Option... options) {
    return delete(utf8(key), options);
  }

  /** As {@link Keyspace#delete(byte[], Option...)}. */
  public CompletableFuture<Boolean> delete(byte[] key, Option... options) {
    return dispatcher.submit(Operation.delete(key, always(), options), Reply::isSuccess);
  }

  /** As {@link Keyspace#deleteIf(String, Condition, Option...)}. */
  public CompletableFuture<WriteResult> deleteIf(
      String key, Condition condition, Option... options) {
    return deleteIf(utf8(key), condition, options);
  }

  /** As {@link Keyspace#deleteIf(byte[], Condition, Option...)}. */
  public CompletableFuture<WriteResult> deleteIf(
      byte[] key, Condition condition, Option... options) {
    return dispatcher.submit(Operation.delete(key, condition, options), Reply::writeResult);
  }

  /** As {@link Keyspace#touch(String, Duration, Option...)}. */
  public CompletableFuture<Boolean> touch(String key, Duration ttl, Option... options) {
    return touch(utf8(key), ttl, options);
  }

  /** As {@link Keyspace#touch(byte[], Duration, Option...)}. */
  public CompletableFuture<Boolean> touch(byte[] key, Duration ttl, Option... options) {
    return dispatcher.submit(
        Operation.touch(key, Option.ttl(ttl), always(), options), Reply::isSuccess);
  }

  /** As {@link Keyspace#add(String, long, Option...)}. */
  public CompletableFuture<Long> add(String key, long by, Option... options) {
    return add(utf8(key), by, options);
  }

  /** As {@link Keyspace#add(byte[], long, Option...)}. */
  public CompletableFuture<Long> add(byte[] key, long by, Option... options) {
    return dispatcher.submit(Operation.add(key, by, always(), options), Reply::number);
  }

  /** As {@link Keyspace#tryAdd(String, long, Option...)}. */
  public CompletableFuture<OptionalLong> tryAdd(String key, long by, Option... options) {
    return tryAdd(utf8(key), by, options);
  }

  /** As {@link Keyspace#tryAdd(byte[], long, Option...)}. */
  public CompletableFuture<OptionalLong> tryAdd(byte[] key, long by, Option... options) {
    return dispatcher.submit(Operation.add(key, by, always(), options), Reply::numberInRange);
  }

  /** As {@link Keyspace#tryAddWithTtl(String, long, Duration, Option...)}. */
  public CompletableFuture<AddResult> tryAddWithTtl(
      String key, long by, Duration ttl, Option... options) {
    return tryAddWithTtl(utf8(key), by, ttl, options);
  }

  /** As {@link Keyspace#tryAddWithTtl(byte[], long, Duration, Option...)}. */
  public CompletableFuture<AddResult> tryAddWithTtl(
      byte[] key, long by, Duration ttl, Option... options) {
    return dispatcher.submit(Operation.addWithTtl(key, by, ttl, options), Reply::addResult);
  }
}
