package dev.kvorum.kvnode.meta.shards;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.kvorum.kvnode.meta.json.NodeIdJson;
import dev.kvorum.kvnode.raft.Membership;
import java.util.List;

/**
 * The node on which a replica is, and its intended role.
 *
 * @param replica id, counted up by meta and never reused
 */
public record Placement(
    long replica,
    @JsonSerialize(using = NodeIdJson.Writer.class)
        @JsonDeserialize(using = NodeIdJson.Reader.class)
        long node,
    IntendedRole standing) {

  /** The Raft membership of replicas by their roles; those that are leaving are no part of it. */
  public static Membership membership(List<Placement> replicas, long epoch) {
    return Membership.of(
        thatAre(IntendedRole.VOTER, replicas), thatAre(IntendedRole.LEARNER, replicas), epoch);
  }

  private static List<Long> thatAre(IntendedRole intendedRole, List<Placement> replicas) {
    return replicas.stream()
        .filter(place -> place.standing() == intendedRole)
        .map(Placement::replica)
        .toList();
  }

  Placement as(IntendedRole changed) {
    return new Placement(replica, node, changed);
  }
}
