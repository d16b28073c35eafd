package dev.kvorum.kvnode.sim.world;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** Simulates a thread that runs its tasks one after the other. */
final class SimThread implements Executor {

  private final SimNode node;
  private final LongSupplier nanos;
  private final Runnable afterwards;
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private boolean isBusy;
  private Optional<Thread> running = Optional.empty();
  private Optional<Executor> interruptible = Optional.empty();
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

  /** From now on each task runs on a thread of this name, and other events run while it waits. */
  void letTasksWait(String threadName) {
    var threads = new SimRequestThreads(node, () -> 0);
    interruptible =
        Optional.of(
            task ->
                threads.execute(
                    () -> {
                      Thread.currentThread().setName(threadName);
                      task.run();
                      node.after(0, this::ended);
                    }));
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
    if (running.equals(Optional.of(Thread.currentThread()))) {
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
    if (interruptible.isPresent()) {
      interruptible.get().execute(this::runTask);
    } else {
      runTask();
      ended();
    }
  }

  private void runTask() {
    restNanos = 0;
    running = Optional.of(Thread.currentThread());
    tasks.removeFirst().run();
    running = Optional.empty();
  }

  private void ended() {
    afterwards.run();
    if (restNanos > 0) {
      node.after(restNanos, this::next);
    } else {
      next();
    }
  }
}
