package dev.kvorum.kvnode.raft;

import java.util.List;

/** The initial states of replicas without a log, as a new log on disk yields them. */
public final class InitialStates {

  private InitialStates() {}

  /** A replica of a new group: all start with the same members, and nothing is written yet. */
  public static RestoredState founder(Membership members) {
    return empty(LogPosition.FOUNDING, members);
  }

  /**
   * A replica that joins a group. It knows no membership, so it never campaigns, but it votes. Its
   * first leader sends it a snapshot that contains the membership.
   */
  public static RestoredState newcomer() {
    return empty(LogPosition.ZERO, Membership.NONE);
  }

  private static RestoredState empty(LogPosition base, Membership members) {
    return new RestoredState(
        base, members, List.of(), List.of(), base.index(), base.index(), HardState.INITIAL);
  }
}
