package dev.kvorum.kvnode.meta.standby;

import java.time.Duration;
import java.util.Objects;
import java.util.UUID;

/**
 * How far a keyspace has come in giving up its work for a standby. It first pauses its writes. Its
 * meta then decides once whether it writes again or is retired (safety rule F8).
 *
 * @param pause counts the pauses of this keyspace
 * @param heir for which the last pause was made
 * @param sinceMillis when that pause began
 * @param wasReadOnly the user's own setting, which holds again after the pause
 */
public record Handover(Phase phase, long pause, Heir heir, long sinceMillis, boolean wasReadOnly) {
  /** Of a keyspace that has never paused. */
  public static final Handover NONE =
      new Handover(Phase.RESUMED, 0, new Heir(new UUID(0, 0), 0, 0), 0, false);

  /** The cluster ends a pause by itself after this time. */
  public static final Duration PAUSE_MAX = Duration.ofSeconds(30);

  public enum Phase {
    /** The keyspace is read-only. */
    PAUSED,
    /** The keyspace serves as before the pause. */
    RESUMED,
    /** The keyspace is closed, and keeps its name and its data. */
    RETIRED,
    /** The keyspace was dropped after it was retired, and its heir may still serve. */
    DISCARDED
  }

  /**
   * The standby that is to serve in place of the keyspace.
   *
   * @param standby its id in that cluster
   * @param switchNumber that of its {@link SwitchRequest}; 0 if the keyspace is not its source, and
   *     only had its name (safety rule F6)
   */
  public record Heir(UUID cluster, long standby, long switchNumber) {
    public Heir {
      Objects.requireNonNull(cluster);
    }

    public boolean is(UUID otherCluster, long otherStandby) {
      return cluster.equals(otherCluster) && standby == otherStandby;
    }
  }

  /** A date that goes back ends a pause too. */
  public static boolean isOver(long sinceMillis, long nowMillis) {
    return Math.abs(nowMillis - sinceMillis) > PAUSE_MAX.toMillis();
  }

  /** Whether both are in the same phase of the same pause. */
  public boolean isAt(Handover other) {
    return phase == other.phase && pause == other.pause;
  }

  /** Whether the heir may serve in place of the keyspace. */
  public boolean isComplete() {
    return phase == Phase.RETIRED || phase == Phase.DISCARDED;
  }

  public boolean isPaused() {
    return phase == Phase.PAUSED;
  }

  public Handover readOnlyAfterwards() {
    return new Handover(phase, pause, heir, sinceMillis, true);
  }

  public Handover in(Phase next) {
    return new Handover(next, pause, heir, sinceMillis, wasReadOnly);
  }
}
