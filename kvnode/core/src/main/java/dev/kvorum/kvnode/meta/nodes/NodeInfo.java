package dev.kvorum.kvnode.meta.nodes;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.kvorum.kvnode.meta.json.NodeIdJson;
import dev.kvorum.kvnode.meta.json.OmittedIfDefault;

/**
 * A node of the cluster.
 *
 * @param ordinal a number for people; a node whose disk was wiped comes back with its old one
 * @param address a hint where it listens for peers
 * @param boot the highest boot counter it has shown (safety rule 3)
 * @param zone the zone, whose nodes fail together; empty if none is set
 * @param number in the versions that it gives to writes in leaderless keyspaces; 0 if there never
 *     was one
 * @param givenUp whether the cluster has agreed, during this boot, that the node gives up its
 *     identity and joins as a new one
 * @param name its setting of that name; empty until it has told it
 */
public record NodeInfo(
    @JsonSerialize(using = NodeIdJson.Writer.class)
        @JsonDeserialize(using = NodeIdJson.Reader.class)
        long id,
    int ordinal,
    String address,
    long boot,
    String zone,
    NodeState state,
    @OmittedIfDefault long number,
    @OmittedIfDefault boolean givenUp,
    @OmittedIfDefault String name) {

  public NodeInfo(long id, int ordinal, String address, long boot, String zone, NodeState state) {
    this(id, ordinal, address, boot, zone, state, 0, false, "");
  }

  public NodeInfo booted(long boot, String address, String zone) {
    return new NodeInfo(id, ordinal, address, boot, zone, state, number, false, name);
  }

  public NodeInfo with(NodeState changed) {
    return new NodeInfo(id, ordinal, address, boot, zone, changed, number, givenUp, name);
  }

  public NodeInfo numbered(long given) {
    return new NodeInfo(id, ordinal, address, boot, zone, state, given, givenUp, name);
  }

  public NodeInfo asGivenUp() {
    return new NodeInfo(id, ordinal, address, boot, zone, state.died(), number, true, name);
  }

  public NodeInfo named(String told) {
    return new NodeInfo(id, ordinal, address, boot, zone, state, number, givenUp, told);
  }

  /** Its name in messages for people. */
  public String label() {
    return name.isEmpty() ? "node " + ordinal : name;
  }
}
