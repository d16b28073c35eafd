package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.shard.replica.background.BackgroundQueues;
import dev.kvorum.kvnode.shard.replica.background.BackgroundRate;
import java.util.OptionalLong;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;

/** The node's threads for tasks that take longer than a heartbeat: one for each queue. */
final class BackgroundThreads implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(BackgroundThreads.class.getName());

  private final ExecutorService shortTasks;
  private final ExecutorService snapshotTasks;
  private final ExecutorService transferTasks;
  private final BackgroundQueues queues;

  /**
   * @param bytesPerSecond see {@link BackgroundRate}
   */
  BackgroundThreads(NodeThreads nodeThreads, OptionalLong bytesPerSecond) {
    var rate = new BackgroundRate(bytesPerSecond, System.nanoTime());
    transferTasks = start(nodeThreads, "transfers");
    shortTasks = start(nodeThreads, "background");
    snapshotTasks = start(nodeThreads, "snapshots");
    queues =
        new BackgroundQueues(
            task -> execute(shortTasks, task),
            task -> execute(snapshotTasks, task),
            task -> execute(transferTasks, task),
            (bytes, workNanos) ->
                LockSupport.parkNanos(rate, rate.restNanos(bytes, workNanos, System.nanoTime())));
  }

  BackgroundQueues queues() {
    return queues;
  }

  /** Waits for flushes, but not for snapshots: a large one takes longer than a stop may. */
  @Override
  public void close() {
    queues.stop();
    transferTasks.close(); // in this order: each may still add tasks to the next
    snapshotTasks.close();
    shortTasks.close();
  }

  /** Starts the thread now: the system may have none left when the first task comes. */
  private static ExecutorService start(NodeThreads nodeThreads, String name) {
    ExecutorService thread = Executors.newSingleThreadExecutor(nodeThreads.factory(name));
    thread.execute(() -> {});
    return thread;
  }

  /**
   * Drops tasks that come while the node closes, as from the log's last write: the next start does
   * them.
   */
  private static void execute(ExecutorService thread, Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.log(System.Logger.Level.DEBUG, "the node is closing: drops a background task");
    }
  }
}
