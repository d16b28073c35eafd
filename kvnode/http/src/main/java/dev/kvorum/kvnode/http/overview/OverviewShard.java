package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.Optional;

/**
 * A shard of the map, and what the nodes say of it.
 *
 * @param spareVoters how many voters may fail before no caught-up majority is left
 */
record OverviewShard(
    ShardDescriptor descriptor,
    boolean isLeaderless,
    Optional<Leader> leader,
    List<Replica> replicas,
    int spareVoters) {

  enum Health {
    OK,
    AT_RISK,
    UNAVAILABLE
  }

  enum Role {
    LEADER,
    FOLLOWER,
    LEARNER,
    LEAVING,
    /** A voter of a leaderless shard. */
    REPLICA
  }

  record Leader(long node, long term) {}

  /**
   * @param isSick whether it is damaged, or its disk hangs
   * @param lag committed or proposed entries that it has not applied
   */
  record Replica(
      long node,
      Role role,
      boolean isSilent,
      boolean isSuspect,
      boolean isLagging,
      boolean isSick,
      Optional<Long> lag,
      Optional<Long> bytes,
      Optional<Long> sweepAgeMillis) {

    boolean isVoter() {
      return role != Role.LEARNER && role != Role.LEAVING;
    }
  }

  long id() {
    return descriptor.id();
  }

  /** A shard with one voter isn't meant to have one to spare. */
  Health health() {
    if (!descriptor.phase().owns()) {
      return Health.OK;
    }
    if (isLeaderless ? spareVoters < 0 : leader.isEmpty()) {
      return Health.UNAVAILABLE;
    }
    return spareVoters == 0 && descriptor.voters().size() > 1 ? Health.AT_RISK : Health.OK;
  }

  /** The oldest sweep of the voters that answer; empty if one of them has none. */
  Optional<Long> sweepAgeMillis() {
    List<Replica> voters =
        replicas.stream().filter(each -> each.isVoter() && !each.isSilent()).toList();
    return voters.stream().allMatch(each -> each.sweepAgeMillis().isPresent())
        ? voters.stream().flatMap(each -> each.sweepAgeMillis().stream()).max(Long::compare)
        : Optional.empty();
  }
}
