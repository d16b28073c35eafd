package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import java.util.UUID;
import java.util.stream.IntStream;

/** The first state of a cluster on the memory engine. */
public final class FormedCluster {
  private FormedCluster() {}

  /** The same state at any feature level, also at one that only stored data has. */
  public static ClusterState atLevel(ClusterState state, int level) {
    return state.withLevel(level);
  }

  public static ClusterState of(int shards, int replicas, long... nodeIds) {
    var members =
        IntStream.range(0, nodeIds.length)
            .mapToObj(n -> new BootstrapRecord.Member(n, nodeIds[n], (char) ('a' + n) + ":1"))
            .toList();
    return ClusterMap.initialState(
        new BootstrapRecord(
            BootstrapRecord.FORMAT, new UUID(1, 2), members, shards, replicas, EngineKind.MEMORY));
  }
}
