package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Says when a replica may be rebuilt on its node. A stored replacement that began below {@link
 * ReplayLevels#REPLACEMENTS_IN_PLACE} leaves the shard with a voter less until it ends. That is the
 * exception to safety rule 15.
 */
public final class Replacement {
  private Replacement() {}

  /** Why a replica can't be replaced, if so. Checked at the request and again before it leaves. */
  public static Optional<String> obstacle(
      ClusterState state, ShardDescriptor shard, Placement old) {
    String node = state.node(old.node()).orElseThrow().label();
    List<Long> rest = shard.votingNodes().stream().filter(other -> other != old.node()).toList();
    if (state.isLeaderless(shard)) {
      return Optional.of(
          "shard %d is leaderless, and its replicas repair each other".formatted(shard.id()));
    }
    if (rest.isEmpty()) {
      return Optional.of(
          "shard %d has no other replica to copy: restore a backup".formatted(shard.id()));
    }
    if (!state.takesReplicas(old.node())) {
      return Optional.of(node + " is dead or to be emptied, and takes no replicas");
    }
    Predicate<Long> isAlive = other -> !state.node(other).orElseThrow().state().isDead();
    boolean keepsVote =
        state.level() >= ReplayLevels.REPLACEMENTS_IN_PLACE
            && state.moveOf(shard.id()).filter(move -> !move.inPlace()).isEmpty();
    if (keepsVote ? rest.stream().noneMatch(isAlive) : !hasMajority(rest, isAlive)) {
      return Optional.of(
          "without the replica on %s, too many replicas of shard %d are on dead nodes"
              .formatted(node, shard.id()));
    }
    if (!shard.isSuspect(old.node()) && !hasMajority(rest, other -> !shard.isSuspect(other))) {
      return Optional.of(
          "the replica on %s is no suspect, and shard %d needs it: replace the suspects first"
              .formatted(node, shard.id()));
    }
    return Optional.empty();
  }

  private static boolean hasMajority(List<Long> nodes, Predicate<Long> counts) {
    return nodes.stream().filter(counts).count() > nodes.size() / 2;
  }
}
