package dev.kvorum.client;

import static dev.kvorum.client.Condition.always;
import static dev.kvorum.client.Operation.utf8;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The keys of one keyspace. Thread-safe.
 *
 * <p>Each call blocks until a node has its result, and is repeated at other nodes meanwhile without
 * being applied twice. A call that fails throws {@link NotDoneException}; a write may throw {@link
 * OutcomeUnknownException} instead. An interrupt ends a call after its present attempt, which on a
 * virtual thread it may cut off, and leaves the thread's flag set.
 *
 * <p>The calls of many threads for one shard travel together, and each keeps its own outcome.
 *
 * <p>A key has 1 to 1024 bytes, and a value up to 1 MiB. A {@code String} with half a surrogate
 * pair has no UTF-8, and is refused with {@link IllegalArgumentException}. Conditions, TTLs, adds,
 * atomic batches, transactions and snapshots need a keyspace with Raft, as {@code default} is.
 */
public final class Keyspace {
  private final KeyspaceCalls calls;
  private final UpdateLoop updates;
  private final Dispatcher dispatcher;
  private final AsyncKeyspace async;
  private final Pages streamPages;
  private final KeyLocks transactionTurns = new KeyLocks();

  Keyspace(KeyspaceCalls calls) {
    this.calls = calls;
    dispatcher = new Dispatcher(calls);
    updates = new UpdateLoop(calls, dispatcher);
    async = new AsyncKeyspace(dispatcher);
    streamPages = new Pages(calls, RateLimitWait.ENDLESS);
  }

  /** Returns the name of the keyspace. */
  public String name() {
    return calls.keyspace();
  }

  /**
   * Reads a key.
   *
   * @param options {@link Option#consistency}, {@link Option#maxStaleness}, {@link Option#r},
   *     {@link Option#timeout}, {@link Option#waitUpTo}
   * @return empty only if a node says that there is no such key
   */
  public Optional<Entry> get(String key, Option... options) {
    return get(utf8(key), options);
  }

  /** As {@link #get(String, Option...)}. */
  public Optional<Entry> get(byte[] key, Option... options) {
    Operation get = Operation.get(key, options);
    return dispatcher.run(get).entry(get.key());
  }

  /**
   * Reads a key if the condition holds. With {@link Condition#isNot} and {@link Option#waitUpTo} it
   * waits for a change.
   *
   * @param options those of a {@link #get(String, Option...) get}
   */
  public ReadResult<Entry> getIf(String key, Condition condition, Option... options) {
    return getIf(utf8(key), condition, options);
  }

  /** As {@link #getIf(String, Condition, Option...)}. */
  public ReadResult<Entry> getIf(byte[] key, Condition condition, Option... options) {
    Operation get = Operation.read(Operation.Type.GET, key, condition, options);
    Reply reply = dispatcher.run(get);
    return reply.readResult(reply.entry(get.key()));
  }

  /**
   * Does a {@link #get(String, Option...) get} without the value. A missing key takes two requests.
   */
  public Optional<ListItem.Key> head(String key, Option... options) {
    return head(utf8(key), options);
  }

  /** As {@link #head(String, Option...)}. */
  public Optional<ListItem.Key> head(byte[] key, Option... options) {
    return headIf(key, always(), options) instanceof ReadResult.Found<ListItem.Key> found
        ? Optional.of(found.entry())
        : Optional.empty();
  }

  /** Does a {@link #getIf(String, Condition, Option...) getIf} without the value. */
  public ReadResult<ListItem.Key> headIf(String key, Condition condition, Option... options) {
    return headIf(utf8(key), condition, options);
  }

  /** As {@link #headIf(String, Condition, Option...)}. */
  public ReadResult<ListItem.Key> headIf(byte[] key, Condition condition, Option... options) {
    Operation head = Operation.read(Operation.Type.HEAD, key, condition, options);
    Reply reply = dispatcher.run(head);
    return reply.readResult(reply.item(head.key()));
  }

  /**
   * Reads a key and makes it expire after this time from now, in one request.
   *
   * @param options {@link Option#timeout}, {@link Option#explain}
   * @return the entry with its new TTL; empty if there is no such key
   */
  public Optional<Entry> getAndTouch(String key, Duration ttl, Option... options) {
    return getAndTouch(utf8(key), ttl, options);
  }

