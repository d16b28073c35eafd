package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.meta.HashRange;
import dev.kvorum.kvnode.shard.machine.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.ChangesResult;
import dev.kvorum.kvnode.shard.machine.Outcome;
import dev.kvorum.kvnode.shard.machine.ShardScan;
import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.ResultWaiter;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Threads that each wait for the next changes of one shard. The thread that creates this object
 * takes their answers, and gives each its next request.
 */
final class ShardWatchers {
  private static final long POLL_NANOS = Duration.ofSeconds(10).toNanos();

  /** Between two requests: a page may have the changes of many writes. */
  private static final long PAUSE_NANOS = Duration.ofMillis(50).toNanos();

  /** Of the objects of one change. */
  private static final int CHANGE_BYTES = 100;

  private static final long REFUSED_PAUSE_NANOS = Duration.ofMillis(250).toNanos();

  private final KeyValueStore store;
  private final String keyspace;
  private final Executor threads;
  private final Clock clock;
  private final PageMemory memory;
  private final Thread owner = Thread.currentThread();
  private final Queue<PollResult> answers = new ConcurrentLinkedQueue<>();
  private volatile boolean ended;
  private volatile @Nullable RuntimeException failure;

  ShardWatchers(
      KeyValueStore store, String keyspace, Executor threads, Clock clock, PageMemory memory) {
    this.store = store;
    this.keyspace = keyspace;
    this.threads = threads;
    this.clock = clock;
    this.memory = memory;
  }

  /** The answer of a shard. Its thread waits until it is told how to go on. */
  final class PollResult {
    private final HashRange range;
    private final ChangesResult result;
    private final int bytes;
    private final ResultWaiter<Optional<ChangesRequest>> next = new ResultWaiter<>();

    private PollResult(HashRange range, ChangesResult result, int bytes) {
      this.range = range;
      this.result = result;
      this.bytes = bytes;
    }

    HashRange range() {
      return range;
    }

    ChangesResult result() {
      return result;
    }

    /** Empty to end the thread. */
    void resume(Optional<ChangesRequest> request) {
      memory.release(bytes);
      next.accept(request);
    }
  }

  /** Begins a thread for the shard of a range. */
  void follow(HashRange range, ChangesRequest first) {
    threads.execute(
        () -> {
          try {
            ask(range, first);
          } catch (RuntimeException e) {
            failure = e;
            LockSupport.unpark(owner);
          }
        });
  }

  /** The next answer, if there is one; throws what a thread has thrown. */
  Optional<PollResult> poll() {
    RuntimeException thrown = failure;
    if (thrown != null) {
      throw thrown;
    }
    return Optional.ofNullable(answers.poll());
  }

  /** Waits for an answer, but not for longer than this. */
  void await(long nanos) {
    if (answers.isEmpty()) {
      clock.parkNanos(this, nanos);
    }
  }

  /** Ends all threads, each after its request. */
  void end() {
    ended = true;
    for (PollResult left = answers.poll(); left != null; left = answers.poll()) {
      left.resume(Optional.empty());
    }
  }

  private void ask(HashRange range, ChangesRequest first) {
    Optional<ChangesRequest> request = Optional.of(first);
    while (request.isPresent() && !ended) {
      long begun = clock.nanos();
      PollResult answer = answer(range, request.get(), begun + POLL_NANOS);
      answers.add(answer);
      LockSupport.unpark(owner);
      if (ended) { // the owner may have looked before
        end();
      }
      request = answer.next.await();
      clock.parkNanos(this, begun + pauseAfter(answer.result) - clock.nanos());
    }
  }

  private PollResult answer(HashRange range, ChangesRequest request, long deadlineNanos) {
    ChangesResult result = store.changes(keyspace, request, deadlineNanos);
    int bytes =
        result instanceof ChangesResult.Page page
            ? page.changes().stream().mapToInt(change -> change.bytes() + CHANGE_BYTES).sum()
            : 0;
    return memory.tryReserve(bytes)
        ? new PollResult(range, result, bytes)
        : new PollResult(range, new ChangesResult.Refused(new Outcome.Busy()), 0);
  }

  private static long pauseAfter(ChangesResult result) {
    return switch (result) {
      case ChangesResult.Page page -> page.rest() == ShardScan.Rest.MORE ? 0 : PAUSE_NANOS;
      case ChangesResult.Refused _ -> REFUSED_PAUSE_NANOS;
      case ChangesResult.Gone _, ChangesResult.HistoryOff _ -> 0;
    };
  }
}
