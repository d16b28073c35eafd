package dev.kvorum.kvnode.standby;

import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.standby.Handover;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.standby.SwitchRequest;
import dev.kvorum.kvnode.meta.status.NameState;
import java.time.Duration;
import java.util.Optional;

/**
 * The steps by which a source hands its work over to its standby. Each follows from the two maps,
 * so another copier can go on after any of them.
 */
final class PlannedSwitch {
  /** A round of the pause takes about as long as the one before it. */
  private static final Duration QUICK_ROUND = Duration.ofSeconds(1);

  private static final Duration ROUND_MAX = Handover.PAUSE_MAX.dividedBy(3);
  private static final int CATCH_UP_ROUNDS = 5;

  /** After so many failures the writes go on, before the source would end its pause by itself. */
  private static final int FAILURES_MAX = 3;

  private final Link link;
  private final Rounds rounds;

  /** The request that the fields below are about. */
  private long number;

  private boolean isCompared;
  private int catchUpRounds;
  private int failures;
  private Optional<String> lastFailure = Optional.empty();

  private boolean mayHoldSource;

  PlannedSwitch(Link link, Rounds rounds) {
    this.link = link;
    this.rounds = rounds;
  }

  /** Comes first in each step of the copier. */
  void notice(SwitchRequest request) {
    if (request.number() > number) {
      number = request.number();
      isCompared = false;
      catchUpRounds = 0;
      failures = 0;
      lastFailure = Optional.empty();
    }
  }

  /** Whether the source may be paused or retired for this standby. */
  boolean mayHoldSource() {
    return mayHoldSource;
  }

  boolean isCompared() {
    return isCompared;
  }

  void compared() {
    isCompared = true;
  }

  /**
   * Pauses the source after a round, if the standby is ready for that. Otherwise more rounds
   * follow.
   */
  void pauseIfCaughtUp(Standby standby, Duration lastRound) {
    mayHoldSource = true;
    if (lastRound.compareTo(QUICK_ROUND) > 0 && ++catchUpRounds < CATCH_UP_ROUNDS) {
      return;
    }
    NameState target = link.targetState();
    NameState state = link.sourceState();
    Keyspace source = Copier.sourceIn(state, standby.source());
    Optional<String> obstacle = obstacle(target, state, source, lastRound);
    if (obstacle.isPresent()) {
      fail(obstacle.get());
      return;
    }
    if (!source.handover().heir().equals(heir(target))) { // each request gets one pause
      link.log().accept("switching: the source stops its writes");
      link.commitAtSource(
          new CopierCommand.Pause(
              source.id(), source.handover().pause(), heir(target), state.nowMillis()));
    }
  }

  private Optional<String> obstacle(
      NameState target, NameState state, Keyspace source, Duration lastRound) {
    boolean isSameCluster = target.cluster().equals(state.cluster());
    if (target
        .holder()
        .filter(
            holder -> !holder.settings().closed() && !(isSameCluster && holder.id() == source.id()))
        .isPresent()) {
      return Optional.of(
          "another keyspace serves the name %s in the standby's cluster".formatted(link.name()));
    }
    if (target
        .holder()
        .filter(holder -> holder.settings().closed() && !target.isConfigured(holder))
        .isPresent()) {
      return Optional.of(
          "the retired keyspace %s of the standby's cluster is not closed yet: 'kv status' shows what it waits for"
              .formatted(link.name()));
    }
    if (state.isResharded()) {
      return Optional.of("the source is changing its number of shards");
    }
    if (source.handover().isPaused() && !source.handover().heir().equals(heir(target))) {
      return Optional.of("the source is switching to another standby");
    }
    return lastRound.compareTo(ROUND_MAX) > 0
        ? Optional.of("the source is written faster than the standby catches up")
        : Optional.empty();
  }

  /** Whether the last pause of the source was for this standby, by any request. */
  private boolean isHeirOf(Keyspace source, NameState target) {
    return source.handover().heir().is(target.cluster(), rounds.id());
  }

  private Handover.Heir heir(NameState target) {
    return new Handover.Heir(target.cluster(), rounds.id(), number);
  }

  /**
   * Takes the step that the source's handover asks for, and returns whether there was one.
   *
   * @param state that has the source
   */
  boolean goOn(NameState target, Standby standby, NameState state, Keyspace source) {
    Handover handover = source.handover();
    boolean isHeir = isHeirOf(source, target);
    mayHoldSource = isHeir && handover.phase() != Handover.Phase.RESUMED;
    if (!isHeir) {
      return false;
    }
    boolean isAsked =
        standby.takesRounds()
            && standby.switchRequest().isOpen()
            && handover.heir().switchNumber() == standby.switchRequest().number();
    switch (handover.phase()) {
      case RETIRED -> promote(source);
      case PAUSED -> {
        if (isAsked && failures < FAILURES_MAX) {
          retire(standby, source, state.nowMillis());
        } else {
          link.commitAtSource(new CopierCommand.Resume(source.id(), handover.pause()));
        }
      }
      case DISCARDED -> {
        return false;
      }
      case RESUMED -> {
        if (!isAsked) {
          return false;
        }
        fail(
            lastFailure.orElse(
                "the source has taken writes again: the pause took too long, or somebody has ended it"));
      }
    }
    return true;
  }

  /**
   * The last cut begins when no shard takes writes (safety rule F7), and the records follow it
   * (F9).
   */
  private void retire(Standby standby, Keyspace source, long sourceMillis) {
    try {
      link.awaitShards(link.source(), source);
      try (SourceCut last = rounds.copy(standby.source(), source, 0, true)) {
        rounds.sendRetryRecords(last);
      }
      NameState after =
          link.commitAtSource(
              new CopierCommand.Retire(source.id(), source.handover().pause(), sourceMillis));
      if (after
          .keyspace(source.id())
          .filter(now -> now.handover().isAt(source.handover()))
          .isPresent()) {
        throw new SiteException("the source can't be retired while it has lost shards");
      }
    } catch (SiteException e) {
      failures++;
      lastFailure = Optional.ofNullable(e.getMessage());
      throw e;
    }
  }

  /** The standby opens only when the source answers no read any more (safety rule F8). */
  private void promote(Keyspace source) {
    link.awaitShards(link.source(), source);
    link.target().promote(rounds.id());
  }

  /** The copier ends for good, so the source need not wait for the end of its pause. */
  void resumeSource() {
    if (!mayHoldSource) {
      return;
    }
    try {
      NameState target = link.targetState();
      link.sourceState()
          .holder()
          .filter(source -> source.handover().isPaused() && isHeirOf(source, target))
          .ifPresent(
              source ->
                  link.commitAtSource(
                      new CopierCommand.Resume(source.id(), source.handover().pause())));
    } catch (SiteException e) {
      link.log().accept("the source will end its pause by itself: " + e.getMessage());
    }
  }

  /** Ends the request. The source serves as before. */
  void fail(String why) {
    link.log().accept("the switch has failed: " + why);
    link.commitAtTarget(new CopierCommand.FailSwitch(rounds.id(), number, Link.asProblem(why)));
  }
}
