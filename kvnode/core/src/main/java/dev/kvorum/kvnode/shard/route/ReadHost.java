package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import java.util.concurrent.Executor;

/**
 * The parts of a node that read views of its engines for another node.
 *
 * @param threads runs each task on a virtual thread of its own
 */
public record ReadHost(
    long self,
    ClusterMap map,
    LocalShards local,
    Clock clock,
    ReadLimit readLimit,
    Executor threads) {}
