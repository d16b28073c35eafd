package dev.kvorum.kvnode.meta.balance;

/**
 * The limits of the balancer.
 *
 * @param deadAfterMillis silence of a node after which its replicas are replaced: each replacement
 *     copies all data, so a restart should be over by then
 * @param caughtUpEntries entries that a replica may lack and still count as caught up: under load
 *     it always lacks those that are on their way
 * @param receivingMax moves into one node at a time: one snapshot travels while another is
 *     installed
 * @param splitsMax shards that split at a time, with the children that have no leader yet
 * @param mergesMax shards that merge at a time, each of which serves nothing for a moment
 * @param freezeMillis how long a donor may be frozen before its merge is given up
 * @param mergeAgainMillis between two tries to merge the same shards
 * @param hourMillis how long an hour is by which a dropped keyspace ages; shorter in tests
 * @param deletionsKeptMillis how long leaderless shards keep deletions, unless they have very many
 */
public record BalancerLimits(
    long deadAfterMillis,
    long caughtUpEntries,
    int receivingMax,
    int splitsMax,
    int mergesMax,
    long freezeMillis,
    long mergeAgainMillis,
    long hourMillis,
    long deletionsKeptMillis) {

  public BalancerLimits deadAfter(long millis) {
    return new BalancerLimits(
        millis,
        caughtUpEntries,
        receivingMax,
        splitsMax,
        mergesMax,
        freezeMillis,
        mergeAgainMillis,
        hourMillis,
        deletionsKeptMillis);
  }

  public static final BalancerLimits DEFAULT =
      new BalancerLimits(60_000, 1_000, 4, 4, 4, 400, 5_000, 3_600_000, 86_400_000);
}
