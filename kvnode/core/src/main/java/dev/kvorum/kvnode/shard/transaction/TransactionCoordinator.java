package dev.kvorum.kvnode.shard.transaction;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionPart;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.Router;
import dev.kvorum.kvnode.shard.route.TransactionStats;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Carries out this node's transactions whose keys are in several partitions. Any thread. */
public final class TransactionCoordinator {
  private final NodeContext node;
  private final Router router;
  private final Executor threads;
  private final Attempts attempts;
  private final TransactionStats stats;

  /**
   * @param threads runs each task on a virtual thread of its own
   * @param runId differs for each start of each node
   */
  public TransactionCoordinator(NodeContext node, Router router, Executor threads, long runId) {
    this.node = node;
    this.router = router;
    this.threads = threads;
    attempts = new Attempts(node, router, threads, runId);
    stats = node.local().transactions();
  }

  /** At every tick. */
  public void tick(long nowNanos) {
    attempts.tick(nowNanos);
  }

  /** Makes attempts until one has a result, but each only if the one before has not committed. */
  public Outcome.OfWrite commit(String keyspace, Transaction transaction, long deadlineNanos) {
    var plan = new TransactionPlan(transaction);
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
        }
        hasCrossed = true;
        var steps = new Steps(router, found.get().id(), threads, node.clock());
        outcome = new TransactionAttempt(steps, attempts, plan, parts, deadlineNanos).run();
      }
    } while (outcome.isEmpty() && node.clock().nanos() - deadlineNanos < 0);
    Outcome.OfWrite result = plan.result(outcome);
    if (hasCrossed) {
      stats.count(endOf(result));
    }
    return router.isClosed(keyspace, result) ? new Outcome.KeyspaceNotReady() : result;
  }

  /** The router says why. */
  private boolean isRefused(String keyspace, Transaction transaction) {
    return !node.map().allows(FeatureLevel.CROSS_SHARD_TRANSACTIONS)
        || node.map().isFull(keyspace) && transaction.hasPut();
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
