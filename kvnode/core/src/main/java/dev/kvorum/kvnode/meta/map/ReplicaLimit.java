package dev.kvorum.kvnode.meta.map;

import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import java.util.Optional;

/** How many data replicas the heap of a node holds. */
public record ReplicaLimit(int replicasMax) {

  public static ReplicaLimit of(HeapBudget heap) {
    long withMeta = heap.account(HeapShare.REPLICAS).limitBytes() / HeapBudget.REPLICA_BYTES;
    return new ReplicaLimit(Math.clamp(withMeta - 1, 0, Integer.MAX_VALUE));
  }

  /** Why such a node can't form this cluster, if so. */
  public Optional<String> refusal(BootstrapRecord record) {
    return refusal(record.shards(), record.replicationFactor(), record.nodes().size());
  }

  public Optional<String> refusal(int shards, int replicationFactor, int nodes) {
    int replicas = Math.ceilDiv(shards * replicationFactor, nodes);
    return replicas <= replicasMax
        ? Optional.empty()
        : Optional.of(
            "%d shards put %d replicas on a node, and its heap holds %d: give it more memory, or form the cluster with at most %d shards"
                .formatted(shards, replicas, replicasMax, replicasMax * nodes / replicationFactor));
  }
}
