package dev.kvorum.kvnode.raft;

/** The kind of a log entry. The code is part of the wire and disk format: never renumber. */
public enum EntryKind {
  /** A command of the state machine. */
  COMMAND(0),
  /** A new leader's first entry, which lets it learn the commit index (Raft §8). */
  NOOP(1),
  /** A membership change; takes effect when appended, not when committed (Raft thesis §4.1). */
  MEMBERSHIP(2),
  /** A command of the state machine about the shard itself, such as its key range. */
  SHARD(3);

  private final int code;

  EntryKind(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /**
   * Whether the entry is fsynced even under relaxed sync, which applies to data and never to the
   * group's own state (safety rule 12).
   */
  public boolean mustBeForced() {
    return switch (this) {
      case MEMBERSHIP, SHARD -> true;
      case COMMAND, NOOP -> false;
    };
  }

  /** Throws {@link IllegalArgumentException} for a code of a newer format. */
  public static EntryKind of(int code) {
    for (EntryKind kind : values()) {
      if (kind.code == code) {
        return kind;
      }
    }
    throw new IllegalArgumentException(
        "unknown entry kind " + code + ": written by a newer version");
  }
}
