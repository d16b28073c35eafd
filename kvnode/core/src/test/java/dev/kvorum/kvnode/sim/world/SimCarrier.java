package dev.kvorum.kvnode.sim.world;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The thread of one simulation. It runs all events, and carries the virtual threads of all nodes.
 */
public final class SimCarrier {

  private final Thread thread = Thread.currentThread();
  private volatile Thread carried = thread;
  private final Map<Thread, Long> stallNanos = new HashMap<>();
  private boolean isPreempting;

  /** Whether the calling thread belongs to this simulation, and not to another one beside it. */
  boolean isCurrent() {
    Thread current = Thread.currentThread();
    return current == thread || current == carried;
  }

  /** The next time that a virtual thread can go on, it waits this much longer for a processor. */
  public void stall(Thread virtual, long nanos) {
    stallNanos.put(virtual, nanos);
  }

  long takeStallNanos(Thread virtual) {
    return Objects.requireNonNullElse(stallNanos.remove(virtual), 0L);
  }

  /** Lets other events run before the calling virtual thread goes on. */
  void preempt() {
    isPreempting = true;
    Thread.yield();
    isPreempting = false;
  }

  /** Whether the carried thread has just stopped in {@link #preempt}; true only once for each. */
  boolean takePreemption() {
    boolean was = isPreempting;
    isPreempting = false;
    return was;
  }

  /** Lets a virtual thread go on until it waits or ends. */
  void carry(Thread virtual, Runnable continuation) {
    carried = virtual;
    try {
      continuation.run();
    } finally {
      carried = thread;
    }
  }
}
