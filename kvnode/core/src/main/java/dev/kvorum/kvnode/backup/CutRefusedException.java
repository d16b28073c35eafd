package dev.kvorum.kvnode.backup;

/**
 * No cut was made; nothing is held or kept for it. The message is for the user, without a period.
 */
public final class CutRefusedException extends RuntimeException {

  private static final long serialVersionUID = 1;

  public enum Reason {
    NO_SUCH_KEYSPACE,
    LEADERLESS,
    /** An increment needs a history with renewals. */
    NO_RENEWALS,

    /** Another cut of one of the keyspaces is being read. */
    IN_USE,
    /** Some shard has no leader, or leaders or shards have changed meanwhile. */
    UNAVAILABLE
  }

  private final Reason reason;

  public CutRefusedException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  static CutRefusedException unavailable(long shard, String why) {
    return new CutRefusedException(Reason.UNAVAILABLE, "shard " + shard + ": " + why);
  }

  public Reason reason() {
    return reason;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
