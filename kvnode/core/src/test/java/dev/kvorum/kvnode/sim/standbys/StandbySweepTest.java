package dev.kvorum.kvnode.sim.standbys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.KeyspaceStep;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.world.EventQueue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Lets each {@link Strike} hit, or forces the promotion, at each step of a standby's work. A
 * failure names its case, and {@code -Dsweep.case=} with that name runs it alone. {@code
 * -Dsweep.cases=} runs a sample.
 */
class StandbySweepTest {
  private static final List<String> FORCED_PROMOTIONS =
      List.of("LOSE_SOURCE", "FORCE_BESIDE_COPIER");

  private enum Work {
    FIRST_COPY,
    ROUND,
    SWITCH,
    PROMOTION
  }

  /**
   * @param fault the name of a strike or of a forced promotion
   */
  private record Case(Work work, long step, String fault) {
    @Override
    public String toString() {
      return work + "-" + step + "-" + fault;
    }
  }

  @Test
  @Tag("slow")
  void noFaultAtAnyStepLosesAnything() {
    String[] chosen = System.getProperty("sweep.case", "").split("-");
    if (chosen.length == 3) {
      run(new Case(Work.valueOf(chosen[0]), Long.parseLong(chosen[1]), chosen[2]));
      return;
    }
    List<Case> all = allCases();
    Collections.shuffle(all, new SplittableRandom(1));
    run(all.stream().limit(Integer.getInteger("sweep.cases", all.size())).toList());
  }

  private static List<Case> allCases() {
    List<Case> cases = new ArrayList<>();
    for (Work work : Work.values()) {
      List<String> faults = new ArrayList<>(Stream.of(Strike.values()).map(Strike::name).toList());
      if (work == Work.ROUND || work == Work.SWITCH) {
        faults.addAll(FORCED_PROMOTIONS);
      }
      for (long step : stepsOf(work)) {
        faults.forEach(fault -> cases.add(new Case(work, step, fault)));
      }
    }
    return cases;
  }

  private static SortedSet<Long> stepsOf(Work work) {
    SortedSet<Long> steps = new TreeSet<>();
    try (TwoClusters two = TwoClusters.calm(EngineKind.MEMORY, EngineKind.MEMORY, 0)) {
      BooleanSupplier isDone = begin(work, two);
      long first = two.steps();
      assertTrue(
          two.passUntil(
              20_000,
              () -> {
                steps.add(two.steps() - first);
                return isDone.getAsBoolean();
              }));
    }
    System.out.printf("sweep: %s has %d steps%n", work, steps.size());
    return steps;
  }

  /** Returns the condition of its end. */
  private static BooleanSupplier begin(Work work, TwoClusters two) {
    two.start();
    two.source.pass(1_000);
    two.follow();
    if (work == Work.FIRST_COPY) {
      return () -> two.standby().isPresent();
    }
    two.await("the first copy ends", () -> two.standby().isPresent());
    two.source.pass(1_000);
    if (work == Work.ROUND) {
      long before = two.state().committed().round();
      return () ->
          two.state().committed().round() > before
              && two.context.now()
                  > two.target.timeOf(two.state().committed().latestMillis())
                      + 200 * EventQueue.MILLI;
    }
    if (work == Work.SWITCH) {
      two.askSwitch();
    } else {
      two.killApplications();
      two.askPromotion();
    }
    return () ->
        two.state().isPromoted()
            && KeyspaceStep.Configure.isDoneIn(two.target.map(), two.target.holder());
  }

  private static void run(List<Case> cases) {
    List<String> failures = cases.parallelStream().flatMap(each -> failure(each).stream()).toList();
    System.out.printf("sweep: %d cases, %d failed%n", cases.size(), failures.size());
    assertEquals(List.of(), failures);
  }

  private static Optional<String> failure(Case tried) {
    try {
      run(tried);
      return Optional.empty();
    } catch (SimFailure | RuntimeException e) {
      String failure = "-Dsweep.case=%s: %s".formatted(tried, e);
      System.out.println("FAILED " + failure);
      return Optional.of(failure);
    }
  }

  private static void run(Case tried) {
    try (TwoClusters two = TwoClusters.calm(EngineKind.MEMORY, EngineKind.MEMORY, 0)) {
      var _ = begin(tried.work(), two);
      long step = two.steps() + tried.step();
      assertTrue(two.passUntil(20_000, () -> two.steps() >= step));
      switch (tried.fault()) {
        case "LOSE_SOURCE" -> two.loseSource();
        case "FORCE_BESIDE_COPIER" -> two.killApplications();
        default -> goOnAfter(Strike.valueOf(tried.fault()), tried.work(), two);
      }
      if (tried.work() == Work.SWITCH && !FORCED_PROMOTIONS.contains(tried.fault())) {
        two.completeSwitch();
      } else {
        two.completePromotion();
      }
      two.heal();
    }
  }

  private static void goOnAfter(Strike strike, Work work, TwoClusters two) {
    if (work == Work.SWITCH) {
      two.useBothSides();
    }
    strike.hit(two);
    if (work == Work.FIRST_COPY || work == Work.ROUND) {
      two.awaitRound();
      two.killApplications();
    }
  }
}
