package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.shard.route.LocalShards;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Why the successors that this node leads got no further with their last page. Thread-safe. */
public final class FillObstacles {

  private final Map<Long, String> byShard = new ConcurrentHashMap<>();

  void set(long shard, Optional<String> obstacle) {
    byShard.compute(shard, (_, _) -> obstacle.orElse(null));
  }

  boolean has(long shard) {
    return byShard.containsKey(shard);
  }

  void keepOnly(Collection<Long> shards) {
    byShard.keySet().retainAll(shards);
  }

  FillReport report(LocalShards local, long shard) {
    long bytes =
        local
            .replicaOfShard(shard)
            .flatMap(replica -> replica.machine().keyValues())
            .map(machine -> machine.fillPosition().bytes())
            .orElse(0L);
    return new FillReport(bytes, byShard.getOrDefault(shard, ""));
  }
}
