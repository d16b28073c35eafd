package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.engine.EngineException;
import java.util.concurrent.Executor;

/**
 * Two queues for work that takes longer than a heartbeat. They run side by side, and each runs one
 * task at a time, in the order of arrival.
 *
 * <ul>
 *   <li>{@link #execute}: short tasks that others on the node wait for. Without flushes and
 *       checkpoints no log is compacted, and replicas are opened and removed here.
 *   <li>{@link #copy}: snapshots from node to node are written, checked and restored. For a large
 *       shard that takes minutes: in the other queue, the logs of all shards would grow meanwhile
 *       until they refuse writes.
 * </ul>
 *
 * <p>A stop doesn't wait for snapshots of any purpose: they start again after the next start.
 */
public final class BackgroundQueues implements Executor {

  private final Executor tasks;
  private final Executor copies;
  private volatile boolean stopping;

  /** Ends a task whose result is no longer needed. */
  private static final class Cancelled extends RuntimeException {
    Cancelled() {
      super("the node stops", null, false, false);
    }
  }

  public BackgroundQueues(Executor tasks, Executor copies) {
    this.tasks = tasks;
    this.copies = copies;
  }

  @Override
  public void execute(Runnable task) {
    tasks.execute(() -> run(task));
  }

  public void copy(Runnable work) {
    copies.execute(() -> run(work));
  }

  /** Runs a task after everything that is in either queue now. */
  public void executeLast(Runnable task) {
    copies.execute(() -> execute(task));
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
