package dev.kvorum.kvnode.shard.transaction;

import dev.kvorum.kvnode.meta.HashRange;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.shard.route.Router;
import dev.kvorum.kvnode.shard.route.StepResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Sends the steps of transactions to the shards of one keyspace.
 *
 * @param keyspace its id
 * @param threads runs each task on a virtual thread of its own
 */
record Steps(Router router, long keyspace, Executor threads, Clock clock) {
  /** For a step that no client waits for. Recovery repeats what takes longer. */
  private static final long BACKGROUND_NANOS = Duration.ofSeconds(2).toNanos();

  StepResult send(TransactionStep step, long deadlineNanos) {
    return router.send(keyspace, step, deadlineNanos);
  }

  Outcome.OfWrite send(TransactionStep step) {
    return send(step, clock.nanos() + BACKGROUND_NANOS).outcome();
  }

  /**
   * Finishes an attempt in the shards of some hashes, one after the other. Returns whether all
   * hashes are covered; only then may a commit be forgotten (safety rule T4).
   */
  boolean finish(AttemptId attempt, Collection<Integer> hashes, Tickets tickets) {
    List<Integer> rest = new ArrayList<>(hashes);
    while (!rest.isEmpty()) {
      if (!(send(new TransactionStep.Finish(attempt, rest.getFirst(), tickets))
          instanceof Outcome.Finished(HashRange owned))) {
        return false;
      }
      rest.removeIf(hash -> isCovered(hash, owned));
    }
    return true;
  }

  private static boolean isCovered(int hash, HashRange owned) {
    return owned.contains(hash);
  }
}
