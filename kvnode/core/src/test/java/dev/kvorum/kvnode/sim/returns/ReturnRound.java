package dev.kvorum.kvnode.sim.returns;

import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The faults that overlap in one round of a {@link ReturnedRun}. */
record ReturnRound(List<Return> faults, boolean hasUsualFaults) {

  /** Needs a healed cluster. */
  static ReturnRound draw(ReturnCluster cluster, Traffic traffic) {
    SplittableRandom random = cluster.random;
    // With five replicas all other shards outlive two lost nodes.
    if (cluster.context.scenario().shape().replicationFactor() == 5 && random.nextBoolean()) {
      var pair = new GivenUpPair(cluster, traffic);
      List<Return> faults = new ArrayList<>(List.of(pair));
      if (random.nextInt(3) == 0) {
        faults.add(new MissedDateStep(cluster, traffic));
      }
      if (random.nextInt(3) == 0) {
        pair.allowClone();
        faults.add(new OldClone(cluster, traffic));
      }
      return new ReturnRound(faults, true);
    }
    Absence.Way way = cluster.anyOf(List.of(Absence.Way.values()));
    List<SimNode> minority = cluster.minority();
    boolean areAllAway = minority.isEmpty() || random.nextInt(5) == 0;
    var absence = new Absence(cluster, traffic, way, areAllAway ? cluster.nodes : minority);
    if (areAllAway && way == Absence.Way.MACHINE_PAUSE) {
      KnownLimit.SHARED_DATE_JUMPS_FORWARD.excuse(cluster.context);
      return new ReturnRound(List.of(absence), false);
    }
    List<Return> faults = new ArrayList<>();
    boolean hasDateStep = random.nextInt(3) == 0;
    if (hasDateStep) {
      var step = new MissedDateStep(cluster, traffic);
      faults.add(areAllAway ? step.afterAllAreBack() : step.acrossTheWait());
    }
    if (!minority.isEmpty() && random.nextInt(4) == 0) {
      faults.add(new OldDisk(cluster, traffic));
    }
    if (!minority.isEmpty() && random.nextInt(5) == 0) {
      faults.add(new OldClone(cluster, traffic));
    }
    if (faults.isEmpty() || random.nextBoolean()) {
      faults.add(absence);
      if (!areAllAway && !hasDateStep && way != Absence.Way.MACHINE_PAUSE) {
        faults.add(new LaterWrite(cluster, minority.getFirst()));
      }
    }
    return new ReturnRound(faults, true);
  }
}
