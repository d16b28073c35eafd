package dev.kvorum.kvnode.shard.machine.result;

import dev.kvorum.kvnode.meta.shards.HashRange;

/**
 * How far a watch has come in a range of hashes.
 *
 * @param version all changes up to it are told
 * @param seen the client may know states up to this version, never below {@code version}. Only a
 *     replica that has applied so much may go on: otherwise the client goes back in time (safety
 *     rule A14)
 */
public record WatchPosition(HashRange range, long version, long seen) {
  /** The version of a position that is to begin with the next change. */
  public static final long NOW = Long.MAX_VALUE;

  /** The position for changes from now on. */
  public static WatchPosition now(HashRange range) {
    return new WatchPosition(range, NOW, 0);
  }

  /** The part of this position that is in another range. */
  public WatchPosition within(HashRange other) {
    return withRange(
        new HashRange(Math.max(range.from(), other.from()), Math.min(range.to(), other.to())));
  }

  public WatchPosition withRange(HashRange other) {
    return new WatchPosition(other, version, seen);
  }

  /** The same, when the client may know states up to another version. */
  public WatchPosition havingSeen(long other) {
    return new WatchPosition(range, version, Math.max(seen, other));
  }

  /** Whether they differ in nothing but their hashes. */
  public boolean isAsFarAs(WatchPosition other) {
    return version == other.version && seen == other.seen;
  }

  public boolean overlaps(HashRange other) {
    return range.from() < other.to() && other.from() < range.to();
  }

  /** All changes up to another version are told, too. */
  public WatchPosition advancedTo(long other) {
    long reached = version == NOW ? other : Math.max(version, other);
    return new WatchPosition(range, reached, Math.max(seen, reached));
  }
}
