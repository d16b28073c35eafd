package dev.kvorum.kvnode.meta;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.map.InitialStateTest;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;

/** A state of a cluster that tests change by one command after the other. */
final class ScriptedCluster {

  static final long AT = 1_700_000_000_000L;

  ClusterState state;

  ScriptedCluster(ClusterState state) {
    this.state = state;
  }

  static ScriptedCluster formed(int nodes, int replicationFactor, int shards) {
    return new ScriptedCluster(
        ClusterMap.initialState(InitialStateTest.record(nodes, replicationFactor, shards)));
  }

  /** Applies a command, which must change something, and nothing when it is repeated. */
  ScriptedCluster does(MetaCommand.StateChange command) {
    ClusterState after = command.next(state);
    assertNotEquals(state, after, () -> command + " changes something");
    assertEquals(state.version() + 1, after.version());
    state = after;
    assertSame(after, command.next(after), () -> command + " repeated changes nothing");
    return this;
  }

  /**
   * Applies a command that must change nothing: it comes too late, or asks for something
   * impossible.
   */
  ScriptedCluster ignores(MetaCommand.StateChange command) {
    assertSame(state, command.next(state), () -> command + " changes nothing");
    return this;
  }

  /** The shard's replicas carry out what its epoch asks for. */
  ScriptedCluster reaches(long shard) {
    return does(new StepCompleted(shard, epoch(shard), AT));
  }

  ShardDescriptor shard(long id) {
    return state.shard(id).orElseThrow();
  }

  long epoch(long shard) {
    return shard(shard).epoch();
  }

  Placement placeOn(long shard, long node) {
    return shard(shard).placeOn(node).orElseThrow();
  }

  Operation onlyOperation() {
    assertEquals(1, state.operations().size());
    return state.operations().getFirst();
  }
}
