package dev.kvorum.kvnode.shard.replica;

/** How far the logs of a node's replicas together are above their share. */
public enum LogPressure {
  NONE,
  /** Long logs are compacted, but keep the entries that a follower still needs. */
  ABOVE_SHARE,
  /** Long logs are compacted, even if a follower then needs a snapshot. */
  ABOVE_LIMIT;

  /** The limit is four times the share, which gives a snapshot time to arrive. */
  public static LogPressure of(long bytes, long shareBytes) {
    if (bytes <= shareBytes) {
      return NONE;
    }
    return bytes / 4 <= shareBytes ? ABOVE_SHARE : ABOVE_LIMIT;
  }
}
