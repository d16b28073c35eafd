package dev.kvorum.client;

import static dev.kvorum.client.Condition.always;
import static dev.kvorum.client.Operation.utf8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A transaction: its writes take effect together, and only if all its checks hold.
 *
 * <pre>{@code
 * shop.atomic()
 *     .check("names/ada", absent())
 *     .put("names/ada", "u7")
 *     .add("users", 1)
 *     .commit();
 * }</pre>
 *
 * <p>It takes any keys of its keyspace. Checks see the keys as they were before the batch. It
 * writes a key once at most, and has up to 512 steps and 1 MiB. It has no reads: read by {@link
 * Keyspace#getAtomic(String...)}, and check here that the keys are {@link Condition#unchanged
 * unchanged}, or let {@link Keyspace#transact} do both.
 *
 * <p>Nothing is sent before the commit. It is not thread-safe.
 */
public final class AtomicBatch {
  private final Dispatcher dispatcher;
  private final List<Operation> operations = new ArrayList<>();

  AtomicBatch(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  /** Adds a condition of the whole batch. */
  public AtomicBatch check(String key, Condition condition) {
    return check(utf8(key), condition);
  }

  /** As {@link #check(String, Condition)}. */
  public AtomicBatch check(byte[] key, Condition condition) {
    if (!condition.isSimple()) {
      throw new IllegalArgumentException("an atomic batch can't check " + condition);
    }
    return condition == always() ? this : with(Operation.check(key, condition));
  }

  /**
   * Adds the condition that the lock is still this holder's. So a holder that has lost it, even
   * without knowing, changes nothing.
   *
   * @throws IllegalArgumentException for a lock of another keyspace
   */
  public AtomicBatch holding(Lock lock) {
    String keyspace = dispatcher.calls().keyspace();
    if (!lock.keyspace().equals(keyspace)) {
      throw new IllegalArgumentException(
          "the " + lock + " is in keyspace " + lock.keyspace() + ", not in " + keyspace);
    }
    return check(lock.key(), Condition.is(lock.token()));
  }

  /**
   * Adds a put.
   *
   * @param options {@link Option#ttl}, {@link Option#noTtl}, {@link Option#keepTtl}
   */
  public AtomicBatch put(String key, String value, Option... options) {
    return put(utf8(key), utf8(value), options);
  }

  /** As {@link #put(String, String, Option...)}. */
  public AtomicBatch put(String key, byte[] value, Option... options) {
    return put(utf8(key), value, options);
  }

  /** As {@link #put(String, String, Option...)}. */
  public AtomicBatch put(byte[] key, byte[] value, Option... options) {
    return with(Operation.put(key, value, always(), ofStep(options)));
  }

  /** Adds a deletion. The key need not exist. */
  public AtomicBatch delete(String key) {
    return delete(utf8(key));
  }

  /** As {@link #delete(String)}. */
  public AtomicBatch delete(byte[] key) {
    return with(Operation.delete(key, always()));
  }

  /** Adds a renewal of a TTL. The batch is aborted if there is no such key. */
  public AtomicBatch touch(String key, Duration ttl) {
    return touch(utf8(key), ttl);
  }

  /** As {@link #touch(String, Duration)}. */
  public AtomicBatch touch(byte[] key, Duration ttl) {
    return with(Operation.touch(key, Option.ttl(ttl), always()));
  }

  /**
   * Adds to a counter. The batch is aborted if the value is no number, or the result out of range.
   *
   * @param options {@link Option#min}, {@link Option#max}, {@link Option#ttl}, {@link
   *     Option#ttlIfNone}, {@link Option#noTtl}
   */
  public AtomicBatch add(String key, long by, Option... options) {
    return add(utf8(key), by, options);
  }

  /** As {@link #add(String, long, Option...)}. */
  public AtomicBatch add(byte[] key, long by, Option... options) {
    return with(Operation.add(key, by, always(), ofStep(options)));
  }

  /**
   * Sends the batch, which is expected to succeed.
   *
   * @param options {@link Option#timeout}, {@link Option#explain}, {@link Option#idempotencyKey}
   * @throws NotDoneException also if the batch is aborted, with the problem of the failed step
   */
  public AtomicResult.Committed commit(Option... options) {
    return AtomicCall.send(dispatcher, List.copyOf(operations), options).committed();
  }

  /**
   * Sends the batch, and returns an abort as a result.
   *
   * @param options {@link Option#timeout}, {@link Option#explain}, {@link Option#idempotencyKey}
   */
  public AtomicResult tryCommit(Option... options) {
    return AtomicCall.send(dispatcher, List.copyOf(operations), options).result();
  }

  private static Option[] ofStep(Option... options) {
    CallOptions.of("a step of an atomic batch", CallOptions.OF_LINE, options);
    return options;
  }

  private AtomicBatch with(Operation operation) {
    operations.add(operation);
    return this;
  }
}
