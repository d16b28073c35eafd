package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.sim.world.SimNode;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** A step of the date that a minority of the nodes misses, and its correction. */
final class AgedMissedStep {

  /** For so long the shards may have no leader while the date is corrected. */
  static final long UNSERVED_MILLIS_MAX = 30_000;

  /** The other nodes accept a step back, and log it, within this time. */
  private static final long AWAY_MILLIS = 8_000;

  private enum Absence {
    PAUSED,
    CUT_OFF,
    DOWN
  }

  private final DirectedCluster cluster;
  private final AgedMachines machines;
  private final SplittableRandom random;
  private final List<SimNode> absent;
  private final List<SimNode> misdated;
  private final Absence absence;

  AgedMissedStep(DirectedCluster cluster, AgedMachines machines, SplittableRandom random) {
    this.cluster = cluster;
    this.machines = machines;
    this.random = random;
    absent = machines.minority().stream().limit(1).toList();
    misdated = machines.shuffled().stream().filter(node -> !absent.contains(node)).toList();
    absence = Absence.values()[random.nextInt(Absence.values().length)];
  }

  void begin() {
    for (SimNode node : absent) {
      switch (absence) {
        case PAUSED -> node.pause(2 * AWAY_MILLIS * MILLI);
        case CUT_OFF -> cluster.isolate(node);
        case DOWN -> machines.stop(node);
      }
    }
    long error = Duration.ofHours(random.nextLong(1, 1_000)).toMillis();
    long signed = random.nextInt(4) == 0 ? error : -error;
    misdated.forEach(node -> machines.setError(node, signed));
    cluster.pass(AWAY_MILLIS);
  }

  /**
   * @param use lets clients write
   */
  void correct(Runnable use) {
    if (random.nextInt(3) == 0) {
      bringBack();
      machines.stopAll();
      machines.setErrorOfAll(0);
      machines.startAll();
    } else {
      correctNodeByNode(use);
    }
    cluster.pass(6_000);
  }

  /** The absent node returns while another is under repair, so that no date is agreed at first. */
  private void correctNodeByNode(Runnable use) {
    List<SimNode> repaired = misdated.stream().limit(absent.size()).toList();
    repaired.forEach(machines::stop);
    cluster.pass(4_000);
    bringBack();
    machines.changeLeaders();
    use.run();
    for (SimNode node : misdated.reversed()) {
      machines.setError(node, 0);
      cluster.pass(random.nextLong(2_000));
    }
    repaired.forEach(cluster::boot);
  }

  private void bringBack() {
    switch (absence) {
      case PAUSED -> cluster.pass(AWAY_MILLIS);
      case CUT_OFF -> absent.forEach(cluster::rejoin);
      case DOWN -> absent.forEach(cluster::boot);
    }
    cluster.pass(2_000);
  }
}
