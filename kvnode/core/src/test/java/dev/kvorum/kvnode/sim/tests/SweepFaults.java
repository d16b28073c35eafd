package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.meta.Placement;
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
  private final boolean areRepairsOvertaken;
  private final List<Remedy> remedies = new ArrayList<>();
  private final Map<SimNode, Long> bootNanos = new HashMap<>();

  /**
   * @param areRepairsOvertaken whether copies, sweeps and snapshots run at full speed after an
   *     error, while its repair waits. Otherwise they stay slow, and the repair overtakes them
   */
  SweepFaults(DirectedCluster cluster, boolean areRepairsOvertaken) {
    this.areRepairsOvertaken = areRepairsOvertaken;
    this.cluster = cluster;
  }

  /**
   * @param places the replicas that an error strikes; some of them may not exist yet
   */
  void strike(SweepCase.Fault fault, SimNode node, List<Placement> places) {
    SimFaults disk = node.disk().faults();
    switch (fault) {
      case READ_ERROR_IN_SOURCE, READ_ERROR_IN_TARGET ->
          damage(node, places, EngineDamage.Kind.INDEX);
      case WRITE_ERROR -> damage(node, places, EngineDamage.Kind.COMPACTED_BLOCK);
      case KILL -> cluster.kill(node);
      case POWER_CUT -> cluster.losePower(node);
      case FULL_DISK -> {
        disk.limitCapacity(node.disk().usedBytes());
        later(FULL_DISK_MILLIS, () -> disk.limitCapacity(Long.MAX_VALUE));
      }
    }
  }

  /** Called whenever time has passed. */
  void runRemedies() {
    List<Remedy> due = remedies.stream().filter(each -> each.atNanos() <= cluster.now()).toList();
    remedies.removeAll(due);
    due.forEach(each -> each.action().run());
    for (SimNode node : cluster.nodes()) {
      if (!node.runs()
          && bootNanos.computeIfAbsent(node, _ -> cluster.now() + DOWN_MILLIS * MILLI)
              <= cluster.now()) {
        bootNanos.remove(node);
        cluster.boot(node);
      }
    }
  }

  boolean havePassed() {
    return remedies.isEmpty() && cluster.nodes().stream().allMatch(SimNode::runs);
  }

  private void damage(SimNode node, List<Placement> places, EngineDamage.Kind kind) {
    EngineDamage damage = node.engines().damage();
    for (Placement place : places) {
      if (place.node() == node.id()) {
        damage.add(place.replica(), kind);
        later(ERROR_MILLIS, () -> damage.mend(place.replica()));
      }
    }
    if (areRepairsOvertaken) {
      node.disk().faults().pretendSize(0);
      node.disk().faults().slowBackground(BUSY_MILLIS * MILLI);
      later(5_000, () -> node.disk().faults().slowBackground(0));
    }
  }

  private void later(long millis, Runnable action) {
    remedies.add(new Remedy(cluster.now() + millis * MILLI, action));
  }
}
