package dev.kvorum.kvnode.meta.standby;

import java.time.Duration;
import java.util.List;

/**
 * The state of a keyspace that is a standby, or was one until its promotion.
 *
 * @param round the one that is open. The first copy is round 1
 * @param copier the random id of the only process that may commit that round (safety rule F2)
 * @param heardAtMillis when that process has last reported
 * @param committed the last round that is complete; {@link StandbyCut#NONE} during the first copy
 * @param comparedAtMillis the {@link StandbyCut#earliestMillis} of the last round after which both
 *     sides had the same sum
 * @param problem why the last round has failed, or why the standby has stopped; empty otherwise
 */
public record Standby(
    Phase phase,
    StandbySource source,
    long round,
    long copier,
    long heardAtMillis,
    StandbyCut committed,
    long comparedAtMillis,
    SwitchRequest switchRequest,
    String problem) {
  /** Of a keyspace that is no standby. */
  public static final Standby NONE =
      new Standby(
          Phase.NONE, StandbySource.NONE, 0, 0, 0, StandbyCut.NONE, 0, SwitchRequest.NONE, "");

  public static final long FIRST_ROUND = 1;

  /** With a greater lag a standby counts as stalled, and no switch goes on. */
  public static final Duration LAG_MAX = Duration.ofSeconds(30);

  /** In the order in which they follow each other. */
  public enum Phase {
    NONE,
    /** It takes its first copy, and can't be promoted. */
    COPYING,
    FOLLOWING,
    /** Its source is no longer the same, so it takes no more rounds (safety rule F4). */
    STOPPED,
    /** It takes no more rounds, and its shards settle the last committed one. */
    PROMOTING,
    /** It is an ordinary keyspace since a forced promotion. */
    FORCED,
    /** It is an ordinary keyspace since a planned switch. */
    SWITCHED
  }

  public static Standby begun(StandbySource source, long copier, long atMillis) {
    return new Standby(
        Phase.COPYING,
        source,
        FIRST_ROUND,
        copier,
        atMillis,
        StandbyCut.NONE,
        0,
        SwitchRequest.NONE,
        "");
  }

  /** Whether the keyspace is a standby now, and so serves nothing. */
  public boolean isWaiting() {
    return phase != Phase.NONE && !isPromoted();
  }

  public boolean isPromoted() {
    return phase == Phase.FORCED || phase == Phase.SWITCHED;
  }

  /** Whether a copier may open and commit rounds. */
  public boolean takesRounds() {
    return phase == Phase.COPYING || phase == Phase.FOLLOWING;
  }

  public boolean lagsTooMuchAt(long nowMillis) {
    return committed.ageMillisAt(nowMillis) > LAG_MAX.toMillis();
  }

  public Standby withNextRound(long byCopier, long atMillis) {
    return new Standby(
        phase,
        source,
        round + 1,
        byCopier,
        atMillis,
        committed,
        comparedAtMillis,
        switchRequest,
        problem);
  }

  /**
   * @param comparedMillis a later {@link #comparedAtMillis}, or 0
   */
  public Standby committing(StandbyCut cut, long comparedMillis) {
    // The first copy is verified.
    long compared = phase == Phase.COPYING ? cut.earliestMillis() : comparedMillis;
    return new Standby(
        Phase.FOLLOWING,
        source,
        round,
        copier,
        heardAtMillis,
        cut,
        compared == 0 ? comparedAtMillis : compared,
        switchRequest,
        "");
  }

  public Standby withProblem(String why, long atMillis) {
    return new Standby(
        phase, source, round, copier, atMillis, committed, comparedAtMillis, switchRequest, why);
  }

  public Standby with(SwitchRequest request) {
    return new Standby(
        phase, source, round, copier, heardAtMillis, committed, comparedAtMillis, request, problem);
  }

  public Standby in(Phase next) {
    return new Standby(
        next,
        source,
        round,
        copier,
        heardAtMillis,
        committed,
        comparedAtMillis,
        switchRequest,
        problem);
  }

  /** Without the positions, which would only make the map larger. */
  public Standby promoted(Phase how) {
    var dates =
        new StandbyCut(
            committed.round(),
            committed.atMillis(),
            committed.earliestMillis(),
            committed.latestMillis(),
            List.of(),
            committed.settings());
    return new Standby(
        how,
        source,
        round,
        copier,
        heardAtMillis,
        dates,
        comparedAtMillis,
        new SwitchRequest(switchRequest.number(), false, ""),
        "");
  }
}
