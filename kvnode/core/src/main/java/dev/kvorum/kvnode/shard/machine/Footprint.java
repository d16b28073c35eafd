package dev.kvorum.kvnode.shard.machine;

/** The heap that a state machine takes, and that a command would add. On the replica thread. */
public interface Footprint {
  Footprint NONE = _ -> 0;

  /** What a row of the engine {@code memory} takes beside key and value. */
  int ROW_BYTES = 170;

  /** About how much a command would add to the engine {@code memory}; 0 for deletions. */
  long addedRowBytes(byte[] command);

  /** Whether commands take room on this node only. */
  default boolean isLeaderless() {
    return false;
  }

  default long idempotencyBytes() {
    return 0;
  }

  /** 0 for a command without a request id, and for a repeat. */
  default long addedIdempotencyBytes(byte[] command) {
    return 0;
  }

  /** The records that a shard command copies: a split gives the writers to both sides. */
  default long copiedIdempotencyBytes(byte[] shardCommand) {
    return 0;
  }
}