  /** As {@link #getAndTouch(String, Duration, Option...)}. */
  public Optional<Entry> getAndTouch(byte[] key, Duration ttl, Option... options) {
    try {
      return AtomicCall.getAndTouch(dispatcher, key, ttl, options);
    } catch (NotDoneException refused) {
      if (!refused.problem().map(Problem::type).equals(Optional.of("body-too-large"))) {
        throw refused;
      }
      // The value counts twice against the limit of an atomic batch.
      return touch(key, ttl, options) ? get(key, options) : Optional.empty();
    }
  }

  /**
   * Writes a key. When it returns, a majority of the replicas has the write on disk, unless {@link
   * Option#w} asks for fewer.
   *
   * @param options {@link Option#ttl}, {@link Option#noTtl}, {@link Option#keepTtl}, {@link
   *     Option#w}, {@link Option#timeout}, {@link Option#idempotencyKey}, {@link
   *     Option#atLeastOnce}
   * @return the new version
   */
  public Version put(String key, String value, Option... options) {
    return put(utf8(key), utf8(value), options);
  }

  /** As {@link #put(String, String, Option...)}. */
  public Version put(String key, byte[] value, Option... options) {
    return put(utf8(key), value, options);
  }

  /** As {@link #put(String, String, Option...)}. */
  public Version put(byte[] key, byte[] value, Option... options) {
    return dispatcher.run(Operation.put(key, value, always(), options)).newVersion();
  }

  /**
   * Writes a key if the condition holds: compare-and-set.
   *
   * @param options those of a {@link #put(String, String, Option...) put}, and {@link
   *     Option#waitUpTo}
   */
  public WriteResult putIf(String key, String value, Condition condition, Option... options) {
    return putIf(utf8(key), utf8(value), condition, options);
  }

  /** As {@link #putIf(String, String, Condition, Option...)}. */
  public WriteResult putIf(String key, byte[] value, Condition condition, Option... options) {
    return putIf(utf8(key), value, condition, options);
  }

  /** As {@link #putIf(String, String, Condition, Option...)}. */
  public WriteResult putIf(byte[] key, byte[] value, Condition condition, Option... options) {
    return dispatcher.run(Operation.put(key, value, condition, options)).writeResult();
  }

  /**
   * Replaces a value by a function of it. If another client changes the key in between, it reads
   * and calls the function again, until the timeout. Threads of this client that update the same
   * key take turns.
   *
   * @param next gets the value, or nothing if there is no such key. It may run several times; an
   *     exception of it ends the call.
   * @param options {@link Option#ttl}, {@link Option#noTtl}, {@link Option#timeout}. Without the
   *     first two, an existing key keeps its TTL.
   * @return what was written, without its TTL
   * @throws NotDoneException also if the value is no UTF-8, and the result keeps a U+FFFD that
   *     stands for its bytes
   */
  public Entry update(String key, Function<Optional<String>, String> next, Option... options) {
    return updates.run(utf8(key), old -> UpdateLoop.nextText(old, next), options);
  }

  /** As {@link #update(String, Function, Option...)}. */
  public Entry update(byte[] key, Function<Optional<byte[]>, byte[]> next, Option... options) {
    return updates.run(key, old -> next.apply(old.map(Entry::value)), options);
  }

  /**
   * Deletes a key.
   *
   * @param options {@link Option#w}, {@link Option#timeout}, {@link Option#idempotencyKey}, {@link
   *     Option#atLeastOnce}
   * @return whether there was one; always true in a leaderless keyspace
   */
  public boolean delete(String key, Option... options) {
    return delete(utf8(key), options);
  }

  /** As {@link #delete(String, Option...)}. */
  public boolean delete(byte[] key, Option... options) {
    return deleteIf(key, always(), options).isWritten();
  }

  /**
   * Deletes a key if it exists and the condition holds.
   *
   * @param options those of a {@link #delete(String, Option...) delete}
   */
  public WriteResult deleteIf(String key, Condition condition, Option... options) {
    return deleteIf(utf8(key), condition, options);
  }

  /** As {@link #deleteIf(String, Condition, Option...)}. */
  public WriteResult deleteIf(byte[] key, Condition condition, Option... options) {
    return dispatcher.run(Operation.delete(key, condition, options)).writeResult();
  }

  /**
   * Makes a key expire after this time from now. Its value and its version stay.
   *
   * @param options those of a {@link #delete(String, Option...) delete}
   * @return false if there is no such key
   */
  public boolean touch(String key, Duration ttl, Option... options) {
    return touch(utf8(key), ttl, options);
  }

