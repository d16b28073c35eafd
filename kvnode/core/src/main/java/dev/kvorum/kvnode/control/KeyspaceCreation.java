package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceValidation;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.balance.InitialPlacement;
import dev.kvorum.kvnode.meta.balance.NodeRoom;
import java.util.Optional;

/** Places the shards of a new keyspace on the nodes that answer and have room. */
record KeyspaceCreation(
    String name, KeyspaceRequests.Plan plan, ViewedReports reports, long atMillis) {

  Optional<RequestRefusal> lackOfRoom(ClusterState state) {
    InitialPlacement nodes = nodes(state);
    return KeyspaceValidation.create(
            state, name, plan.shards(), plan.replicationFactor(), nodes.available())
        .or(
            () ->
                nodes
                    .lack(plan.shards(), plan.replicationFactor())
                    .map(lack -> KeyspaceValidation.noRoom(state, lack)));
  }

  /** For a state without a {@link #lackOfRoom}. */
  KeyspaceCommand.Create command(ClusterState state) {
    return new KeyspaceCommand.Create(
        name,
        plan.engine(),
        nodes(state).choose(plan.shards(), plan.replicationFactor()).orElseThrow().stream()
            .map(KeyspaceCommand.ShardNodes::new)
            .toList(),
        plan.defaultTtlMillis(),
        plan.historyMillis(),
        plan.quotaBytes(),
        atMillis,
        plan.mode(),
        plan.historyKeeps());
  }

  private InitialPlacement nodes(ClusterState state) {
    return new InitialPlacement(state, reports::isReachable)
        .within(new NodeRoom(state, reports), plan.engine());
  }
}
