package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.shard.replica.BackgroundQueues;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/** The node's threads for tasks that take longer than a heartbeat: one for each queue. */
final class BackgroundThreads implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(BackgroundThreads.class.getName());

  private final ExecutorService shortTasks;
  private final ExecutorService snapshotTasks;
  private final BackgroundQueues queues;

  BackgroundThreads(NodeThreads nodeThreads) {
    shortTasks = Executors.newSingleThreadExecutor(nodeThreads.factory("background"));
    snapshotTasks = Executors.newSingleThreadExecutor(nodeThreads.factory("snapshots"));
    queues =
        new BackgroundQueues(
            task -> execute(shortTasks, task), task -> execute(snapshotTasks, task));
  }

  BackgroundQueues queues() {
    return queues;
  }

  /** Waits for flushes, but not for snapshots: a large one takes longer than a stop may. */
  @Override
  public void close() {
    queues.stop();
    snapshotTasks.close(); // first: it may still add tasks to the other
    shortTasks.close();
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
