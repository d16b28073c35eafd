package dev.kvorum.kvnode.sim;

import dev.kvorum.kvnode.shard.replica.EventLog;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Shared by all parts of one run. */
record SimContext(
    Scenario scenario,
    EventQueue events,
    ClusterHistory history,
    RunTotals totals,
    Trace trace,
    SimCarrier carrier) {

  /**
   * Silent, as a run has thousands of elections. Held here, as its level is lost with the logger.
   */
  private static final Logger EVENTS = Logger.getLogger(EventLog.class.getName());

  static {
    EVENTS.setLevel(Level.OFF);
  }

  static SimContext of(Scenario scenario, Appendable text) {
    var events = new EventQueue();
    var runTotals = new RunTotals();
    return new SimContext(
        scenario,
        events,
        new ClusterHistory(runTotals),
        runTotals,
        new Trace(events::now, text),
        new SimCarrier());
  }

  long now() {
    return events.now();
  }
}
