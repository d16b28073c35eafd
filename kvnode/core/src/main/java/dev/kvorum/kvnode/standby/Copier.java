package dev.kvorum.kvnode.standby;

import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.standby.StandbySource;
import dev.kvorum.kvnode.meta.status.NameState;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Keeps a standby at its source's state, until the standby is promoted. */
public final class Copier {
  /** Between the steps of a switch that has failed, whose source may be waiting. */
  private static final Duration RETRY_IN_SWITCH = Duration.ofMillis(300);

  private final Link link;
  private final Rounds rounds;
  private final SumComparison comparison;
  private final PlannedSwitch plannedSwitch;
  private final CutPeriod cutPeriod = new CutPeriod();

  /** Why the last step has failed. */
  private Optional<String> problem = Optional.empty();

  private Copier(Link link, Rounds rounds) {
    this.link = link;
    this.rounds = rounds;
    comparison = new SumComparison(link);
    plannedSwitch = new PlannedSwitch(link, rounds);
  }

  /**
   * Begins a standby or goes on with one, and returns its id when it is promoted.
   *
   * @throws CopierException if it can't begin or go on
   * @throws SiteException if a request fails before the standby has its first copy
   */
  public static long follow(
      Link link, StandbyStart.Choices choices, StandbyStart.FirstCopy firstCopy) {
    Rounds rounds = new StandbyStart(link, choices, firstCopy).run();
    var copier = new Copier(link, rounds);
    try {
      copier.run();
    } catch (CopierException e) {
      if (e.isFinal()) {
        copier.plannedSwitch.resumeSource();
      }
      throw e;
    }
    return rounds.id();
  }

  private void run() {
    try (comparison) {
      while (true) {
        long begun = link.clock().nanos();
        try {
          NameState target = link.targetState();
          Standby standby = rounds.standbyIn(target);
          if (standby.isPromoted()) {
            return;
          }
          Duration period = step(target, standby);
          problem.ifPresent(_ -> link.log().accept("the copier goes on"));
          problem = Optional.empty();
          link.await(period.minusNanos(link.clock().nanos() - begun), comparison::hasResult);
        } catch (SiteException e) {
          link.clock().sleepNanos(this, failed(e).toNanos());
        }
      }
    }
  }

  /** Returns the time from the begin of this step to that of the next. */
  private Duration step(NameState target, Standby standby) {
    plannedSwitch.notice(standby.switchRequest());
    Optional<SumComparison.Result> compared = comparison.takeResult();
    if (compared.isPresent()) {
      follow(compared.get(), standby);
      return standby.switchRequest().isOpen() ? Duration.ZERO : CutPeriod.MIN;
    }
    if (standby.takesRounds() && rounds.round() == 0) {
      rounds.open(); // so that meta takes this copier's reports
    }
    NameState state = link.sourceState();
    Keyspace source = sourceIn(state, standby.source());
    if (plannedSwitch.goOn(target, standby, state, source)) {
      return Duration.ZERO;
    }
    return standby.takesRounds() ? round(standby, source, target.nowMillis()) : CutPeriod.MIN;
  }

  private void follow(SumComparison.Result compared, Standby standby) {
    switch (compared) {
      case SumComparison.Result.Equal _ -> plannedSwitch.compared();
      case SumComparison.Result.Different(String how) -> throw stop(how);
      case SumComparison.Result.Failed(String why) when standby.switchRequest().isOpen() ->
          plannedSwitch.fail(why);
      case SumComparison.Result.Failed(String why) -> link.log().accept(why);
    }
  }

  private Duration round(Standby standby, Keyspace source, long nowMillis) {
    long begun = link.clock().nanos();

    boolean isAsked = standby.switchRequest().isOpen();
    boolean wantsSums =
        isAsked ? !plannedSwitch.isCompared() : comparison.isDue(standby, nowMillis);
    boolean compares = wantsSums && !comparison.isRunning();
    SourceCut cut = rounds.copy(standby.source(), source, comparison.equalAtMillis(), compares);
    if (compares) {
      link.log().accept("comparing the keys of both sides, while the source serves");
      comparison.begin(cut, rounds.id());
    }
    if (isAsked && plannedSwitch.isCompared()) {
      plannedSwitch.pauseIfCaughtUp(standby, Duration.ofNanos(link.clock().nanos() - begun));
      return Duration.ZERO;
    }
    return cutPeriod.after(Duration.of(cut.rows().cut().pauseMicros(), ChronoUnit.MICROS));
  }

  /** The keyspace that has the source's name, if it is still the same (safety rule F4). */
  static Keyspace sourceIn(NameState state, StandbySource expected) {
    Keyspace holder =
        state
            .holder()
            .orElseThrow(
                () -> new SiteException("the source's cluster has no keyspace " + expected.name()));
    var found = new StandbySource(state.cluster(), holder.id(), holder.name());
    if (!isSame(found, expected)) {
      throw new SiteException(
          "the standby follows %s, and the source is now %s"
              .formatted(expected.describe(), found.describe()));
    }
    return holder;
  }

  private static boolean isSame(StandbySource found, StandbySource expected) {
    return found.equals(expected);
  }

  /**
   * Tells the user and the standby's status why a step has failed, and returns the rest before the
   * next.
   */
  private Duration failed(SiteException failure) {
    String why = Link.asProblem(String.valueOf(failure.getMessage()));

    if (!problem.equals(Optional.of(why))) {
      link.log().accept("trying again: " + why);
    }
    problem = Optional.of(why);
    if (failure instanceof SiteException.HistoryGone) {
      throw stop(why);
    }
    report(why, false);
    // A cut that fails may have paused the writes for as long as it may.
    return plannedSwitch.mayHoldSource() ? RETRY_IN_SWITCH : CutPeriod.MAX;
  }

  /**
   * Waits until meta has heard of it. Otherwise the next copier would go on, and spoil the standby.
   */
  private CopierException stop(String why) {
    while (!report(Link.asProblem(why), true)) {
      link.clock().sleepNanos(this, CutPeriod.MIN.toNanos());
    }
    return CopierException.stopped(rounds.id(), why);
  }

  /** Returns whether meta has got it. */
  private boolean report(String why, boolean stops) {
    try {
      link.commitAtTarget(
          new CopierCommand.Report(
              rounds.id(),
              link.copier(),
              rounds.round(),
              why,
              stops,
              link.targetState().nowMillis()));
      return true;
    } catch (SiteException e) {
      if (!Link.asProblem(String.valueOf(e.getMessage())).equals(why)) {
        link.log().accept("the standby's status doesn't show that: " + e.getMessage());
      }
      return false;
    }
  }
}
