package dev.kvorum.kvnode.sim;

import dev.kvorum.kvnode.shard.replica.event.EventLog;
import dev.kvorum.kvnode.sim.checkers.ClusterHistory;
import dev.kvorum.kvnode.sim.world.EventQueue;
import dev.kvorum.kvnode.sim.world.HeldRequests;
import dev.kvorum.kvnode.sim.world.SimCarrier;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Shared by all parts of one run. */
public record SimContext(
    Scenario scenario,
    EventQueue events,
    ClusterHistory history,
    RunTotals totals,
    Trace trace,
    SimCarrier carrier,
    HeldRequests heldRequests) {

  /**
   * Silent, as a run has thousands of elections. Held here, as its level is lost with the logger.
   */
  private static final Logger EVENTS = Logger.getLogger(EventLog.class.getName());

  static {
    EVENTS.setLevel(Level.OFF);
  }

  public static SimContext of(Scenario scenario, Appendable text) {
    var events = new EventQueue();
    var runTotals = new RunTotals();
    return new SimContext(
        scenario,
        events,
        new ClusterHistory(runTotals),
        runTotals,
        new Trace(events::now, text),
        new SimCarrier(),
        new HeldRequests(events));
  }

  public long now() {
    return events.now();
  }

  /** Whether the time of faults lasts. */
  public boolean hasFaults() {
    return now() < scenario.nanos();
  }

  /** Whether the time lasts in which clients certainly send requests. */
  public boolean hasRequests() {
    return now() < scenario.nanos() + Simulation.REQUESTS_AFTER_FAULTS_NANOS;
  }

  /** For a second cluster in the same run. */
  public SimContext beside(Scenario other) {
    return new SimContext(
        other, events, new ClusterHistory(totals), totals, trace, carrier, heldRequests);
  }
}
