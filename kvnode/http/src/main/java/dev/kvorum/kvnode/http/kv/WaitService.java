package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.access.Right;
import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.admission.WaitBudget;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.PoolSize;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.common.Preconditions;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.UnknownOutcomeException;
import dev.kvorum.kvnode.http.connection.TrackedConnection;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.KeyWait;
import io.helidon.webserver.CloseConnectionException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Lets puts and gets wait for their keys.
 *
 * <pre>{@code
 * curl -X PUT -H 'If-None-Match: *' -d me 'http://127.0.0.1:8081/kv/default/lock?ttl=15s&wait=1m'
 * curl -H 'If-None-Match: "7"' 'http://127.0.0.1:8081/kv/default/config?wait=1m'
 * }</pre>
 */
public final class WaitService {

  /** What a waiter adds to its connection: its request, a deeper stack and a second thread. */
  private static final int WAITER_BYTES = 10 << 10;

  /** The key is in the request, the command and the place. */
  private static final int KEY_COPIES = 4;

  /** The value is in the command and the message, too. */
  private static final int VALUE_COPIES = 3;

  private final KeyValueStore store;
  private final Metrics metrics;
  private final FairPool memory;
  private final Set<Thread> waiting = ConcurrentHashMap.newKeySet();
  private volatile boolean isDraining;

  public WaitService(KeyValueStore store, HeapBudget heap, Metrics metrics) {
    this.store = store;
    this.metrics = metrics;
    HeapAccount account = heap.account(HeapShare.WATCHES);
    // The rest is for watches, and for the lines of the shards that this node leads.
    long bytesMax = account.limitBytes() / 4 * 3;
    memory =
        new FairPool(
            heap.ledger("waiter-bytes"),
            PoolSize.ofBytes(account, bytesMax, new Semaphore(0)),
            Clock.SYSTEM);
  }

  /** Ends all waits, so that their clients go to other nodes. */
  public void drain() {
    isDraining = true;
    waiting.forEach(LockSupport::unpark);
  }

  /**
   * For the request's thread, which closes the result. A large value counts from now on, and all
   * else only if the request has to wait. So a node without room still gives out free locks.
   */
  Waiter admit(Caller caller, String keyspace, byte[] key, int valueBytes) {
    long bytes = WAITER_BYTES + (long) KEY_COPIES * key.length + (long) VALUE_COPIES * valueBytes;
    var waiter = new Waiter(caller, keyspace, key, bytes);
    if (valueBytes > ValueMemory.SMALL_BYTES_MAX) {
      waiter.reserve();
    }
    return waiter;
  }

  /** One request. */
  final class Waiter implements AutoCloseable {
    private final Requester requester = Requester.current();
    private final Caller caller;
    private final String keyspace;
    private final byte[] key;
    private final long bytes;
    private boolean isReserved;

    private Waiter(Caller caller, String keyspace, byte[] key, long bytes) {
      this.caller = caller;
      this.keyspace = keyspace;
      this.key = key;
      this.bytes = bytes;
    }

    Outcome.OfWrite put(Command.Put put, WaitParameters wait, Duration timeout) {
      try {
        return begin(Right.WRITE, wait, timeout).put(put, wait.waited().toNanos());
      } catch (Problem.ProblemException | CloseConnectionException betweenTries) {
        throw betweenTries;
      } catch (RuntimeException | Error e) {
        throw new UnknownOutcomeException(e);
      }
    }

    /** A client that names no version waits until the key exists. */
    Outcome.OfRead get(
        Consistency consistency,
        Preconditions preconditions,
        WaitParameters wait,
        Duration timeout) {
      Predicate<OptionalLong> isKnown =
          preconditions.areGiven()
              ? version -> !preconditions.allow(version)
              : OptionalLong::isEmpty;
      return begin(Right.READ, wait, timeout).get(key, consistency, isKnown);
    }

    private KeyWait begin(Right right, WaitParameters wait, Duration timeout) {
      return new KeyWait(
          store,
          Clock.SYSTEM,
          keyspace,
          System.nanoTime() + wait.time().toNanos(),
          WaitBudget.restNanos(timeout),
          step -> {
            await(step);
            requireStill(right);
          });
    }

    private void reserve() {
      isReserved = isReserved || memory.tryReserve(requester, bytes);
      if (!isReserved) {
        throw refusal(Limit.WAITERS);
      }
    }

    /** Closes the connection. Otherwise refused waiters keep the places that are left. */
    private static Problem.ProblemException refusal(Limit limit) {
      TrackedConnection.current().close(false);
      return Problem.busy(limit).asException();
    }

    private void await(Consumer<BooleanSupplier> step) {
      reserve();
      TrackedConnection connection = TrackedConnection.current();
      if (!connection.tryAdmitWatch()) {
        throw refusal(Limit.CONNECTIONS);
      }
      waiting.add(Thread.currentThread());
      metrics.waitBegan();
      try {
        connection.waitAside(isGone -> step.accept(() -> isDraining || isGone.getAsBoolean()));
      } finally {
        metrics.waitEnded();
        waiting.remove(Thread.currentThread());
      }
      if (isDraining) {
        throw Problem.of(
                ProblemType.NOT_READY, "Nothing was done. This node stops: ask another one.")
            .asException();
      }
      connection.admit();
    }

    /** Safety rule W4. */
    private void requireStill(Right right) {
      if (!caller.stillHas(now -> now.may(right, keyspace, key))) {
        throw Problem.of(
                ProblemType.FORBIDDEN,
                "Nothing was done. The credential or its right has ended during the wait.")
            .asException();
      }
    }

    @Override
    public void close() {
      if (isReserved) {
        memory.release(requester, bytes);
      }
    }
  }
}
