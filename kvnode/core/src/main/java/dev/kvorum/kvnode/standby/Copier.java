package dev.kvorum.kvnode.standby;

import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.standby.Handover;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.standby.StandbySource;
import dev.kvorum.kvnode.meta.status.NameState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Keeps a standby at its source's state, until the standby is promoted. */
public final class Copier {
  /** From one cut to the next. The lag is this time, and that of a round. */
  private static final Duration PERIOD_MIN = Duration.ofSeconds(3);

  /**
   * Even cuts that pause the writes for as long as they may then take only a twentieth of the time.
   */
  private static final Duration PERIOD_MAX = Duration.ofSeconds(10);

  /** The period is so many times the last pause, so that the source's p99 stays as it is. */
  private static final int PAUSES_PER_PERIOD = 256;

  /** Between the steps of a switch that has failed, whose source may be waiting. */
  private static final Duration RETRY_IN_SWITCH = Duration.ofMillis(300);

  private final Link link;
  private final Rounds rounds;
  private final SumComparison comparison;
  private final PlannedSwitch plannedSwitch;

  /** Why the last step has failed. */
  private Optional<String> problem = Optional.empty();

  /** Whether the source may be paused or retired for this standby. */
  private boolean isSwitching;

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
      if (e.isFinal() && copier.isSwitching) {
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
      return standby.switchRequest().isOpen() ? Duration.ZERO : PERIOD_MIN;
    }
    if (standby.takesRounds() && rounds.round() == 0) {
      rounds.open(); // so that meta takes this copier's reports
    }
    NameState state = link.sourceState();
    Keyspace source = sourceIn(state, standby.source());
    isSwitching =
        source.handover().phase() != Handover.Phase.RESUMED
            && source.handover().heir().is(target.cluster(), rounds.id());
    if (plannedSwitch.goOn(target, standby, state, source)) {
      return Duration.ZERO;
    }

    return standby.takesRounds() ? round(standby, source, target.nowMillis()) : PERIOD_MIN;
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
      comparison.begin(cut, rounds.id());
    }
    if (isAsked && plannedSwitch.isCompared()) {
      isSwitching = true;
      plannedSwitch.pauseIfCaughtUp(standby, Duration.ofNanos(link.clock().nanos() - begun));
      return Duration.ZERO;
    }
    long pauseNanos = TimeUnit.MICROSECONDS.toNanos(cut.rows().cut().pauseMicros());
    return Duration.ofNanos(
        Math.clamp(PAUSES_PER_PERIOD * pauseNanos, PERIOD_MIN.toNanos(), PERIOD_MAX.toNanos()));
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
    return isSwitching ? RETRY_IN_SWITCH : PERIOD_MAX;
  }

  /**
   * Waits until meta has heard of it. Otherwise the next copier would go on, and spoil the standby.
   */
  private CopierException stop(String why) {
    while (!report(Link.asProblem(why), true)) {
      link.clock().sleepNanos(this, PERIOD_MIN.toNanos());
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
