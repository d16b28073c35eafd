package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.sim.world.EngineDamage;
import dev.kvorum.kvnode.sim.world.SimFaults;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Lets the faults of a {@link SweepCase} strike, ends them, and starts nodes that are down. */
final class SweepFaults {

  private static final int ERROR_MILLIS = 500;
  private static final int FULL_DISK_MILLIS = 1_000;
  private static final int DOWN_MILLIS = 200;

  /** After an error, the background queue has other work, such as the flush of another replica. */
  private static final int BUSY_MILLIS = 150;

  private record Remedy(long atNanos, Runnable action) {}

  private final DirectedCluster cluster;
  private final LaggingNode lagging;
  private final List<Remedy> remedies = new ArrayList<>();
  private final Map<SimNode, Long> bootNanos = new HashMap<>();

  SweepFaults(DirectedCluster cluster, LaggingNode lagging) {
    this.lagging = lagging;
    this.cluster = cluster;
  }

  /**
   * @param places the replicas that an error strikes; some of them may not exist yet
   */
  void strike(SweepCase.Strike strike, SimNode node, List<Placement> places) {
    SimFaults disk = node.disk().faults();
    List<Long> replicas =
        places.stream().filter(place -> place.node() == node.id()).map(Placement::replica).toList();
    switch (strike.fault()) {
      case READ_ERROR_IN_SOURCE, READ_ERROR_IN_TARGET ->
          damage(node, replicas, EngineDamage.Kind.INDEX, strike.pace());
      case WRITE_ERROR -> damage(node, replicas, EngineDamage.Kind.COMPACTED_BLOCK, strike.pace());
      case KILL -> cluster.kill(node);
      case POWER_CUT -> cluster.losePower(node);
      case FULL_DISK -> {
        disk.limitCapacity(node.disk().usedBytes());
        later(FULL_DISK_MILLIS, () -> disk.limitCapacity(Long.MAX_VALUE));
        node.engines().withoutRoom().addAll(replicas);
        later(FULL_DISK_MILLIS, node.engines().withoutRoom()::clear);
      }
    }
  }

  /** Called whenever time has passed. */
  void runRemedies() {
    List<Remedy> due = remedies.stream().filter(each -> each.atNanos() <= cluster.now()).toList();
    remedies.removeAll(due);
    due.forEach(each -> each.action().run());
    for (SimNode node : cluster.nodes()) {
      if (node.runs() || lagging.mustStayDown(node)) {
        bootNanos.remove(node);
      } else if (bootNanos.computeIfAbsent(node, _ -> cluster.now() + DOWN_MILLIS * MILLI)
          <= cluster.now()) {
        bootNanos.remove(node);
        cluster.boot(node);
      }
    }
  }

  boolean havePassed() {
    return remedies.isEmpty() && cluster.nodes().stream().allMatch(SimNode::runs);
  }

  private void damage(
      SimNode node, List<Long> replicas, EngineDamage.Kind kind, SweepCase.Pace pace) {
    EngineDamage damage = node.engines().damage();
    replicas.forEach(replica -> damage.add(replica, kind));
    later(ERROR_MILLIS, () -> replicas.forEach(damage::mend));
    if (pace == SweepCase.Pace.SLOW_REPAIR) {
      node.disk().faults().pretendSize(0);
      node.disk().faults().slowBackground(BUSY_MILLIS * MILLI);
      later(5_000, () -> node.disk().faults().slowBackground(0));
    }
  }

  private void later(long millis, Runnable action) {
    remedies.add(new Remedy(cluster.now() + millis * MILLI, action));
  }
}
