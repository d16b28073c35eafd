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
    if (tasks.size() == 1) {
      node.after(nanos.getAsLong(), this::first);
    }
  }

  private void first() {
    if (node.disk().faults().hangs()) {
      node.after(100 * MILLI, this::first);
      return;
    }
    tasks.getFirst().run();
    tasks.removeFirst();
    afterwards.run();
    if (!tasks.isEmpty()) {
      node.after(nanos.getAsLong(), this::first);
    }
  }
}
