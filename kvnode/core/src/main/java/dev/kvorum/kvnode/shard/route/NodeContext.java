package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.Peers;

/**
 * This node: its map of the cluster, its replicas, and its connections to the other nodes.
 *
 * @param self its id
 */
public record NodeContext(long self, ClusterMap map, LocalShards local, Peers peers, Clock clock) {}
