package dev.kvorum.kvnode.meta.shards;

/**
 * Up to where the deletions of a leaderless shard are settled, in one epoch. They can only be
 * forgotten when no older value can come back.
 *
 * @param closed new writes are above this version: the data below it can't change any more
 * @param forgotten deletions up to this version are forgotten: every replica has seen them (rule
 *     L9)
 */
public record DeletionBounds(long closed, long forgotten) {

  /** Of a shard whose deletions are all kept. */
  public static final DeletionBounds NONE = new DeletionBounds(0, 0);
}
