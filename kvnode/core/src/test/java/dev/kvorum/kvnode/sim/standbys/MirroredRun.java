package dev.kvorum.kvnode.sim.standbys;

import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.OperationCommand;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.SimContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A seed of the kind {@code MIRRORED}. The keyspace moves to a standby and back, among the usual
 * faults in both clusters.
 */
public final class MirroredRun {
  /** A run has one move for so much of its scenario's time, and one more. */
  private static final long NANOS_PER_MOVE = 10 * SECOND;

  private static final long DATES_APART_MILLIS_MAX = 50_000;

  private final TwoClusters two;
  private final SplittableRandom random;

  private MirroredRun(TwoClusters two) {
    this.two = two;
    random = two.context.scenario().random("moves");
  }

  /** Throws if a check fails. */
  public static void run(SimContext context) {
    Scenario first = context.scenario();
    SplittableRandom random = first.random("second cluster");
    Scenario second =
        Scenario.of(Scenario.Kind.MIRRORED, random.nextLong(), first.nanos() / SECOND);
    long aheadMillis =
        random.nextBoolean() ? 0 : random.nextLong(-DATES_APART_MILLIS_MAX, DATES_APART_MILLIS_MAX);
    try (var two = new TwoClusters(context, second, aheadMillis)) {
      two.start();
      var run = new MirroredRun(two);
      for (long i = 0; i <= first.nanos() / NANOS_PER_MOVE; i++) {
        run.move();
        two.heal();
        two.beginApplications();
      }
    }
  }

  private void move() {
    boolean isInOneCluster = random.nextInt(6) == 0;
    boolean isPlanned = isInOneCluster || random.nextInt(5) < 3;
    if (isPlanned) {
      two.useBothSides();
    }
    two.source.pass(1_000);
    two.follow(
        isInOneCluster ? two.source : two.otherSide(),
        Optional.of(two.source.anyOf(List.of(EngineKind.values())))
            .filter(_ -> random.nextInt(16) == 0),
        Optional.of(random.nextInt(1, 4)).filter(_ -> random.nextBoolean()));
    amongFaults();
    two.awaitRound();
    if (isPlanned || random.nextBoolean()) {
      two.askSwitch();
    }
    if (isPlanned) {
      if (random.nextInt(4) > 0) {
        amongFaults();
      }
      two.completeSwitch();
    } else {
      promote();
    }
  }

  private void amongFaults() {
    two.sides.stream().filter(_ -> random.nextInt(3) > 0).forEach(Side::beginFaults);
    for (int i = random.nextInt(1, 4); i > 0; i--) {
      if (random.nextInt(4) == 0) {
        two.source.propose(
            new OperationCommand.WantShards(
                Side.NAME, random.nextInt(1, 5), "asked", OperationImpact.NONE, 0));
      }
      passSomeSteps();
      if (random.nextBoolean()) {
        two.source.anyOf(List.of(Strike.values())).hit(two);
      }
    }
    two.sides.forEach(Side::endFaults);
  }

  private void passSomeSteps() {
    long steps = two.steps() + random.nextInt(1, 120);
    two.passUntil(6_000, () -> two.steps() >= steps);
  }

  /** The source is lost or goes on, and so does the copier. */
  private void promote() {
    two.sides.forEach(Side::beginFaults);
    passSomeSteps();
    two.killApplications();
    if (random.nextBoolean()) {
      two.copiers.kill();
    }
    if (random.nextBoolean()) {
      two.source.switchOff();
      mayLoseADay();
    }
    two.askPromotion();
    if (random.nextInt(3) == 0) {
      long steps = two.steps() + random.nextInt(1, 8);
      two.passUntil(1_000, () -> two.steps() >= steps);
      Strike.KILL_STANDBY.hit(two);
    }
    two.target.pass(1_000);
    two.target.endFaults();
    two.completePromotion();
  }

  private void mayLoseADay() {
    if (random.nextInt(3) == 0) {
      two.context.totals().count("days without both clusters");
      two.target.switchOff();
      two.context.events().skip(Duration.ofDays(1).toNanos());
      two.target.switchOn();
    }
  }
}