  /** As {@link #touch(String, Duration, Option...)}. */
  public boolean touch(byte[] key, Duration ttl, Option... options) {
    return touchIf(key, ttl, always(), options).isWritten();
  }

  /** Does a {@link #touch(String, Duration, Option...) touch} if the condition holds. */
  public WriteResult touchIf(String key, Duration ttl, Condition condition, Option... options) {
    return touchIf(utf8(key), ttl, condition, options);
  }

  /** As {@link #touchIf(String, Duration, Condition, Option...)}. */
  public WriteResult touchIf(byte[] key, Duration ttl, Condition condition, Option... options) {
    return dispatcher.run(Operation.touch(key, Option.ttl(ttl), condition, options)).writeResult();
  }

  /**
   * Adds to a counter: a key whose value is a decimal number. A missing key counts as 0, and a
   * living key keeps its time of expiry.
   *
   * @param by may be negative
   * @param options {@link Option#min}, {@link Option#max}, {@link Option#ttl}, {@link
   *     Option#ttlIfNone}, {@link Option#noTtl}, {@link Option#timeout}, {@link
   *     Option#idempotencyKey}
   * @return the new number
   * @throws NotDoneException also with the problem {@code not-a-number}, and with {@code
   *     out-of-range} if the result would be beyond a bound or beyond 64 bits
   */
  public long add(String key, long by, Option... options) {
    return add(utf8(key), by, options);
  }

  /** As {@link #add(String, long, Option...)}. */
  public long add(byte[] key, long by, Option... options) {
    return dispatcher.run(Operation.add(key, by, always(), options)).number();
  }

  /**
   * Does an {@link #add(String, long, Option...) add} whose bounds are expected to stop it, as for
   * a stock.
   *
   * @return the new number; empty if it would be out of range, and nothing was changed
   */
  public OptionalLong tryAdd(String key, long by, Option... options) {
    return tryAdd(utf8(key), by, options);
  }

  /** As {@link #tryAdd(String, long, Option...)}. */
  public OptionalLong tryAdd(byte[] key, long by, Option... options) {
    return dispatcher.run(Operation.add(key, by, always(), options)).numberInRange();
  }

  /**
   * Does a {@link #tryAdd(String, long, Option...) tryAdd} with {@link Option#ttlIfNone}, and also
   * returns how long the counter still lives. With {@link Option#max} it is a rate limit.
   */
  public AddResult tryAddWithTtl(String key, long by, Duration ttl, Option... options) {
    return tryAddWithTtl(utf8(key), by, ttl, options);
  }

  /** As {@link #tryAddWithTtl(String, long, Duration, Option...)}. */
  public AddResult tryAddWithTtl(byte[] key, long by, Duration ttl, Option... options) {
    return dispatcher.run(Operation.addWithTtl(key, by, ttl, options)).addResult();
  }

  /**
   * Does an {@link #add(String, long, Option...) add} if the condition holds.
   *
   * @return the new number and version; empty if the condition has failed
   */
  public Optional<Entry> addIf(String key, long by, Condition condition, Option... options) {
    return addIf(utf8(key), by, condition, options);
  }

  /** As {@link #addIf(String, long, Condition, Option...)}. */
  public Optional<Entry> addIf(byte[] key, long by, Condition condition, Option... options) {
    Operation add = Operation.add(key, by, condition, options);
    return dispatcher.run(add).entry(add.key());
  }

  /**
   * Runs a function that reads and writes any keys, as if nobody else used them meanwhile. Its
   * writes take effect together, and only if no key that it has read has changed. Otherwise it runs
   * again, until the timeout. Threads of this client take turns at keys on which they conflict.
   *
   * <pre>{@code
   * boolean isMoved = shop.transact(tx -> {
   *   Optional<Entry> job = tx.get("jobs/17");
   *   job.ifPresent(found -> tx.delete("jobs/17").put("done/17", found.text()));
   *   return job.isPresent();
   * });
   * }</pre>
   *
   * @param function may run several times, so it should have no other effects. In a run that
   *     doesn't count, its reads may disagree with each other. An exception of it writes nothing,
   *     and ends the call only if its reads were of one moment, or if an unknown outcome or an
   *     interrupt has caused it. An {@link Error} always ends the call, except for an {@link
   *     AssertionError} and a {@link StackOverflowError}, which count as exceptions.
   * @param options {@link Option#timeout}, after which no new run begins. It also counts for each
   *     request.
   * @return the result of the run that has counted
   * @throws NotDoneException also with the problem {@code precondition-failed} if others have kept
   *     changing the keys
   * @throws OutcomeUnknownException if the last run may have been committed
   * @throws IllegalStateException in place of another run, if a {@code transact} that the function
   *     has called on its thread has written. Those writes stay.
   */
  public <T> T transact(Function<Transaction, T> function, Option... options) {
    return new TransactionLoop<>(dispatcher, transactionTurns, function, options).run();
  }

