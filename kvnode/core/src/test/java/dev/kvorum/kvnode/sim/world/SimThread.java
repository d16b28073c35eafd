package dev.kvorum.kvnode.sim.world;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** Simulates a thread that runs its tasks one after the other. */
final class SimThread implements Executor {

  private final SimNode node;
  private final LongSupplier nanos;
  private final Runnable afterwards;
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private boolean isBusy;
  private boolean isRunningTask;
  private long restNanos;

  /**
   * @param nanos how long a task takes
   * @param afterwards runs after each task
   */
  SimThread(SimNode node, LongSupplier nanos, Runnable afterwards) {
    this.node = node;
    this.nanos = nanos;
    this.afterwards = afterwards;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (!isBusy) {
      next();
    }
  }

  /** If the caller is a task of this thread, the next one begins so much later. */
  void rest(long more) {
    if (isRunningTask) {
      restNanos += more;
    }
  }

  private void next() {
    isBusy = !tasks.isEmpty();
    if (isBusy) {
      node.after(nanos.getAsLong(), this::first);
    }
  }

  private void first() {
    if (node.disk().faults().hangs()) {
      node.after(100 * MILLI, this::first);
      return;
    }
    restNanos = 0;
    isRunningTask = true;
    tasks.removeFirst().run();
    isRunningTask = false;
    afterwards.run();
    if (restNanos > 0) {
      node.after(restNanos, this::next);
    } else {
      next();
    }
  }
}
