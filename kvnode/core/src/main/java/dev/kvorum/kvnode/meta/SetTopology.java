package dev.kvorum.kvnode.meta;

/** Replaces the topology. */
public record SetTopology(Topology topology) implements MetaCommand.StateChange {

  @Override
  public ClusterState applyUnversioned(ClusterState before) {
    return before.with(topology);
  }
}
