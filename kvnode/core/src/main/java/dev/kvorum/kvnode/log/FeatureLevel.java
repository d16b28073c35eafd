package dev.kvorum.kvnode.log;

/**
 * Which formats a cluster may use, on disk and between nodes. A release that brings new ones has a
 * higher level than the one before. A cluster uses them only once all its nodes know them: {@code
 * docs/internals/formats.md} lists what each level has.
 */
public final class FeatureLevel {

  /** The level of stored data that names none. */
  public static final int FIRST = 1;

  /** The floor: the lowest level at which a cluster serves, and the level of a new cluster. */
  public static final int OLDEST = 7;

  /** Puts that keep the deadline of their key. */
  public static final int KEPT_TTLS = 8;

  /** Requests that wait in the line of a key. */
  public static final int WAITS = 8;

  /** Ranges that each shard deletes by itself. */
  public static final int DELETIONS_IN_SHARDS = 8;

  /** Keyspaces that refuse writes. */
  public static final int READ_ONLY = 8;

  /** Restores that delete themselves when their client is gone. */
  public static final int LEASED_RESTORES = 8;

  /** Standbys, and their sources. */
  public static final int STANDBYS = 8;

  /** The newest one that this build knows. */
  public static final int NEWEST = 8;

  private FeatureLevel() {}

  /** The first release that knows a level, for messages. */
  public static String release(int level) {
    return level <= NEWEST ? "0." + level + ".0" : "a later version";
  }
}
