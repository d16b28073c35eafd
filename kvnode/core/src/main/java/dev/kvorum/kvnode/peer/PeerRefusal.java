package dev.kvorum.kvnode.peer;

/**
 * The reason why two nodes must not talk, which both get to know.
 *
 * @param because a sentence with the conflicting values
 */
public record PeerRefusal(Reason reason, String because) {

  /** A node that waits for its bootstrap is normal, so that is no warning. */
  public System.Logger.Level level() {
    return reason == Reason.NO_CLUSTER ? System.Logger.Level.INFO : System.Logger.Level.WARNING;
  }

  /** Whether the refusal, if true, means that the refused node must never act again. */
  public boolean isForGood() {
    return reason == Reason.OLD_BOOT || reason == Reason.REMOVED;
  }

  /** The code is part of the wire format: never renumber. 6 is no longer used. */
  public enum Reason {
    /** A reason that only a newer version knows. */
    OTHER(0),
    /** One of the two belongs to no cluster yet. */
    NO_CLUSTER(1),
    OTHER_CLUSTER(2),
    /** The address answers as another node than the one that was dialed. */
    WRONG_NODE(3),
    /** The node claims the receiver's own id, as after a copy of its disk. */
    SAME_NODE(4),
    /**
     * The node runs on a copy of a disk: its boot counter or its running time is below one already
     * seen, or its original still answers (safety rules 3 and 3a).
     */
    OLD_BOOT(5),
    /** The receiver can't parse the data; the sender may have a newer version. */
    PROTOCOL(7),
    /** The node was removed from the cluster: its id never comes back (safety rules 2 and 3). */
    REMOVED(8),
    /** The node's version doesn't know the feature level that the cluster uses. */
    OLD_LEVEL(9),
    /** The receiver takes only connections with TLS and a certificate of the cluster. */
    NEEDS_TLS(10);

    private final int code;

    Reason(int code) {
      this.code = code;
    }

    public byte code() {
      return (byte) code;
    }

    public static Reason of(int code) {
      for (Reason reason : values()) {
        if (reason.code == code) {
          return reason;
        }
      }
      return OTHER;
    }
  }
}
