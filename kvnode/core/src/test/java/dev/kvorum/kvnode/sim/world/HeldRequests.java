package dev.kvorum.kvnode.sim.world;

import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.sim.faults.DamageDrill;

/**
 * Requests that the network or a proxy holds up, maybe until long after their clients have stopped.
 * The end of a run waits for them: a write to a row that the {@link DamageDrill} has changed would
 * look like replicas that diverge.
 */
public final class HeldRequests {

  /** A request ends within this time after it has arrived. */
  static final long REQUEST_NANOS_MAX = 5 * SECOND;

  private final EventQueue events;
  private long lastArrivalNanos;

  public HeldRequests(EventQueue events) {
    this.events = events;
  }

  /** Notes a request that is held up from now on, and returns for how long. */
  public long hold(long nanos) {
    lastArrivalNanos = Math.max(lastArrivalNanos, events.now() + nanos);
    return nanos;
  }

  /** Lets time pass until all requests of clients that have stopped now have ended. */
  public void awaitEnd() {
    hold(0);
    while (events.now() < lastArrivalNanos + REQUEST_NANOS_MAX) {
      events.runUntil(lastArrivalNanos + REQUEST_NANOS_MAX);
    }
  }
}
