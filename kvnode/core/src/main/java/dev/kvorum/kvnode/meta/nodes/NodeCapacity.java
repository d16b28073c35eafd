package dev.kvorum.kvnode.meta.nodes;

/**
 * The disk and the heap of a node, as it reports them.
 *
 * @param diskBytes size of its volume
 * @param freeBytes of its volume
 * @param spareBytes the part of the free bytes that new replicas may take
 * @param diskFull whether its disk takes only deletions
 * @param memoryBytes what replicas with the engine {@code memory} may still take of its heap
 * @param replicasMax how many data replicas its heap holds
 */
public record NodeCapacity(
    long diskBytes,
    long freeBytes,
    long spareBytes,
    boolean diskFull,
    long memoryBytes,
    int replicasMax) {

  /** Of a node without a report: nothing is refused for that node. */
  public static final NodeCapacity UNKNOWN = ofReplicas(Integer.MAX_VALUE);

  /** Of a node that has no other limit. */
  public static NodeCapacity ofReplicas(int replicasMax) {
    return new NodeCapacity(
        Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, false, Long.MAX_VALUE, replicasMax);
  }
}
