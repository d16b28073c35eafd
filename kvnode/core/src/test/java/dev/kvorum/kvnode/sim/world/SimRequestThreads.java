package dev.kvorum.kvnode.sim.world;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Virtual threads of a node that the simulation's only thread carries. While production code
 * blocks, other events run, until one resumes the thread. Threads of a node that has died never run
 * again.
 */
final class SimRequestThreads implements Executor {

  private static final Constructor<?> BUILDER = builder();

  private final SimCarrier carrier;
  private final BiConsumer<Long, Runnable> timer;
  private final LongSupplier delay;
  private Optional<Throwable> failure = Optional.empty();

  /**
   * @param delay how long a thread waits for a processor each time that it can run
   */
  SimRequestThreads(SimNode node, LongSupplier delay) {
    this(node.carrier(), node::after, delay);
  }

  /**
   * @param timer runs a task after some time, if the process still lives then
   */
  SimRequestThreads(SimCarrier carrier, BiConsumer<Long, Runnable> timer, LongSupplier delay) {
    this.carrier = carrier;
    this.timer = timer;
    this.delay = delay;
  }

  @Override
  public void execute(Runnable task) {
    new CarriedThread(task).start();
  }

  /** One virtual thread, and what resumes it. */
  private final class CarriedThread implements Executor {

    private final Thread thread;
    private final BlockingQueue<Runnable> unlocked = new LinkedBlockingQueue<>();
    private boolean isCarried;
    private boolean scheduled;

    CarriedThread(Runnable task) {
      try {
        var threads = (Thread.Builder) BUILDER.newInstance((Executor) this);
        thread = threads.unstarted(() -> run(task));
      } catch (InstantiationException | IllegalAccessException | InvocationTargetException e) {
        throw new IllegalStateException(e);
      }
    }

    void start() {
      thread.start();
    }

    private void run(Runnable task) {
      try {
        task.run();
      } catch (RuntimeException | Error e) {

        failure = Optional.of(e);
      }
    }

    /**
     * Called by the JDK each time that the thread can go on. The call also comes from its own
     * carrier, if another simulation releases a lock while this thread is about to wait for it.
     * That must take no simulated time: the node could die, and the thread would keep an engine
     * open.
     */
    @Override
    public void execute(Runnable continuation) {
      if (carrier.isCurrent() && (!isCarried || carrier.takePreemption())) {
        scheduled = true;
        long nanos = delay.getAsLong() + carrier.takeStallNanos(thread);
        timer.accept(nanos, () -> goOn(continuation));
      } else {
        unlocked.add(continuation);
      }
    }

    private void goOn(Runnable continuation) {
      scheduled = false;
      isCarried = true;
      carrier.carry(thread, continuation);
      while (!scheduled && isHeldUp()) {
        carrier.carry(thread, nextUnlocked());
      }
      isCarried = false;
      Optional<Throwable> thrown = failure;
      failure = Optional.empty();
      if (thrown.isPresent()) {
        rethrow(thrown.get());
      }
    }

    /**
     * Whether the thread waits for a lock that another simulation in this JVM holds, such as a
     * logger's. That takes no simulated time, and no dead node may stay in the queue for the lock.
     * A semaphore belongs to one node, so only another event of this simulation can release it.
     */
    private boolean isHeldUp() {
      return switch (thread.getState()) {
        case WAITING ->
            LockSupport.getBlocker(thread) instanceof AbstractOwnableSynchronizer lock
                && lock.getClass().getNestHost() != Semaphore.class;
        case TERMINATED -> false;
        default -> true;
      };
    }

    private Runnable nextUnlocked() {
      try {
        return unlocked.take();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** Throws on the simulation's thread what a virtual thread has thrown. */
  private static void rethrow(Throwable thrown) {
    if (thrown instanceof Error error) {
      throw error;
    }
    throw (RuntimeException) thrown;
  }

  /**
   * The JDK has no public way to set the carrier of a virtual thread; its own tests use this one.
   */
  private static Constructor<?> builder() {
    try {
      Constructor<?> found =
          Class.forName("java.lang.ThreadBuilders$VirtualThreadBuilder")
              .getDeclaredConstructor(Executor.class);
      found.setAccessible(true);
      return found;
    } catch (ClassNotFoundException | NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
  }
}
