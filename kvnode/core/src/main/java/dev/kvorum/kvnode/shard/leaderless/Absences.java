package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.route.MessageDispatcher;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tells whether a leaderless replica here may have missed writes since some moment. */
record Absences(NodeContext node, MessageDispatcher connections) {

  /**
   * A moment before a replica has asked the others for their writes.
   *
   * @param connected how often each other node had been connected; 0 if it wasn't connected then
   * @param requested how often the replica had been told that it has missed a write
   */
  record Mark(long replica, long epoch, Map<Long, Integer> connected, int requested) {}

  Mark mark(long replica, ShardDescriptor shard) {
    Map<Long, Integer> connected = new HashMap<>();
    for (long other : others(shard)) {
      connected.put(other, isConnected(other) ? connections.timesConnected(other) : 0);
    }
    return new Mark(
        replica, shard.epoch(), connected, node.local().sweeps().timesRequested(replica));
  }

  boolean isAnySince(Mark mark) {
    return isAnyBack(mark)
        || node.local().sweeps().timesRequested(mark.replica()) != mark.requested();
  }

  /** Whether a node was connected again, and may have writes which this one was not sent. */
  boolean isAnyBack(Mark mark) {
    return mark.connected().entrySet().stream()
        .anyMatch(
            other ->
                isConnected(other.getKey())
                    && other.getValue() != connections.timesConnected(other.getKey()));
  }

  boolean isConnected(long other) {
    return connections.reachable().contains(other);
  }

  List<Long> others(ShardDescriptor shard) {
    return shard.nodesBesides(node.self());
  }

  /** Whether these nodes and this one are a majority of the voters. */
  boolean isMajority(ShardDescriptor shard, Set<Long> answered) {
    return shard.spareVoters(voter -> voter == node.self() || answered.contains(voter)) >= 0;
  }

  /** Whether a majority has answered, and each node that is connected. */
  boolean isEnough(ShardDescriptor shard, Set<Long> answered) {
    return isMajority(shard, answered)
        && others(shard).stream()
            .allMatch(other -> answered.contains(other) || !isConnected(other));
  }
}
