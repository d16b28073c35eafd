package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.control.RoundTripProber;
import dev.kvorum.kvnode.health.HealthMonitor;

/** Pings the other nodes, and finds out whether this one is sick. */
record HealthFeature(HealthMonitor monitor, RoundTripProber prober) implements NodeFeature {

  static HealthFeature of(
      NodeServices node, HostingFeature hosting, ContradictionFeature contradictions) {
    var sources =
        new HealthMonitor.Sources(
            node.clock(),
            node.platform()::pausedNanos,
            node.log().wal()::probe,
            node.liveness()::isHeard,
            hosting::damage,
            contradictions::reportedForks);
    var monitor =
        new HealthMonitor(
            node.self().node(), node.self().boot(), node.map(), node.local().health(), sources);
    return new HealthFeature(
        monitor,
        new RoundTripProber(
            node.context(),
            node.peers(),
            node.meter().roundTrips(),
            node.pressure(),
            monitor,
            node.clock()));
  }

  @Override
  public void tick(long now) {
    prober.tick(now);
    monitor.tick(now);
  }
}