  /** Begins a batch of checks and writes of any keys, which take effect together. */
  public AtomicBatch atomic() {
    return new AtomicBatch(dispatcher);
  }

  /**
   * Reads keys as they are at one moment. Their values have up to 1 MiB together.
   *
   * @return an entry or nothing for each key, in the same order
   */
  public List<Optional<Entry>> getAtomic(String... keys) {
    return getAtomic(Stream.of(keys).map(Operation::utf8).toArray(byte[][]::new));
  }

  /** As {@link #getAtomic(String...)}. */
  public List<Optional<Entry>> getAtomic(byte[]... keys) {
    return AtomicCall.get(dispatcher, keys);
  }

  /**
   * Reads a range. The stream fetches a page when it needs one, and throws {@link NotDoneException}
   * if that fails. It holds no connection, so it need not be closed. Unless the range is a {@link
   * Range#snapshot}, a key that is written meanwhile may appear or not.
   *
   * <p>The user's rate limit only slows the stream down. An interrupt, closing the client or an
   * {@link Option#timeout} ends that wait, but the client's timeout doesn't.
   *
   * @param options those of a {@link #get(String, Option...) get}, except for a wait
   */
  public Stream<Entry> scan(Range range, Option... options) {
    return RowIterator.stream(range, rest -> streamPages.scan(rest, options));
  }

  /** Does a {@link #scan} without the values. */
  public Stream<ListItem.Key> keys(Range range, Option... options) {
    return RowIterator.stream(range, rest -> streamPages.keys(rest, options));
  }

  /**
   * Lists a range as a directory: {@code list(prefix("users/"), "/")} has the key {@code users/ada}
   * as itself, and all keys that begin with {@code users/eu/} as one folder. Otherwise it is like
   * {@link #keys}.
   */
  public Stream<ListItem> list(Range range, String delimiter, Option... options) {
    return RowIterator.stream(range, rest -> streamPages.list(rest, delimiter, options));
  }

  /**
   * Counts a range. Nodes read each key for it, at different moments unless it is a {@link
   * Range#snapshot}. It waits for the user's rate limit as a {@link #scan} does.
   *
   * @param range without a limit
   * @param options those of a {@link #get(String, Option...) get}, except for a wait
   */
  public Count count(Range range, Option... options) {
    return RowIterator.stream(
            range.requireNoLimit("count"), rest -> streamPages.count(rest, options))
        .reduce(new Count(0, 0), Count::plus);
  }

  /**
   * Counts each folder that {@link #list} shows for a range, in their order. Keys outside all
   * folders are left out. Otherwise it is like {@link #count}.
   */
  public Stream<FolderCount> countFolders(Range range, String delimiter, Option... options) {
    Stream<Optional<FolderCount>> rows =
        RowIterator.stream(
            range.requireNoLimit("countFolders"),
            rest -> streamPages.countFolders(rest, delimiter, options));
    return StreamSupport.stream(new FolderCounts(rows.iterator()), false);
  }

  /** Returns the calls that read a range one page at a time. */
  public Pages pages() {
    return new Pages(calls, RateLimitWait.WITHIN_TIMEOUT);
  }

  /**
   * Deletes a range. That is not atomic: readers may see a part of it, and a key that is written
   * meanwhile may stay. It waits for the user's rate limit as a {@link #scan} does.
   *
   * @param range a prefix, or both bounds, none of them empty; or {@link Range#all()}
   * @param options {@link Option#timeout} and {@link Option#explain}, for each of its requests
   * @return how many keys were deleted
   * @throws OutcomeUnknownException if it has failed after it may have deleted keys. Call it again
   *     for the rest.
   */
  public long deleteAll(Range range, Option... options) {
    return deleteAll(range, deleted -> {}, options);
  }

