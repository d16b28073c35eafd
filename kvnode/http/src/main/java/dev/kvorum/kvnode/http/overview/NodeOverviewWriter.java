package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.HttpSecurity;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import dev.kvorum.kvnode.overview.OverviewRequest;
import dev.kvorum.kvnode.overview.OverviewSource;
import dev.kvorum.kvnode.shard.route.NodeControl;
import dev.kvorum.kvnode.shard.route.NodeControl.NodeStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.ReplicaStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.ShardStatus;
import dev.kvorum.kvnode.shard.route.TransactionStats;
import dev.kvorum.kvnode.tls.CertificateStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Makes this node's {@link NodeOverview}. Any thread. */
final class NodeOverviewWriter {

  /** The other shares hold work in flight, and empty by themselves. */
  private static final List<HeapShare> FILLING_SHARES =
      List.of(
          HeapShare.MEMORY_ENGINE, HeapShare.IDEMPOTENCY, HeapShare.CONNECTIONS, HeapShare.WATCHES);

  private final NodeControl node;
  private final OverviewSource source;
  private final HttpOptions options;
  private final Metrics metrics;
  private final long start;

  NodeOverviewWriter(
      NodeControl node, OverviewSource source, HttpOptions options, Metrics metrics) {
    this.node = node;
    this.source = source;
    this.options = options;
    this.metrics = metrics;
    start = source.clock().wallMillis();
  }

  long start() {
    return start;
  }

  NodeOverview write(OverviewRequest request) {
    OverviewRequest known = request.start() == start ? request : OverviewRequest.ALL;
    NodeOverview.Status status = status(node.status());
    return new NodeOverview(
        start,
        metrics.samples().uptimeMillis(source.clock().nanos()),
        status,
        metrics.samples().after(known.sample()),
        source.events().after(known.event()).stream()
            .map(
                each ->
                    new NodeOverview.Event(
                        each.number(), millisSince(each.atNanos()), each.kind(), each.fields()))
            .toList());
  }

  private NodeOverview.Status status(NodeStatus status) {
    Map<Long, NodeOverview.Replica> replicas = new HashMap<>();
    Map<Long, Long> sweepAges = new HashMap<>();
    for (ShardStatus shard : status.shards()) {
      shard.local().ifPresent(local -> replicas.put(shard.id(), replica(shard, local)));
      shard
          .local()
          .flatMap(ReplicaStatus::sweep)
          .ifPresent(sweep -> sweep.ageMillis().ifPresent(age -> sweepAges.put(shard.id(), age)));
    }
    Map<Long, Long> silent = new HashMap<>(source.silentSinceNanos());
    silent.replaceAll((_, since) -> millisSince(since));
    HttpSecurity security = options.security();
    return new NodeOverview.Status(
        status.name(),
        status.version(),
        status.phase(),
        status.detail(),
        status.storage(),
        source.diskLowBytes(),
        FILLING_SHARES.stream().collect(Collectors.toMap(HeapShare::label, this::used)),
        security.certificates().map(tls -> certificate(tls.status())).stream().toList(),
        metrics.samples().lastMinute(),
        silent,
        replicas,
        sweepAges,
        List.of(source.time()),
        source.refusedCopies(),
        source.deployment().reachableAdmin().stream().toList());
  }

  private NodeOverview.Replica replica(ShardStatus shard, ReplicaStatus local) {
    TransactionStats.OldestLock lock =
        node.transactions()
            .oldestLocks()
            .getOrDefault(shard.id(), new TransactionStats.OldestLock(0, 0));
    return new NodeOverview.Replica(
        local.term(),
        shard.leaderNode().orElse(ShardSeen.NO_LEADER),
        local.commit(),
        local.applied(),
        local.engineBytes(),
        shard.lagByNode(),
        lock.ageMillis(),
        lock.home());
  }

  private double used(HeapShare share) {
    HeapAccount account = options.heap().account(share);
    long used = account.usedBytes();
    return used == 0 ? 0 : (double) used / (used + account.freeBytes());
  }

  private NodeOverview.Certificate certificate(CertificateStatus status) {
    long now = source.clock().wallMillis();
    return new NodeOverview.Certificate(
        status.serial(),
        status.notAfter().toEpochMilli() - now,
        status.caNotAfter().toEpochMilli() - now,
        status.problem().orElse(""));
  }

  private long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(source.clock().nanos() - nanos);
  }
}
