package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.control.CopyMeter;
import dev.kvorum.kvnode.control.CopyReport;
import dev.kvorum.kvnode.control.NodeReport.ShardBytes;
import dev.kvorum.kvnode.control.NodeReport.Traffic;
import dev.kvorum.kvnode.control.NodeReporter;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.map.ReplicaLimit;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.peer.RoundTrips;
import dev.kvorum.kvnode.shard.replica.background.MovedBytes;
import dev.kvorum.kvnode.shard.route.RetryStats;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The measurements that a node reports. Thread-safe. */
final class NodeMeter implements NodeReporter.Meter {

  private final Clock clock;
  private final HeapBudget heap;
  private final NodeWal log;
  private final ClusterMap map;
  private final NodePlatform platform;
  private final JitWarmup warmup;
  private final RetryStats retryStats = new RetryStats();
  private final MovedBytes movedBytes = new MovedBytes();
  private final RoundTrips roundTrips = new RoundTrips();
  private final CopyMeter copyMeter;
  private volatile Optional<NodeCopies> copies = Optional.empty();

  NodeMeter(long node, NodePlatform platform, NodeWal log, ClusterMap map) {
    copyMeter = new CopyMeter(node);
    this.platform = platform;
    this.log = log;
    this.map = map;
    heap = platform.heap();
    clock = platform.clock();
    warmup = new JitWarmup(platform::compileNanos, clock.nanos());
  }

  void watch(NodeCopies running) {
    copies = Optional.of(running);
  }

  RetryStats retryStats() {
    return retryStats;
  }

  MovedBytes movedBytes() {
    return movedBytes;
  }

  RoundTrips roundTrips() {
    return roundTrips;
  }

  @Override
  public Traffic traffic(long backNanos) {
    return new Traffic(
        retryStats.requests(),
        retryStats.retried(),
        retryStats.failures(),
        TimeUnit.NANOSECONDS.toMillis(retryStats.longestNanosSince(clock.nanos() - backNanos)),
        movedBytes.sum());
  }

  @Override
  public Map<Long, Long> roundTripNanos() {
    return roundTrips.all();
  }

  /**
   * A node that has completed its warm-up counts as warm, even if it still compiles. Otherwise it
   * would hand leaderships to the next node of a rolling restart during that one's warm-up.
   */
  @Override
  public boolean isWarmingUp() {
    return switch (platform.warmUp()) {
      case NONE -> warmup.isUnderWay(clock.nanos());
      case OPEN -> true;
      case COMPLETED -> false;
    };
  }

  @Override
  public List<CopyReport> copies() {
    return copyMeter.report(copies.map(NodeCopies::all).orElse(List.of()), clock.nanos());
  }

  @Override
  public List<ShardBytes> moved() {
    return movedBytes.byShard(shard -> map.shard(shard).isPresent()).entrySet().stream()
        .map(each -> new ShardBytes(each.getKey(), each.getValue()))
        .toList();
  }

  @Override
  public NodeCapacity capacity() {
    return new NodeCapacity(
        log.space().sizeBytes(),
        log.space().usableBytes(),
        log.spareBytes(),
        !log.hasRoom(),
        heap.freeBytesAtRest(HeapShare.MEMORY_ENGINE),
        ReplicaLimit.of(heap).replicasMax());
  }
}
