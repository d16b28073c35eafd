package dev.kvorum.kvnode.shard.transaction;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.route.RequestTrace;
import dev.kvorum.kvnode.shard.route.Router;
import dev.kvorum.kvnode.shard.route.StepResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Sends the steps of one attempt, and tells when the last has ended. No method blocks; callbacks
 * run on any thread.
 */
final class Steps {
  /** For a step that no client waits for. Recovery repeats what takes longer. */
  private static final long BACKGROUND_NANOS = Duration.ofSeconds(2).toNanos();

  private final Router router;
  private final long keyspace;
  private final Clock clock;
  private final Runnable whenDone;
  private final AtomicInteger open = new AtomicInteger();

  /**
   * @param keyspace its id
   * @param whenDone runs when all steps have ended, and their callbacks have sent no others
   */
  Steps(Router router, long keyspace, Clock clock, Runnable whenDone) {
    this.router = router;
    this.keyspace = keyspace;
    this.clock = clock;
    this.whenDone = whenDone;
  }

  long keyspace() {
    return keyspace;
  }

  Clock clock() {
    return clock;
  }

  BooleanSupplier untilFenced(int hash) {
    return router.untilFenced(keyspace, hash);
  }

  /** Runs the code that sends the first steps. */
  void begin(Runnable first) {
    open.incrementAndGet();
    runAndEnd(first);
  }

  void send(TransactionStep step, Consumer<Outcome.OfWrite> then) {
    send(step, clock.nanos() + BACKGROUND_NANOS, result -> then.accept(result.outcome()));
  }

  void send(TransactionStep step, long deadlineNanos, Consumer<StepResult> then) {
    router.send(keyspace, step, deadlineNanos, counted(then));
  }

  void sendWhile(
      BooleanSupplier maySend,
      TransactionStep step,
      long deadlineNanos,
      Optional<RequestTrace> trace,
      Consumer<StepResult> then) {
    router.sendWhile(maySend, keyspace, step, deadlineNanos, trace, counted(then));
  }

  /**
   * Finishes an attempt in the shards of some hashes, one after the other.
   *
   * @param whenCovered runs if all hashes are covered; only then may a commit be forgotten (safety
   *     rule T4)
   */
  void finish(AttemptId attempt, List<Integer> hashes, Tickets tickets, Runnable whenCovered) {
    if (hashes.isEmpty()) {
      whenCovered.run();
      return;
    }
    send(
        new TransactionStep.Finish(attempt, hashes.getFirst(), tickets),
        outcome -> {
          if (outcome instanceof Outcome.Finished(HashRange owned)) {
            List<Integer> rest = new ArrayList<>(hashes);
            rest.removeIf(hash -> isCovered(hash, owned));
            finish(attempt, rest, tickets, whenCovered);
          }
        });
  }

  /** Finishes all parts of a decided attempt at once, and then lets its home forget it. */
  void finishAll(AttemptId attempt, List<List<Integer>> parts, Tickets tickets, Attempts attempts) {
    var unfinished = new AtomicInteger(parts.size());
    Runnable finished =
        () -> {
          if (unfinished.decrementAndGet() == 0) {
            attempts.forgetSoon(keyspace, attempt);
          }
        };
    parts.forEach(hashes -> finish(attempt, hashes, tickets, finished));
  }

  private static boolean isCovered(int hash, HashRange owned) {
    return owned.contains(hash);
  }

  private Consumer<StepResult> counted(Consumer<StepResult> then) {
    open.incrementAndGet();
    return result -> runAndEnd(() -> then.accept(result));
  }

  private void runAndEnd(Runnable work) {
    try {
      work.run();
    } finally {
      if (open.decrementAndGet() == 0) {
        whenDone.run();
      }
    }
  }
}
