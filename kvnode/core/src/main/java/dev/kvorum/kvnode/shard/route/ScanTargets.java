package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.ToIntFunction;

/**
 * One replica of each shard of a scan, on as few other nodes as it easily can.
 *
 * @param remote one group for each request to another node
 */
record ScanTargets(Optional<Group<LocalShard>> local, List<Group<RemoteShard>> remote) {

  /** Shards, and their replicas on one node in the same order. */
  record Group<T extends Shard>(List<ShardDescriptor> shards, List<T> replicas) {

    private Group() {
      this(new ArrayList<>(), new ArrayList<>());
    }

    private void add(ShardDescriptor shard, T replica) {
      shards.add(shard);
      replicas.add(replica);
    }
  }

  /**
   * @param failures how many replicas of a shard have been asked in vain
   */
  static ScanTargets select(
      List<ShardDescriptor> shards,
      ReplicaSelector replicas,
      ToIntFunction<ShardDescriptor> failures,
      NodeContext node) {
    Comparator<Long> preference = mostShardsFirst(shards, node.self());
    var local = new Group<LocalShard>();
    SequencedMap<Long, Group<RemoteShard>> remote = new LinkedHashMap<>();
    for (ShardDescriptor shard : shards) {
      switch (replicas.selectAny(shard, failures.applyAsInt(shard), preference)) {
        case LocalShard here -> local.add(shard, here);
        case RemoteShard there ->
            remote.computeIfAbsent(there.node(), _ -> new Group<>()).add(shard, there);
      }
    }
    return new ScanTargets(
        Optional.of(local).filter(group -> !group.shards().isEmpty()),
        List.copyOf(remote.sequencedValues()));
  }

  /** Counts the shards without a replica here. Each node breaks ties in its own way. */
  private static Comparator<Long> mostShardsFirst(List<ShardDescriptor> shards, long self) {
    Map<Long, Integer> counts = new HashMap<>();
    for (ShardDescriptor shard : shards) {
      if (shard.placeOn(self).isEmpty()) {
        shard.votingNodes().forEach(at -> counts.merge(at, 1, Integer::sum));
      }
    }
    return Comparator.<Long>comparingInt(at -> -counts.getOrDefault(at, 0))
        .thenComparingLong(at -> at ^ self);
  }
}
