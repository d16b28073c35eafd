package dev.kvorum.kvnode.sim.world;

import java.util.PriorityQueue;

/**
 * The events to come, by simulated time; events of the same time run in the order in which they
 * were added. One thread.
 */
public final class EventQueue {

  static final long MICRO = 1_000;
  public static final long MILLI = 1_000_000;
  public static final long SECOND = 1_000_000_000;

  private record Event(long at, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(at, other.at);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private final PriorityQueue<Event> queue = new PriorityQueue<>();
  private long now;
  private long skipped;
  private long announced;

  /** Nanoseconds since the run began: the only true time, which no node can see. */
  public long now() {
    return now;
  }

  /** The nanoseconds since the run began, without those that were skipped. */
  public long simulatedNanos() {
    return now - skipped;
  }

  /** How many events were added so far. */
  public long announced() {
    return announced;
  }

  public void at(long time, Runnable action) {
    queue.add(new Event(Math.max(time, now), announced++, action));
  }

  public void after(long nanos, Runnable action) {
    at(now + nanos, action);
  }

  /** Lets time pass without any event. The events that were due meanwhile run late, in order. */
  public void skip(long nanos) {
    now += nanos;
    skipped += nanos;
  }

  /** Runs all events up to a time. */
  public void runUntil(long time) {
    while (!queue.isEmpty() && queue.peek().at <= time) {
      Event next = queue.poll();
      now = Math.max(now, next.at);
      next.action.run();
    }
    now = Math.max(now, time);
  }
}
