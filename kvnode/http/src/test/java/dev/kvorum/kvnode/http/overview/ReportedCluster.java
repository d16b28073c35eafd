package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.health.TimeStatus;
import dev.kvorum.kvnode.http.metrics.LoadSample;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.BootstrapRecord.Member;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.overview.Deployment;
import dev.kvorum.kvnode.peer.RefusedCopy;
import dev.kvorum.kvnode.shard.route.NodeControl;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Three nodes with meta and one shard. Node 1 leads both, and all is well until a test changes it.
 */
final class ReportedCluster {

  static final Deployment.AdminPort ADMIN = new Deployment.AdminPort("http", 9081);

  ClusterState state =
      ClusterMap.initialState(
          new BootstrapRecord(
              BootstrapRecord.FORMAT,
              new UUID(1, 2),
              IntStream.rangeClosed(1, 3)
                  .mapToObj(n -> new Member(n - 1, n, "10.0.0.%d:708%d".formatted(n, n)))
                  .toList(),
              1,
              3,
              EngineKind.ROCKSDB));
  Optional<ObservedCluster> observed = Optional.empty();
  private final List<Report> reports = List.of(new Report(1), new Report(2), new Report(3));

  static final class Report {
    private final long id;
    OverviewNode.State state = OverviewNode.State.READY;
    long freeBytes = 5L << 30;
    boolean writable = true;
    double heapUsed = 0.8;
    List<NodeOverview.Certificate> certificate = List.of();
    List<TimeStatus> time = List.of();
    List<RefusedCopy> refusedCopies = List.of();
    NodeHealth health = NodeHealth.SOUND;
    LoadSample lastMinute = LoadSample.EMPTY;
    Map<Long, Long> silentMillis = Map.of();
    final Map<Long, NodeOverview.Replica> replicas = new HashMap<>();

    Report(long id) {
      this.id = id;
      knows(1, 1, id == 1 ? Map.of(1L, 0L, 2L, 0L, 3L, 0L) : Map.of());
    }

    /** For both shards. */
    void knows(long term, long leader, Map<Long, Long> lags) {
      replicas.put(0L, new NodeOverview.Replica(term, leader, 0, 0, 100, lags, 0, 0));
      replicas.put(1L, new NodeOverview.Replica(term, leader, 0, 0, 100, lags, 0, 0));
    }

    NodeOverview.Status status() {
      var disk =
          new NodeControl.Storage("rocksdb", "always", 0, freeBytes, 10L << 30, false, writable);
      return new NodeOverview.Status(
          "node" + id,
          "0.3.0",
          NodeControl.Phase.READY,
          "it waits for a majority",
          disk,
          256 << 20,
          Map.of("watches", heapUsed),
          certificate,
          lastMinute,
          silentMillis,
          replicas,
          Map.of(),
          time,
          refusedCopies,
          List.of(ADMIN));
    }
  }

  Report node(int number) {
    return reports.get(number - 1);
  }

  /** As node 2 sees it. */
  Overview overview() {
    return Overview.of(state, observed, 2, reports.stream().map(this::node).toList());
  }

  private OverviewNode node(Report report) {
    boolean answers = report.state != OverviewNode.State.SILENT;
    return new OverviewNode(
        state.node(report.id).orElseThrow(),
        "node" + report.id,
        report.state,
        Optional.empty(),
        OptionalInt.empty(),
        answers ? Optional.of(report.status()) : Optional.empty(),
        0,
        OptionalLong.empty(),
        Optional.of(report.health));
  }
}
