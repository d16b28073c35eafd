package dev.kvorum.kvnode.meta.shards;

/** The role that a replica is to have in its group. */
public enum IntendedRole {
  VOTER,
  LEARNER,
  /**
   * No member of the configuration that the shard's epoch asks for; its replica is kept until that
   * is reached.
   */
  LEAVING
}
