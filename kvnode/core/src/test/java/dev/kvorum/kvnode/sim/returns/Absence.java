package dev.kvorum.kvnode.sim.returns;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.shard.machine.RecordSizes;
import dev.kvorum.kvnode.sim.faults.Fault;
import dev.kvorum.kvnode.sim.world.EventQueue;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;

/** Some nodes or all stand still for a long time, while requests and messages wait for them. */
final class Absence implements Return {

  enum Way {
    PAUSE,
    SLEEP,
    MACHINE_PAUSE
  }

  /** A real node closes a connection on which it hears nothing. */
  private static final long SILENCE_NANOS = 5 * SECOND;

  private final ReturnCluster cluster;
  private final Traffic traffic;
  private final Way way;
  private final List<SimNode> absent;
  private long returnAt;

  Absence(ReturnCluster cluster, Traffic traffic, Way way, List<SimNode> absent) {
    this.cluster = cluster;
    this.traffic = traffic;
    this.way = way;
    this.absent = absent;
  }

  @Override
  public List<Runnable> departure(long returnAt) {
    this.returnAt = returnAt;
    if (absent.size() == cluster.nodes.size()) {
      return List.of(
          () -> {
            cluster.note("returns: " + way + " of all nodes", absent);
            absent.forEach(node -> leave(node));
          });
    }
    return absent.stream().<Runnable>map(node -> () -> leave(node)).toList();
  }

  private void leave(SimNode node) {
    if (!node.runs()) {
      return;
    }
    EventQueue events = cluster.context.events();
    long wakeAt = returnAt + cluster.random.nextLong(SECOND);
    traffic.writeAt(node); // some of these have begun when the node stops
    cluster.pass(cluster.random.nextLong(3));
    stop(node, way, wakeAt - events.now());
    cluster.context.totals().fault(Fault.PAUSE);
    traffic.writeAt(node);
    events.after(SILENCE_NANOS, () -> cluster.disconnect(node));
    if (way == Way.MACHINE_PAUSE) {
      traffic.avoid(node, KnownLimit.ALL_CLOCKS_STOPPED);
    }
    events.at(wakeAt - 1, () -> wake(node));
  }

  /**
   * Records for retries age only while their shard runs, and skipped time is an outage. So the
   * other nodes really run for that long, but not in each round, because that is slow.
   */
  @Override
  public void whileAway() {
    if (way == Way.MACHINE_PAUSE && mayHoldRequests()) {
      KnownLimit.FIRST_REQUESTS_DELAYED.excuse(cluster.context);
      return;
    }
    long millis = RecordSizes.KEPT.plusSeconds(30).toMillis();
    if (absent.size() < cluster.nodes.size()
        && absent.stream().anyMatch(SimNode::isAway)
        && cluster.context.now() + millis * MILLI + SILENCE_NANOS < returnAt
        && cluster.random.nextBoolean()) {
      cluster.pass(millis);
      cluster.note("absences in which writers were forgotten", absent);
    }
  }

  private boolean mayHoldRequests() {
    return cluster.context.scenario().faults().stream()
        .anyMatch(fault -> fault == Fault.HELD_BACK || fault == Fault.RETURNING_LEADER);
  }

  static void stop(SimNode node, Way way, long nanos) {
    switch (way) {
      case PAUSE -> node.pause(nanos);
      case SLEEP -> node.sleep(nanos);
      case MACHINE_PAUSE -> node.pauseMachine(nanos);
    }
  }

  /** Half of the nodes wake before their network does. */
  private void wake(SimNode node) {
    EventQueue events = cluster.context.events();
    if (node.isAway()) {
      cluster.note("returns: " + way, List.of(node));
    }
    if (cluster.random.nextBoolean()) {
      events.after(cluster.random.nextLong(2 * SECOND), cluster.cutOff(List.of(node)));
    }
    if (way == Way.MACHINE_PAUSE) {
      events.after(cluster.random.nextLong(2 * SECOND), () -> node.clock().set());
    } else {
      traffic.readAt(node);
      events.after(cluster.random.nextLong(300 * MILLI), () -> traffic.readAt(node));
    }
  }

  @Override
  public List<Runnable> comeback() {
    return List.of();
  }
}
