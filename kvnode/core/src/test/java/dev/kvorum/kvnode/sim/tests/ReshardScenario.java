package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;

/** Common steps of tests that split and merge shards, with keys in all of them. */
final class ReshardScenario {

  private static final int KEYS = 60;

  private ReshardScenario() {}

  /** Three nodes and one shard with a replica on each; logs are compacted all the time. */
  static DirectedCluster of(EngineKind engine) {
    return of(new Scenario.Shape(3, 1, 3, engine), DirectedCluster.TIGHT);
  }

  static DirectedCluster of(Scenario.Shape shape, ReplicaContext.Limits limits) {
    var cluster = DirectedCluster.of(shape, limits, DirectedCluster.WAL);
    cluster.registerStart(cluster.node(0));
    return cluster;
  }

  static void reshard(DirectedCluster cluster, int shards) {
    cluster.reshard(shards);
    settled(cluster, shards);
  }

  static void settled(DirectedCluster cluster, int shards) {
    cluster.until(
        shards + " shards",
        () ->
            cluster.map().operations().isEmpty()
                && cluster.map().shards().stream().allMatch(ShardDescriptor::isSettled)
                && cluster.shards().size() == shards);
    assertEquals(
        HashRange.even(shards), cluster.shards().stream().map(ShardDescriptor::range).toList());
  }

  static void write(DirectedCluster cluster, String value) {
    cluster.shards().forEach(shard -> write(cluster, value, shard.id()));
  }

  /** Writes the keys that a shard owns by its own state, which may be newer than the map. */
  static void write(DirectedCluster cluster, String value, long shard) {
    for (int i = 0; i < KEYS; i++) {
      Command put = put("k" + i, value);
      SimNode leader = cluster.leaderOf(shard);
      if (leader
          .replica(shard)
          .flatMap(replica -> replica.machine().shardState())
          .filter(state -> state.serves(PartitionKey.hash(put.key())))
          .isPresent()) {
        cluster.write(leader, put);
      }
    }
  }

  static void check(DirectedCluster cluster, String value) {
    values(cluster).forEach(found -> assertEquals(value, found));
  }

  static void checkThatAllAreThere(DirectedCluster cluster) {
    values(cluster);
  }

  /** The values of all keys, once all replicas have the same content; fails if a key is missing. */
  private static List<String> values(DirectedCluster cluster) {
    cluster.untilConverged();
    List<String> values = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      var found = assertInstanceOf(Outcome.Found.class, cluster.find("k" + i), "k" + i);
      values.add(new String(found.value(), UTF_8));
    }
    return values;
  }
}
