package dev.kvorum.kvnode.sim.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.tests.SweepCase.Fault;
import dev.kvorum.kvnode.sim.tests.SweepCase.Lag;
import dev.kvorum.kvnode.sim.tests.SweepCase.Pace;
import dev.kvorum.kvnode.sim.tests.SweepCase.Scope;
import dev.kvorum.kvnode.sim.tests.SweepCase.Setting;
import dev.kvorum.kvnode.sim.tests.SweepCase.Strike;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Lets each kind of fault strike at each step of an operation. Afterwards the cluster must heal by
 * itself, and every replica must have every acknowledged write. A failure names its case, and
 * {@code -Dsweep.case=} with that name runs it alone.
 */
class FaultSweepTest {

  private static final Optional<String> CHOSEN =
      Optional.ofNullable(System.getProperty("sweep.case"));

  private static final Map<Setting, SweepRun.Plan> PLANS = new HashMap<>();

  @Test
  @Tag("gate")
  void aFixedSampleOfFaultsLosesNothing() {
    if (CHOSEN.isPresent()) {
      run(Stream.of(CHOSEN.get().split(",")).map(SweepCase::parse).toList());
      return;
    }
    List<SweepCase> all = new ArrayList<>(allCasesOf(SweptOperation.SPLIT));
    all.addAll(allCasesOf(SweptOperation.MERGE));
    Collections.shuffle(all, new SplittableRandom(1));
    int count = Integer.getInteger("sweep.cases", 24);
    List<SweepCase> recoveries = allCasesOf(SweptOperation.RECOVERY);
    Collections.shuffle(recoveries, new SplittableRandom(1));
    run(Stream.concat(all.stream().limit(count), recoveries.stream().limit(count / 4)).toList());
  }

  @Test
  @Tag("slow")
  void noFaultAtAnyStepOfASplitLosesAnything() {
    run(allCasesOf(SweptOperation.SPLIT));
  }

  @Test
  @Tag("slow")
  void noFaultAtAnyStepOfAMergeLosesAnything() {
    run(allCasesOf(SweptOperation.MERGE));
  }

  @Test
  @Tag("slow")
  void noFaultAtAnyStepOfARecoveryLosesAnything() {
    run(allCasesOf(SweptOperation.RECOVERY));
  }

  /** Draws operations, engines and pairs of faults, for {@code -Dsweep.minutes=}. */
  @Test
  @Tag("slow")
  void randomPairsOfFaultsLoseNothing() {
    long end =
        System.nanoTime() + Duration.ofMinutes(Integer.getInteger("sweep.minutes", 25)).toNanos();
    var random = new SplittableRandom();
    while (System.nanoTime() - end < 0) {
      Setting setting = drawSetting(random);
      run(Stream.generate(() -> drawPair(setting, random)).limit(16).toList());
    }
  }

  private static List<SweepCase> allCasesOf(SweptOperation operation) {
    List<SweepCase> cases = new ArrayList<>();
    for (Lag lag : operation.lags()) {
      var setting = new Setting(operation, EngineKind.ROCKSDB, lag);
      Pace pace = lag == Lag.NONE ? Pace.SLOW_REPAIR : Pace.SLOW_COPIES;
      for (int step = 0; step < steps(setting); step++) {
        for (Fault fault : Fault.values()) {
          for (Scope scope : Scope.values()) {
            cases.add(new SweepCase(setting, List.of(new Strike(step, fault, scope, pace))));
          }
        }
      }
    }
    return cases;
  }

  private static Setting drawSetting(RandomGenerator random) {
    SweptOperation operation = draw(SweptOperation.values(), random);
    return new Setting(
        operation,
        draw(EngineKind.values(), random),
        draw(operation.lags().toArray(Lag[]::new), random));
  }

  private static SweepCase drawPair(Setting setting, RandomGenerator random) {
    return new SweepCase(
        setting,
        random
            .ints(2, 0, steps(setting))
            .mapToObj(
                step ->
                    new Strike(
                        step,
                        draw(Fault.values(), random),
                        draw(Scope.values(), random),
                        draw(Pace.values(), random)))
            .sorted(Comparator.comparingInt(Strike::step))
            .toList());
  }

  private static <T> T draw(T[] values, RandomGenerator random) {
    return values[random.nextInt(values.length)];
  }

  private static int steps(Setting setting) {
    return planOf(setting).steps().size();
  }

  private static SweepRun.Plan planOf(Setting setting) {
    if (!PLANS.containsKey(setting)) {
      try (var run = new SweepRun(setting)) {
        PLANS.put(setting, run.plan());
      }
      System.out.printf("sweep: %s has %d steps%n", setting, steps(setting));
    }
    return PLANS.get(setting);
  }

  /** Runs the cases in their order, on all cores. */
  private static void run(List<SweepCase> cases) {
    assertFalse(cases.isEmpty());
    cases.forEach(each -> planOf(each.setting())); // the workers then only read the plans
    var next = new AtomicInteger();
    List<String> failures =
        IntStream.range(0, cases.size())
            .parallel()
            .mapToObj(_ -> failure(cases, next.getAndIncrement()))
            .flatMap(Optional::stream)
            .toList();
    System.out.printf("sweep: %d cases, %d failed%n", cases.size(), failures.size());
    assertEquals(List.of(), failures);
  }

  private static Optional<String> failure(List<SweepCase> cases, int index) {
    SweepCase tried = cases.get(index);
    if (index > 0 && index % 200 == 0) {
      System.out.printf("sweep: case %d of %d%n", index, cases.size());
    }
    try (var run = new SweepRun(tried.setting())) {
      run.run(tried.strikes(), planOf(tried.setting()));
      return Optional.empty();
    } catch (SimFailure | RuntimeException e) {
      String failure = "case %d, -Dsweep.case=%s: %s".formatted(index + 1, tried, e);
      System.out.println("FAILED " + failure);
      if (CHOSEN.isPresent()) {
        e.printStackTrace(System.out);
      }
      return Optional.of(failure);
    }
  }
}
