package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.standby.Handover;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.standby.StandbyCut;
import dev.kvorum.kvnode.meta.standby.SwitchRequest;
import java.util.Objects;
import java.util.Optional;

/**
 * The commands that the copier of a standby sends to the two clusters. Each has the date that the
 * copier has last read from the cluster that gets it, so a command that was held up shows its age.
 * The copier finds the effect in the state after the command.
 */
public sealed interface CopierCommand extends MetaCommand.StateChange {
  /** The longest text of a problem. */
  int CHARACTERS_MAX = 500;

  /** The id of the keyspace that it changes. */
  long keyspace();

  @Override
  default int featureLevel() {
    return FeatureLevel.STANDBYS;
  }

  /**
   * Gives the open round of a standby up, and opens the next one. A new copier takes over by it.
   */
  record OpenRound(long keyspace, long afterRound, long copier, long atMillis)
      implements CopierCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return StandbyCommand.change(
          before,
          keyspace,
          standby -> standby.phase() == Standby.Phase.FOLLOWING && standby.round() == afterRound,
          standby -> nextRound(standby, copier, atMillis));
    }
  }

  /**
   * Commits the open round of a standby, all of whose rows are staged, and opens the next one.
   *
   * @param comparedAtMillis a later {@link Standby#comparedAtMillis}, or 0
   */
  record CommitRound(long keyspace, StandbyCut cut, long copier, long comparedAtMillis)
      implements CopierCommand {
    public CommitRound {
      if (cut.shards().isEmpty()
          || cut.shards().size() > ClusterState.SHARDS_AT_ONCE_MAX
          || cut.highestVersion() > NextIds.restoredVersionMax(cut.earliestMillis())) {
        throw new IllegalArgumentException("no cluster can have made this cut");
      }
    }

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return StandbyCommand.change(
          before,
          keyspace,
          standby -> standby.takesRounds() && isOpenRound(standby),
          standby ->
              nextRound(standby, copier, cut.earliestMillis()).committing(cut, comparedAtMillis));
    }

    /** Safety rule F2. */
    private boolean isOpenRound(Standby standby) {
      return standby.round() == cut.round() && standby.copier() == copier;
    }
  }

  /** A request for a switch must not wait for a copier that comes back days later. */
  private static Standby nextRound(Standby standby, long copier, long atMillis) {
    SwitchRequest request = standby.switchRequest();
    return standby
        .with(
            standby.lagsTooMuchAt(atMillis)
                ? request.failed("the standby has fallen behind")
                : request)
        .withNextRound(copier, atMillis);
  }

  /**
   * Says why the copier of the open round gets no further. If the standby lags, one that can't
   * start may say so too.
   *
   * @param stops whether that is for good (safety rule F4)
   */
  record Report(
      long keyspace, long copier, long round, String problem, boolean stops, long atMillis)
      implements CopierCommand {
    public Report {
      checkText(problem);
    }

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return StandbyCommand.change(
          before,
          keyspace,
          standby ->
              standby.phase() == Standby.Phase.FOLLOWING
                  && (standby.copier() == copier || !stops && standby.lagsTooMuchAt(atMillis))
                  && (stops || standby.committed().round() < round),
          standby ->
              stops
                  ? standby
                      .withProblem(problem, atMillis)
                      .with(standby.switchRequest().failed(problem))
                      .in(Standby.Phase.STOPPED)
                  : standby.withProblem(problem, atMillis));
    }
  }

  /** Ends a request for a switch after which the source serves as before. */
  record FailSwitch(long keyspace, long number, String why) implements CopierCommand {
    public FailSwitch {
      checkText(why);
    }

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return StandbyCommand.change(
          before,
          keyspace,
          standby -> standby.switchRequest().number() == number,
          standby -> standby.with(standby.switchRequest().failed(why)));
    }
  }

  private static void checkText(String text) {
    if (text.isEmpty() || text.length() > CHARACTERS_MAX) {
      throw new IllegalArgumentException("a problem has 1 to " + CHARACTERS_MAX + " characters");
    }
  }

  /**
   * Makes a keyspace read-only for {@link Handover#PAUSE_MAX} at most, unless it has paused since.
   */
  record Pause(long keyspace, long afterPause, Handover.Heir heir, long atMillis)
      implements CopierCommand {
    public Pause {
      Objects.requireNonNull(heir);
    }

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .keyspace(keyspace)
          .filter(found -> found.settings().isOpen() && !found.isLeaderless())
          .filter(found -> found.handover().pause() == afterPause && !found.handover().isPaused())
          .map(
              found ->
                  found
                      .with(
                          new Handover(
                              Handover.Phase.PAUSED,
                              afterPause + 1,
                              heir,
                              atMillis,
                              found.wantsReadOnly()))
                      .with(found.settings().withReadOnly(true)))
          .map(before::with)
          .orElse(before);
    }
  }

  /** Ends a pause: the keyspace serves as before. */
  record Resume(long keyspace, long pause) implements CopierCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return inPause(before, keyspace, pause)
          .map(Keyspace::withoutHandover)
          .map(before::with)
          .orElse(before);
    }
  }

  /**
   * Ends a pause by closing the keyspace for good.
   *
   * @param atMillis dates the end of a resharding that still runs
   */
  record Retire(long keyspace, long pause, long atMillis) implements CopierCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return inPause(before, keyspace, pause)
          .filter(found -> before.fencedShardsOf(found.name()).isEmpty())
          .map(
              found ->
                  before
                      .withoutReshard(
                          found.name(), "the keyspace is retired", OperationImpact.NONE, atMillis)
                      .with(retired(found)))
          .orElse(before);
    }

    private static Keyspace retired(Keyspace paused) {
      return paused
          .with(paused.settings().withReadOnly(paused.wantsReadOnly()).close())
          .with(paused.handover().in(Handover.Phase.RETIRED))
          .keptFor(Keyspace.KEPT.toHours());
    }
  }

  /** The keyspace, if it has been read-only ever since that pause began (safety rule F8). */
  private static Optional<Keyspace> inPause(ClusterState state, long keyspace, long pause) {
    return state.keyspace(keyspace).filter(found -> lasts(found.handover(), pause));
  }

  private static boolean lasts(Handover handover, long pause) {
    return handover.isPaused() && handover.pause() == pause;
  }
}
