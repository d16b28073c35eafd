package dev.kvorum.kvnode.shard.replica.context;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** The room for writes on this node, and on the others as they have reported it. Thread-safe. */
public final class NodePressure {
  private final HeapBudget heap;
  private final BooleanSupplier hasDiskRoom;
  private final ClusterMap map;
  private final ReplicatedShare memoryEngine;
  private final ReplicatedShare idempotency;
  private final Set<Long> nodesWithFullDisk = ConcurrentHashMap.newKeySet();
  private final Set<Long> silentNodes = ConcurrentHashMap.newKeySet();

  public NodePressure(HeapBudget heap, BooleanSupplier hasDiskRoom, ClusterMap map, Clock clock) {
    this.heap = heap;
    this.hasDiskRoom = hasDiskRoom;
    this.map = map;
    memoryEngine = new ReplicatedShare(HeapShare.MEMORY_ENGINE, heap, map, clock);
    idempotency = new ReplicatedShare(HeapShare.IDEMPOTENCY, heap, map, clock);
  }

  /** For replicas that get no reports of other nodes. */
  public static NodePressure withoutPeers() {
    return new NodePressure(HeapBudget.ofThisJvm(), () -> true, new ClusterMap(), Clock.SYSTEM);
  }

  /** This node's {@link PressureReport}. */
  public byte[] report() {
    return new PressureReport(hasDiskRoom.getAsBoolean(), memoryEngine.room(), idempotency.room())
        .encode();
  }

  /** Takes another node's answer to a ping. */
  public void reported(long node, byte[] answer) {
    PressureReport.decode(answer)
        .ifPresentOrElse(report -> reported(node, report), () -> withoutReport(node));
    silentNodes.remove(node);
  }

  private void reported(long node, PressureReport report) {
    memoryEngine.reported(node, report.memoryEngine());
    idempotency.reported(node, report.idempotency());
    if (report.hasDiskRoom()) {
      nodesWithFullDisk.remove(node);
    } else {
      nodesWithFullDisk.add(node);
    }
  }

  /** A node doesn't answer. */
  public void silent(long node) {
    withoutReport(node);
    silentNodes.add(node);
  }

  private void withoutReport(long node) {
    memoryEngine.silent(node);
    idempotency.silent(node);
    nodesWithFullDisk.remove(node);
  }

  /** Whether to ask a node for its report before the usual time. */
  public boolean isOutdated(long node) {
    return memoryEngine.isOutdated(node) || idempotency.isOutdated(node);
  }

  /** Forgets all other nodes. */
  public void retain(List<Long> nodes) {
    memoryEngine.retain(nodes);
    idempotency.retain(nodes);
    nodesWithFullDisk.retainAll(nodes);
    silentNodes.retainAll(nodes);
  }

  /**
   * Whether a shard's leader will soon refuse new records for retries, as far as this node's own
   * replicas and the reports of the shard's nodes show.
   *
   * @param userBytes the records of the user that asks, in all keyspaces
   * @param comingBytes records that are on their way
   */
  public boolean isShortOfRecords(ShardDescriptor shard, long userBytes, long comingBytes) {
    return idempotency.isShort(shard, userBytes, comingBytes);
  }

  /** Whether a write to the shard would need a voter whose disk is full. */
  public boolean needsFullDisk(long shard) {
    return !nodesWithFullDisk.isEmpty() && map.shard(shard).filter(this::needsFullDisk).isPresent();
  }

  private boolean needsFullDisk(ShardDescriptor shard) {
    return shard.votingNodes().stream().anyMatch(nodesWithFullDisk::contains)
        && shard.spareVoters(
                node -> !nodesWithFullDisk.contains(node) && !silentNodes.contains(node))
            < 0;
  }

  public HeapBudget heap() {
    return heap;
  }

  public ReplicatedShare memoryEngine() {
    return memoryEngine;
  }

  public ReplicatedShare idempotency() {
    return idempotency;
  }
}
