package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.shards.HashRange;

/**
 * The keys of some hashes on one disk, as {@link CopyChoice} sees them. Manifests have it as JSON
 * with these names.
 *
 * @param shard the id of the shard whose log has led to these keys
 * @param version the last one that this log has given out, with its uncommitted entries
 */
public record ShardCopy(
    long shard, HashRange range, LogOutline log, long version, CommittedVersion committedVersion) {

  /**
   * Bounds of a version that the shard has reached by committed entries alone, at some time while
   * it had the hashes of the copy.
   */
  public record CommittedVersion(long min, long max) {

    public static CommittedVersion exactly(long version) {
      return new CommittedVersion(version, version);
    }

    /** For a copy that doesn't know which of its versions are committed. */
    public static CommittedVersion atMost(long version) {
      return new CommittedVersion(0, version);
    }
  }

  /** The same with a part of its hashes. */
  public ShardCopy within(HashRange part) {
    return new ShardCopy(shard, part, log, version, committedVersion);
  }

  /** Whether the copy is certainly from after a merge that has ended a younger shard. */
  public boolean isProvenNewerThan(ShardCopy younger) {
    return committedVersion.min() > younger.committedVersion.max();
  }

  public boolean mayBeNewerThan(ShardCopy younger) {
    return committedVersion.max() > younger.committedVersion.min();
  }
}
