package dev.kvorum.operator.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulates clusters whose spec changes, pods fail, disks are lost, and whose operator is killed in
 * the middle of a step; {@link OperatorSimulation} checks each step. {@code -Dsim.seed=} tries one
 * seed, {@code -Dsim.count=} more of them.
 */
class ConvergenceTest {

  private static final int TROUBLED_TICKS = 120;
  private static final int CALM_TICKS = 400;

  /** Longer than any process in the simulation takes. */
  private static final int IDLE_ENOUGH = 20;

  static LongStream fewSeeds() {
    return seeds(50);
  }

  static LongStream manySeeds() {
    return seeds(300);
  }

  private static LongStream seeds(long defaultCount) {
    String seed = System.getProperty("sim.seed");
    return seed == null
        ? LongStream.range(0, Long.getLong("sim.count", defaultCount))
        : LongStream.of(Long.parseLong(seed));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fewSeeds")
  void theClusterConvergesToItsSpecWithoutViolatingInvariants(long seed) {
    OperatorSimulation operatorSimulation =
        new OperatorSimulation(seed, OperatorSimulation.desired(3, 4, "a"));
    for (int tick = 0; tick < TROUBLED_TICKS; tick++) {
      trouble(operatorSimulation, tick);
      turn(operatorSimulation, operatorSimulation.random.nextInt(10) == 0);
    }
    end(operatorSimulation);
    Step last = new Step.Idle("");
    int idle = 0;
    for (int tick = 0; tick < CALM_TICKS && idle < IDLE_ENOUGH; tick++) {
      last = turn(operatorSimulation, false);
      idle = last instanceof Step.Idle ? idle + 1 : 0;
    }
    String story = "seed " + seed + "\n" + String.join("\n", operatorSimulation.story);
    assertTrue(last instanceof Step.Idle, () -> last(operatorSimulation) + "\n" + story);
    assertEquals(
        operatorSimulation.desiredState.nodes(), operatorSimulation.set.orElseThrow(), story);
    assertEquals(operatorSimulation.desiredState.shards(), operatorSimulation.shards, story);
    assertEquals(operatorSimulation.desiredState.nodes(), operatorSimulation.members.size(), story);
    assertEquals(
        operatorSimulation.desiredState.replicationFactor(),
        operatorSimulation.replicationFactor,
        story);
    Map<Integer, String> templates = new TreeMap<>();
    for (int ordinal = 0; ordinal < operatorSimulation.desiredState.nodes(); ordinal++) {
      templates.put(ordinal, operatorSimulation.desiredState.template());
    }
    assertEquals(templates, operatorSimulation.templates(), story);
    assertEquals(1, operatorSimulation.bootstraps, story);
    if (operatorSimulation.desiredState.deletesVolumes()) {
      assertEquals(operatorSimulation.desiredState.nodes(), operatorSimulation.disks.size(), story);
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fewSeeds")
  void clusterWhoseRecordIsLostIsNotFormedAgainBesideOneDiskWithItsData(long seed) {
    OperatorSimulation operatorSimulation =
        new OperatorSimulation(seed, OperatorSimulation.desired(3 + (int) (seed % 3), 4, "a"));
    while (operatorSimulation.members.size() < operatorSimulation.desiredState.nodes()) {
      turn(operatorSimulation, false);
    }
    int kept = operatorSimulation.random.nextInt(operatorSimulation.desiredState.nodes());
    operatorSimulation.journal = Optional.empty();
    operatorSimulation.disks.keySet().removeIf(ordinal -> ordinal != kept);
    operatorSimulation.pods.clear();
    for (int tick = 0; tick < TROUBLED_TICKS; tick++) {
      trouble(operatorSimulation, tick);
      turn(operatorSimulation, false);
    }
    end(operatorSimulation);
    for (int tick = 0; tick < IDLE_ENOUGH; tick++) {
      turn(operatorSimulation, false);
    }
    assertEquals(
        1, operatorSimulation.bootstraps, () -> String.join("\n", operatorSimulation.story));
    Step last = Planner.next(operatorSimulation.desiredState, operatorSimulation.observe());
    assertEquals(Reason.RECORD_LOST, assertInstanceOf(Step.Refuse.class, last).reason());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("manySeeds")
  @Tag("slow")
  void clustersConvergeAndAreFormedOnceForManySeeds(long seed) {
    theClusterConvergesToItsSpecWithoutViolatingInvariants(seed);
    clusterWhoseRecordIsLostIsNotFormedAgainBesideOneDiskWithItsData(seed);
  }

  private static String last(OperatorSimulation operatorSimulation) {
    return Planner.next(operatorSimulation.desiredState, operatorSimulation.observe()).toString();
  }

  private static Step turn(OperatorSimulation operatorSimulation, boolean killed) {
    Step step = Planner.next(operatorSimulation.desiredState, operatorSimulation.observe());
    operatorSimulation.carryOut(step, killed);
    operatorSimulation.tick();
    return step;
  }

  private static void trouble(OperatorSimulation operatorSimulation, int tick) {
    var random = operatorSimulation.random;
    int nodes = operatorSimulation.desiredState.nodes();
    switch (random.nextInt(26)) {
      case 0, 1 ->
          operatorSimulation.desiredState =
              with(
                  operatorSimulation.desiredState,
                  3 + random.nextInt(4),
                  operatorSimulation.desiredState.shards());
      case 2 ->
          operatorSimulation.desiredState =
              with(operatorSimulation.desiredState, nodes, 1 + random.nextInt(8));
      case 3 ->
          operatorSimulation.desiredState =
              template(
                  operatorSimulation.desiredState, random.nextInt(6) == 0 ? "broken" : "t" + tick);
      case 4 -> {
        var pod = operatorSimulation.pods.get(random.nextInt(nodes));
        if (pod != null) {
          pod.startsIn = 1 + random.nextInt(12);
        }
      }
      case 5 -> {
        var pod = operatorSimulation.pods.get(random.nextInt(nodes));
        if (pod != null) {
          pod.terminating = true;
          pod.stranded = true;
        }
      }
      case 6 -> loseDisk(operatorSimulation, random.nextInt(nodes));
      case 7 -> operatorSimulation.coordinatorHeard = random.nextBoolean();
      case 8 ->
          operatorSimulation.desiredState =
              flags(
                  operatorSimulation.desiredState, random.nextInt(3) == 0, random.nextInt(3) == 0);
      case 9 ->
          operatorSimulation.set =
              operatorSimulation.set.isPresent() && random.nextInt(4) == 0
                  ? OptionalInt.empty()
                  : operatorSimulation.set;
      case 10 -> operatorSimulation.disks.values().forEach(disk -> disk.bytes = 1 << 20);
      case 11, 12 ->
          operatorSimulation.desiredState =
              size(operatorSimulation.desiredState, random.nextBoolean() ? 10 : 1);
      case 13 ->
          operatorSimulation.desiredState =
              PlannerFixture.withFactor(
                  operatorSimulation.desiredState, random.nextBoolean() ? 5 : 3);
      default -> {}
    }
  }

  /** Loses a disk, but only while all nodes are healthy: a cluster doesn't survive more. */
  private static void loseDisk(OperatorSimulation operatorSimulation, int ordinal) {
    boolean well =
        !operatorSimulation.members.isEmpty()
            && operatorSimulation.members.keySet().stream().allMatch(operatorSimulation::serves)
            && operatorSimulation.members.values().stream()
                .allMatch(member -> member.behindFor == 0 && member.replicas > 1);
    if (well && operatorSimulation.pods.containsKey(ordinal)) {
      operatorSimulation.pods.remove(ordinal);
      operatorSimulation.disks.remove(ordinal);
    }
  }

  /** Ends all faults. */
  private static void end(OperatorSimulation operatorSimulation) {
    operatorSimulation.coordinatorHeard = true;
    operatorSimulation.desiredState = size(flags(operatorSimulation.desiredState, false, false), 1);
    if (operatorSimulation.desiredState.template().equals("broken")) {
      operatorSimulation.desiredState = template(operatorSimulation.desiredState, "mended");
    }
  }

  private static DesiredState with(DesiredState desiredState, int nodes, int shards) {
    return new DesiredState(
        desiredState.name(),
        nodes,
        shards,
        nodes < desiredState.replicationFactor() ? 3 : desiredState.replicationFactor(),
        desiredState.engine(),
        desiredState.volumeBytes(),
        nodes % 2 == 0,
        desiredState.pause(),
        desiredState.hibernate(),
        false,
        desiredState.template());
  }

  /** Requests this many times the largest size that volumes can have. */
  private static DesiredState size(DesiredState desiredState, int times) {
    return new DesiredState(
        desiredState.name(),
        desiredState.nodes(),
        desiredState.shards(),
        desiredState.replicationFactor(),
        desiredState.engine(),
        times * OperatorSimulation.STORAGE_LIMIT,
        desiredState.deletesVolumes(),
        desiredState.pause(),
        desiredState.hibernate(),
        desiredState.mayInterrupt(),
        desiredState.template());
  }

  private static DesiredState template(DesiredState desiredState, String template) {
    return PlannerFixture.change(
        desiredState, template, desiredState.pause(), desiredState.hibernate(), false);
  }

  private static DesiredState flags(DesiredState desiredState, boolean pause, boolean hibernate) {
    return PlannerFixture.change(desiredState, desiredState.template(), pause, hibernate, false);
  }
}
