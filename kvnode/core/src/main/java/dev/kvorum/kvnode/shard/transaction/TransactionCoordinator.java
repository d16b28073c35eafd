package dev.kvorum.kvnode.shard.transaction;

import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.PoolSize;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionPart;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.DateCheck;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.ResultWaiter;
import dev.kvorum.kvnode.shard.route.Router;
import dev.kvorum.kvnode.shard.route.TransactionStats;
import java.util.List;
import java.util.Optional;

/** Carries out this node's transactions whose keys are in several partitions. Any thread. */
public final class TransactionCoordinator {
  /**
   * For all attempts, however large the heap: more of them would only wait in the shards, until
   * recovery aborts them.
   */
  private static final int BYTES_MAX = 8 << 20;

  private static final int PART_BYTES = 4 << 10;
  private static final int OPERATION_BYTES = 1 << 10;

  /** Each finish has the tickets of all parts. */
  private static final int TICKET_BYTES = Integer.BYTES + Long.BYTES;

  private final NodeContext node;
  private final Router router;
  private final FairPool memory;
  private final Attempts attempts;
  private final TransactionStats stats;

  /**
   * @param runId differs for each start of each node
   */
  public TransactionCoordinator(
      NodeContext node, Router router, HeapBudget heap, DateCheck dateCheck, long runId) {
    this.node = node;
    this.router = router;
    memory =
        new FairPool(
            heap.ledger("transaction-bytes"),
            PoolSize.ofBytes(heap.account(HeapShare.REQUESTS), BYTES_MAX, heap.requestOverdraft()),
            node.clock());
    attempts = new Attempts(node, router, dateCheck, runId);
    stats = node.local().transactions();
  }

  /** At every tick. */
  public void tick(long nowNanos) {
    attempts.tick(nowNanos);
  }

  /**
   * Makes attempts until one has a result, but each only if the one before has not committed.
   *
   * @param waitUntilNanos an attempt may wait for memory until this time
   */
  public Outcome.OfWrite commit(
      String keyspace, Transaction transaction, long deadlineNanos, long waitUntilNanos) {
    var plan = new TransactionPlan(transaction, deadlineNanos);
    boolean hasCrossed = false;
    Optional<Outcome.OfWrite> outcome;
    do {
      List<TransactionPart> parts = plan.parts(node.map().shardsOf(keyspace));
      Optional<Keyspace> found = node.map().state().flatMap(state -> state.keyspace(keyspace));
      if (parts.size() == 1 || found.isEmpty() || isRefused(keyspace, transaction)) {
        outcome = plan.after(router.write(keyspace, transaction, deadlineNanos));
      } else {
        if (hasCrossed) {
          stats.countRestart();
          long leftNanos = deadlineNanos - node.clock().nanos();
          node.clock().sleepNanos(this, Math.min(plan.pauseNanos(parts.size()), leftNanos / 2));
        }
        hasCrossed = true;
        outcome = attempt(found.get().id(), plan, parts, waitUntilNanos);
      }
    } while (outcome.isEmpty() && node.clock().nanos() - deadlineNanos < 0);
    Outcome.OfWrite result = plan.result(outcome);
    if (hasCrossed) {
      stats.count(endOf(result));
    }
    return router.isClosed(keyspace, result) ? new Outcome.KeyspaceNotReady() : result;
  }

  private Optional<Outcome.OfWrite> attempt(
      long keyspace, TransactionPlan plan, List<TransactionPart> parts, long waitUntilNanos) {
    long bytes = heapBytes(plan.transaction(), parts.size());
    Requester requester = Requester.current();
    if (!memory.reserve(requester, bytes, waitUntilNanos)) {
      return Optional.of(new Outcome.Busy(Limit.TRANSACTION_MEMORY));
    }
    var result = new ResultWaiter<Optional<Outcome.OfWrite>>();
    Runnable whenDone =
        () -> {
          memory.release(requester, bytes);
          result.accept(Optional.of(new Outcome.Unknown())); // only after an exception
        };
    var steps = new Steps(router, keyspace, node.clock(), whenDone);
    steps.begin(() -> new TransactionAttempt(steps, attempts, plan, parts, result).begin());
    return result.await();
  }

  private static long heapBytes(Transaction transaction, long parts) {
    long bytes = parts * PART_BYTES;
    for (Transaction.Op each : transaction.operations()) {
      bytes += OPERATION_BYTES + parts * TICKET_BYTES + each.key().length + each.valueBytes();
    }
    return bytes;
  }

  /** The router says why. */
  private boolean isRefused(String keyspace, Transaction transaction) {
    return node.map().isFull(keyspace) && transaction.hasPut();
  }

  private static TransactionStats.End endOf(Outcome.OfWrite outcome) {
    return switch (outcome) {
      case Outcome.Committed _ -> TransactionStats.End.COMMITTED;
      case Outcome.NotCommitted _ -> TransactionStats.End.PRECONDITION_FAILED;
      case Outcome.Unknown _, Outcome.Superseded _ -> TransactionStats.End.UNKNOWN;
      default -> TransactionStats.End.REFUSED;
    };
  }
}
