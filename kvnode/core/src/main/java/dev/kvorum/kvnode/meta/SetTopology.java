package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.meta.nodes.Topology;

/** Replaces the topology. */
public record SetTopology(Topology topology) implements MetaCommand.StateChange {

  @Override
  public ClusterState applyUnversioned(ClusterState before) {
    return before.with(topology);
  }
}