  /**
   * As {@link #deleteAll(Range, Option...)}.
   *
   * @param progress gets the number of deleted keys every few seconds, and at the end
   */
  public long deleteAll(Range range, LongConsumer progress, Option... options) {
    if (range.isSnapshot()) {
      throw new IllegalArgumentException("deleteAll takes no snapshot");
    }
    return RangeDeletion.run(calls, range.requireNoLimit("deleteAll"), progress, options);
  }

  /** Returns the calls that don't block. */
  public AsyncKeyspace async() {
    return async;
  }

  /**
   * Reports the changes of the keys with a prefix, until the watch is closed. The keyspace must
   * keep a history. It returns when the watch has its position, or its list begins: no later write
   * is missed.
   *
   * @param prefix empty for all keys
   * @param listener may be called before this returns
   * @throws NotDoneException if the watch can't begin, as with the problem {@code history-off}
   */
  public Watch watch(String prefix, From from, WatchListener listener) {
    return watch(utf8(prefix), from, listener);
  }

  /** As {@link #watch(String, From, WatchListener)}. */
  public Watch watch(byte[] prefix, From from, WatchListener listener) {
    return Watch.begin(calls, new WatchRequest(prefix.clone(), from, false), listener);
  }

  /**
   * As {@link #watch(String, From, WatchListener)}, with each put, deletion and expiry of a key in
   * their order. The keyspace's history must keep values. Changes may come again, older ones too:
   * drop each whose {@link Change#version} isn't above the last one of its key. A watch that falls
   * behind the history ends with the problem {@code history-gone}, unless it is still listing keys.
   */
  public Watch watchAll(String prefix, From from, WatchListener listener) {
    return watchAll(utf8(prefix), from, listener);
  }

  /** As {@link #watchAll(String, From, WatchListener)}. */
  public Watch watchAll(byte[] prefix, From from, WatchListener listener) {
    return Watch.begin(calls, new WatchRequest(prefix.clone(), from, true), listener);
  }

  /**
   * Copies the keys with a prefix into memory, up to {@link Mirror#DEFAULT_LIMIT_BYTES}, and keeps
   * the copy current by a {@link #watch(String, From, WatchListener) watch}. It returns when it has
   * all.
   *
   * @throws NotDoneException if the watch can't begin, or the keys exceed the limit
   */
  public Mirror mirror(String prefix) {
    return mirror(prefix, Mirror.DEFAULT_LIMIT_BYTES);
  }

  /** As {@link #mirror(String)}, with another limit. */
  public Mirror mirror(String prefix, long bytesMax) {
    return mirror(utf8(prefix), bytesMax);
  }

  /** As {@link #mirror(String, long)}. */
  public Mirror mirror(byte[] prefix, long bytesMax) {
    return Mirror.begin(calls, prefix.clone(), bytesMax);
  }

  /**
   * Takes a lock, which only one can hold at a time. It is not reentrant. Waiters get it in the
   * order of their arrival. While no node answers, this tries again at least once a second, unless
   * a node's {@code Retry-After} or the user's rate limit slows it down. An interrupt ends the
   * wait. A request that is under way is repeated until its outcome is known, and a lock that it
   * has taken is released.
   *
   * @param name the key of the lock
   * @param ttl how long the lock outlives a program that dies, from 1 s. Below 10 s an election may
   *     lose it.
   * @param wait after which no new attempt begins; zero for one attempt
   * @throws NotDoneException with the problem {@code precondition-failed} if another holds it
   * @throws OutcomeUnknownException if it may have been taken: then it is free after the TTL
   */
  public Lock lock(String name, Duration ttl, Duration wait) {
    return lock(name, ttl, wait, obstacle -> {});
  }

  /**
   * As {@link #lock(String, Duration, Duration)}.
   *
   * @param onWait gets the first obstacle, if there is time to wait
   */
  public Lock lock(String name, Duration ttl, Duration wait, Consumer<KvorumException> onWait) {
    return LockWaiter.acquire(calls, utf8(name), ttl, wait, onWait);
  }

  /**
   * As {@link #lock(String, Duration, Duration)}.
   *
   * @return empty if another still holds the lock after the wait
   */
  public Optional<Lock> tryLock(String name, Duration ttl, Duration wait) {
    try {
      return Optional.of(lock(name, ttl, wait));
    } catch (NotDoneException failed) {
      if (failed.is("precondition-failed")) {
        return Optional.empty();
      }
      throw failed;
    }
  }
}
