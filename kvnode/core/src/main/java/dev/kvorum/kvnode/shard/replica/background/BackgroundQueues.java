package dev.kvorum.kvnode.shard.replica.background;

import dev.kvorum.kvnode.engine.EngineException;
import java.util.concurrent.Executor;

/**
 * Three queues for work that takes longer than a heartbeat. They run side by side, and each runs
 * one task at a time, in the order of arrival.
 *
 * <ul>
 *   <li>{@link #execute}: short tasks that others on the node wait for. Without flushes and
 *       checkpoints no log is compacted, and replicas are opened and removed here.
 *   <li>{@link #copy}: snapshots from node to node are measured, checked and restored. For a large
 *       shard that takes minutes: in the other queue, the logs of all shards would grow meanwhile
 *       until they refuse writes.
 *   <li>{@link #transfer}: the steps of snapshots, splits and merges, of some milliseconds each.
 *       Those of all shards take turns, and {@link #rest} between them.
 * </ul>
 *
 * <p>A stop doesn't wait for snapshots of any purpose: they start again after the next start.
 */
public final class BackgroundQueues implements Executor {

  private final Executor tasks;
  private final Executor copies;
  private final Executor transfers;
  private final Pace pace;
  private volatile boolean stopping;

  /** Ends a task whose result is no longer needed. */
  private static final class Cancelled extends RuntimeException {
    Cancelled() {
      super("the node stops", null, false, false);
    }
  }

  /** Lets the calling thread rest after a step of its work. */
  @FunctionalInterface
  public interface Pace {
    void rest(long bytes, long workNanos);
  }

  public BackgroundQueues(Executor tasks, Executor copies, Executor transfers, Pace pace) {
    this.tasks = tasks;
    this.copies = copies;
    this.transfers = transfers;
    this.pace = pace;
  }

  @Override
  public void execute(Runnable task) {
    tasks.execute(() -> run(task));
  }

  public void copy(Runnable work) {
    copies.execute(() -> run(work));
  }

  public void transfer(Runnable step) {
    transfers.execute(() -> run(step));
  }

  /** Called by a task of {@link #copy} or {@link #transfer} after a step. */
  public void rest(long bytes, long workNanos) {
    if (!stopping) {
      pace.rest(bytes, workNanos);
    }
  }

  /** Runs a task after everything that is in any queue now. The last step may add a copy. */
  public void executeLast(Runnable task) {
    transfers.execute(() -> copies.execute(() -> execute(task)));
  }

  /** Cancels snapshots that are being written, checked or restored, from now on. Thread-safe. */
  public void stop() {
    stopping = true;
  }

  public boolean isStopping() {
    return stopping;
  }

  /** Called before each block of a snapshot by the task that works on it. */
  public void throwIfStopping() {
    if (stopping) {
      throw new Cancelled();
    }
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (Cancelled e) {
      // The next start deletes what the task has left.
    } catch (EngineException e) {
      e.throwUnlessDamage(); // which the engine has reported: its replica is opened again
    }
  }
}
