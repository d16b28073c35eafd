package dev.kvorum.kvnode.shard.transaction;

import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.TransactionTables;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.Router;
import dev.kvorum.kvnode.shard.route.TransactionStats;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Finishes the attempts whose coordinator doesn't, in the shards that this node leads. It asks the
 * home about locks that stay, and carries out decisions that stay. Used on one thread.
 */
public final class TransactionRecovery {
  private static final long LOCK_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long PART_NANOS = Duration.ofMillis(100).toNanos();
  private static final long DECISION_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long SWEEP_NANOS = Duration.ofMillis(100).toNanos();

  /** Between two tries for one attempt. */
  private static final long PAUSE_NANOS = Duration.ofMillis(500).toNanos();

  /** For the attempts of one home: one without a majority must not take all places. */
  private static final int TASKS_OF_HOME_MAX = 32;

  private static final int TASKS_MAX = 512;

  /** The locks of an attempt in a shard, or its decision there. */
  private record Item(long shard, AttemptId attempt, boolean isDecision) {}

  /** What this node knows of an item. */
  private static final class Progress {
    final long sinceNanos;
    volatile boolean isUnderWay;
    volatile long nextTryNanos;

    Progress(long now) {
      sinceNanos = now;
      nextTryNanos = now;
    }
  }

  private final NodeContext node;
  private final Router router;
  private final LongPredicate isSilent;

  private final AtomicInteger tasks = new AtomicInteger();
  private final Map<Long, Integer> tasksByHome = new ConcurrentHashMap<>();
  private Map<Item, Progress> known = Map.of();
  private long nextSweepNanos;

  public TransactionRecovery(NodeContext node, Router router, LongPredicate isSilent) {
    this.node = node;
    this.router = router;
    this.isSilent = isSilent;

    nextSweepNanos = node.clock().nanos();
  }

  /**
   * A lock is resolved after this time, or at once if the node of its coordinator is silent. An
   * attempt that may wait at many parts gets longer, until the fence of a later one would abort it.
   */
  static long lockNanos(AttemptId attempt) {
    return attempt.waitsByAge()
        ? DECISION_NANOS
        : Math.clamp(attempt.serialParts() * PART_NANOS, LOCK_NANOS, DECISION_NANOS);
  }

  /** Its number tells when it has begun, which may be long before this leader has seen it. */
  private boolean isOverdue(AttemptId attempt, long seenNanos) {
    long ageMillis = node.clock().wallMillis() - TimeUnit.MICROSECONDS.toMillis(attempt.number());
    boolean isOld =
        attempt.waitsByAge() && TimeUnit.MILLISECONDS.toNanos(ageMillis) >= lockNanos(attempt);
    return seenNanos >= (isOld ? LOCK_NANOS : lockNanos(attempt));
  }

  /** At every tick: a quiescent replica gets none of its own. */
  public void tick(long now) {
    if (now - nextSweepNanos < 0) {
      return;
    }
    nextSweepNanos = now + SWEEP_NANOS;
    var sweep = new Sweep(now);
    for (RaftReplica replica : node.local().replicas()) {
      if (replica.leads()) {
        replica
            .machine()
            .keyValues()
            .map(KeyValueMachine::transactions)
            .filter(tables -> !tables.isEmpty())
            .ifPresent(tables -> sweep.visit(replica, tables));
      }
    }
    known = sweep.seen;
    node.local().transactions().setOldestLocks(sweep.oldestLocks);
  }

  /** One look at all shards. */
  private final class Sweep {
    private final long now;
    private final Map<Item, Progress> seen = new HashMap<>();
    private final Map<Long, TransactionStats.OldestLock> oldestLocks = new HashMap<>();

    Sweep(long now) {
      this.now = now;
    }

    /** The rows of a frozen or closed shard wait until it serves again. */
    void visit(RaftReplica replica, TransactionTables tables) {
      long shard = replica.shard();
      Optional<Keyspace> keyspace =
          node.map()
              .state()
              .flatMap(
                  state -> state.shard(shard).flatMap(found -> state.keyspace(found.keyspace())));
      if (keyspace.isEmpty()
          || replica.machine().shardState().filter(ShardState::isServing).isEmpty()) {
        return;
      }
      long keyspaceId = keyspace.get().id();
      for (AttemptId attempt : tables.locks().attempts()) {
        Progress progress = see(new Item(shard, attempt, false));
        long ageNanos = now - progress.sinceNanos;
        if (isOverdue(attempt, ageNanos) || isSilent.test(attempt.node())) {
          long home =
              node.map()
                  .locate(keyspaceId, attempt.homeHash())
                  .map(ShardDescriptor::id)
                  .orElse(shard);
          noteLock(
              shard,
              new TransactionStats.OldestLock(TimeUnit.NANOSECONDS.toMillis(ageNanos), home));
          begin(
              progress,
              keyspaceId,
              home,
              steps -> resolve(steps, attempt, tables.locks().hashesOf(attempt)));
        }
      }
      tables
          .decisions()
          .decisions()
          .forEach(
              (attempt, decided) -> {
                Progress progress = see(new Item(shard, attempt, true));
                if (now - progress.sinceNanos >= DECISION_NANOS) {
                  begin(
                      progress,
                      keyspaceId,
                      shard,
                      steps -> carryOut(steps, attempt, decided.tickets()));
                }
              });
    }

    private Progress see(Item item) {
      Progress progress = Objects.requireNonNullElseGet(known.get(item), () -> new Progress(now));
      seen.put(item, progress);
      return progress;
    }

    private void noteLock(long shard, TransactionStats.OldestLock lock) {
      oldestLocks.merge(
          shard,
          lock,
          BinaryOperator.maxBy(Comparator.comparingLong(TransactionStats.OldestLock::ageMillis)));
    }

    private void begin(Progress progress, long keyspace, long home, Consumer<Steps> task) {
      if (progress.isUnderWay
          || now - progress.nextTryNanos < 0
          || tasks.get() >= TASKS_MAX
          || tasksByHome.getOrDefault(home, 0) >= TASKS_OF_HOME_MAX) {
        return;
      }
      progress.isUnderWay = true;
      tasks.incrementAndGet();
      tasksByHome.merge(home, 1, Integer::sum);
      Runnable whenDone =
          () -> {
            tasksByHome.computeIfPresent(home, (_, count) -> count == 1 ? null : count - 1);
            tasks.decrementAndGet();
            progress.nextTryNanos = node.clock().nanos() + PAUSE_NANOS;
            progress.isUnderWay = false;
          };
      var steps = new Steps(router, keyspace, node.clock(), whenDone);
      steps.begin(() -> task.accept(steps));
    }
  }

  private static void resolve(Steps steps, AttemptId attempt, List<Integer> hashes) {
    steps.send(
        new TransactionStep.Resolve(attempt),
        answer -> {
          switch (answer) {
            case Outcome.Decided decided ->
                steps.finish(attempt, hashes, decided.tickets(), () -> {});
            case Outcome.Forgotten _ -> steps.finish(attempt, hashes, Tickets.NONE, () -> {});
            default -> {} // the next try asks again
          }
        });
  }

  private static void carryOut(Steps steps, AttemptId attempt, Tickets tickets) {
    steps.finish(
        attempt,
        tickets.hashes(),
        tickets,
        () -> steps.send(new TransactionStep.Forget(List.of(attempt)), _ -> {}));
  }
}
