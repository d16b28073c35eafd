package dev.kvorum.kvnode.shard.replica.thread;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.cpu.AdaptiveYield;
import dev.kvorum.kvnode.log.WalWriter;
import dev.kvorum.kvnode.shard.replica.NodeLiveness;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.Wakeup;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A thread on which replicas get their turns: woken replicas at once, and those that are not
 * quiescent at every tick. Ticks are less frequent while all replicas are quiescent. An exception
 * ends the process: a replica that can't go on must not stay half alive.
 *
 * <p>While a node with one such thread waits for no other node and for no disk, a virtual thread
 * takes over all of this and also writes the log. It shares one thread of the operating system with
 * the requests that it serves; otherwise each request would wake two of them.
 */
final class ReplicaThread implements Runnable, Wakeup {

  static final long TICK_NANOS = 10_000_000;

  /**
   * The tick while all replicas are quiescent. All other work of a tick can wait that long, and an
   * idle node doesn't wake up a hundred times a second. Well below the interval of {@link
   * NodeLiveness}.
   */
  private static final long TICK_AT_REST_NANOS = 40_000_000;

  private final Clock clock;
  private final Optional<WalWriter> unforcedLog;
  private final Queue<RaftReplica> woken = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final ReplicaTurns replicaTurns;
  private volatile LongConsumer onTick = _ -> {};
  private volatile boolean sleeping;
  private volatile boolean stopping;
  private volatile @Nullable Thread thread;
  private long lastTick;

  /**
   * @param unforcedLog the replicas' log, if no client waits for it to be forced
   */
  ReplicaThread(Clock clock, Optional<WalWriter> unforcedLog) {
    this.clock = clock;
    this.unforcedLog = unforcedLog;
    replicaTurns = new ReplicaTurns(clock);
    lastTick = clock.nanos() - TICK_AT_REST_NANOS;
  }

  void add(RaftReplica replica) {
    replicaTurns.add(replica);
    wake(replica);
  }

  /** See {@link ReplicaScheduler#remove}. */
  void remove(RaftReplica replica, Runnable then) {
    execute(
        () -> {
          replicaTurns.remove(replica);
          then.run();
        });
  }

  /** Runs a short task between turns. Thread-safe. */
  void execute(Runnable task) {
    tasks.add(task);
    if (sleeping) {
      LockSupport.unpark(thread);
    }
  }

  List<RaftReplica> replicas() {
    return replicaTurns.replicas();
  }

  /**
   * @param task called with the time at every tick
   */
  void everyTick(LongConsumer task) {
    onTick = task;
  }

  @Override
  public void wake(RaftReplica replica) {
    woken.add(replica);
    if (sleeping) {
      LockSupport.unpark(thread);
    }
  }

  @Override
  public void run() {
    while (!stopping) {
      giveTurns(() -> !isAlone(), () -> {});
      if (!stopping) {
        unforcedLog.orElseThrow().runAsWriter(this::giveTurnsAlone);
      }
    }
    replicaTurns.replicas().forEach(RaftReplica::close);
  }

  private void runTasks() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      replicaTurns.runBetween(task);
    }
  }

  /** Ends all waiting requests, and then the thread. Thread-safe. */
  void stop() {
    stopping = true;
    LockSupport.unpark(thread);
  }

  /**
   * Whether this node never waits for another node or for a force of the log. Only then may a
   * virtual thread give the turns. Otherwise readers of a slow engine hold all carrier threads, and
   * other nodes get no heartbeats meanwhile.
   */
  private boolean isAlone() {
    return unforcedLog.isPresent()
        && !replicaTurns.replicas().isEmpty()
        && replicaTurns.replicas().stream().allMatch(RaftReplica::isOnlyMemberWithAllApplied);
  }

  private void giveTurnsAlone(Runnable writeLog) {
    var task = new FutureTask<Void>(() -> giveTurns(this::isAlone, writeLog), null);
    Thread.ofVirtual().name("kvorum-replicas").start(task);
    try {
      task.get();
    } catch (ExecutionException | InterruptedException e) {
      throw new IllegalStateException("the replica thread can't go on", e);
    }
  }

  /**
   * Gives turns on the calling thread.
   *
   * @param goesOn checked at every tick
   */
  private void giveTurns(BooleanSupplier goesOn, Runnable afterTurns) {
    thread = Thread.currentThread();
    var adaptiveYield = new AdaptiveYield();
    while (!stopping) {
      // A thread that has just put an input often has more: one yield gathers it.
      adaptiveYield.run();
      runTasks();
      int given = replicaTurns.giveWoken(woken);
      adaptiveYield.noteBatch(Math.max(given, replicaTurns.requestsOfLastWoken()));
      afterTurns.run();
      long now = clock.nanos();
      long nextTick = lastTick + (replicaTurns.areAtRest() ? TICK_AT_REST_NANOS : TICK_NANOS);
      if (now - nextTick >= 0) {
        replicaTurns.give(replicaTurns.ofTick(now));
        replicaTurns.runBetween(() -> onTick.accept(now));
        lastTick = now;
        if (!goesOn.getAsBoolean()) {
          return;
        }
      } else if (given == 0) {
        sleep(nextTick - now);
      }
    }
  }

  private void sleep(long nanos) {
    sleeping = true;
    if (woken.isEmpty() && tasks.isEmpty() && !stopping) {
      LockSupport.parkNanos(this, nanos);
    }
    sleeping = false;
  }
}
