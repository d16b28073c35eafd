package dev.kvorum.kvnode.http.metrics;

import dev.kvorum.client.admin.TopInfo;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.http.common.RefusedRequests;
import dev.kvorum.kvnode.http.connection.Connections;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.route.NodeControl;
import dev.kvorum.kvnode.tls.LiveTls;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.Gauge;
import io.prometheus.client.Histogram;
import io.prometheus.client.exporter.common.TextFormat;
import io.prometheus.client.hotspot.DefaultExports;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiFunction;
import java.util.function.DoubleSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A node's metrics for Prometheus. Recording is cheap: every labelled child is looked up once.
 *
 * <pre>{@code
 * curl http://127.0.0.1:9081/metrics
 * }</pre>
 */
public final class Metrics {

  /** The upper bounds of buckets. Nodes add up each other's samples, so they must stay. */
  static final double[] SECONDS = {
    .0001, .00025, .0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10
  };

  static final String CONTENT_TYPE = TextFormat.CONTENT_TYPE_004;

  private static final double NANOS_PER_SECOND = 1e9;
  private static final int STATUS_MAX = 599;

  private final CollectorRegistry registry = new CollectorRegistry();
  private final AtomicBoolean jvmWatched = new AtomicBoolean();
  private final Histogram.Child[][] durations = durations();
  private final AtomicReferenceArray<Counter.Child> responses =
      new AtomicReferenceArray<>(STATUS_MAX + 1);

  private final Counter responsesByStatus =
      Counter.build("kvorum_http_responses_total", "Answers by HTTP status.")
          .labelNames("status")
          .register(registry);

  private final Counter.Child[][] lines =
      children(
          Counter.build(
                      "kvorum_batch_lines_total",
                      "Lines of batches that are not atomic, by their own outcome.")
                  .labelNames("operation", "outcome")
                  .register(registry)
              ::labels,
          RequestKind.OF_LINES,
          new Counter.Child[RequestKind.OF_LINES.size()][OutcomeClass.values().length]);

  private final Counter refusals =
      Counter.build("kvorum_refusals_total", "Requests and lines that were refused at a limit.")
          .labelNames("limit")
          .register(registry);

  private final RefusedRequests refusedRequests =
      new RefusedRequests(limit -> refusals.labels(limit.label()).inc());

  private final Counter malformed =
      Counter.build(
              "kvorum_http_malformed_requests_total", "Requests that were not valid HTTP/1.1.")
          .register(registry);

  private final Counter stalled =
      Counter.build(
              "kvorum_http_stalled_requests_total",
              "Requests given up because their client sent or took too little for long.")
          .register(registry);

  private final Counter slow =
      Counter.build(
              "kvorum_slow_requests_total",
              "Requests for a key and atomic batches that took longer than slow-request.")
          .register(registry);
  private final Counter spansDropped =
      Counter.build("kvorum_spans_dropped_total", "Spans that the collector has not taken.")
          .register(registry);
  private final Counter writeLogDropped =
      Counter.build(
              "kvorum_write_log_dropped_lines_total",
              "Lines of the log of writes that standard output has not taken.")
          .register(registry);
  private final Gauge watches =
      Gauge.build("kvorum_watches", "Clients that watch a keyspace through this node.")
          .register(registry);

  private final Gauge waiters =
      Gauge.build("kvorum_waiters", "Requests that wait for a key through this node.")
          .register(registry);

  private final Counter watchesGone =
      Counter.build(
              "kvorum_watch_history_gone_total",
              "Watches that had to begin anew, as the history no longer had what follows.")
          .register(registry);

  private final Counter leaderless =
      Counter.build(
              "kvorum_leaderless_operations_total",
              "Operations on leaderless keyspaces, by how many replicas had to answer.")
          .labelNames("operation", "need", "outcome")
          .register(registry);

  private final Counter refused =
      Counter.build("kvorum_access_refused_total", "Requests refused for a credential or a right.")
          .labelNames("reason")
          .register(registry);
  private final Counter wouldRefuse =
      Counter.build(
              "kvorum_access_would_refuse_total",
              "Requests served with access=observe that access=enforced would refuse.")
          .labelNames("reason")
          .register(registry);
  private final Gauge inFlight =
      Gauge.build("kvorum_http_requests_in_flight", "Requests under way.")
          .labelNames("listener")
          .register(registry);

  private final Gauge open =
      Gauge.build("kvorum_http_connections", "Open connections.")
          .labelNames("listener")
          .register(registry);

  private final Histogram fsyncs =
      Histogram.build(
              "kvorum_wal_fsync_duration_seconds",
              "Time of one write and sync of the write-ahead log.")
          .buckets(SECONDS)
          .withoutExemplars()
          .register(registry);

  private final Histogram cutPauses =
      Histogram.build(
              "kvorum_cut_pause_seconds", "How long writes waited for a cut that this node made.")
          .buckets(SECONDS)
          .withoutExemplars()
          .register(registry);

  private final SampleRing samples = new SampleRing(this::totals);

  public Metrics(NodeControl node, ClusterControl cluster) {
    // A series that began with its first refusal would hide that refusal from rate().
    Stream.of(Limit.values()).map(Limit::label).forEach(refusals::labels);
    new NodeCollector(node, cluster).register(registry);
    new ClusterCollector(cluster).register(registry);
    new ComparisonCollector(cluster).register(registry);
    new StandbyCollector(cluster).register(registry);
    new HealthCollector(cluster.health()).register(registry);
    new TimeCollector(cluster.overview()::time).register(registry);
    new TransactionCollector(node.transactions()).register(registry);
  }

  /** Feeds {@code kvorum_refusals_total}. */
  public RefusedRequests refusals() {
    return refusedRequests;
  }

  public SampleRing samples() {
    return samples;
  }

  /** Records the duration of each WAL sync; any thread. */
  public LongConsumer walSyncNanos() {
    return nanos -> fsyncs.observe(nanos / NANOS_PER_SECOND);
  }

  public void answered(RequestKind requestKind, int status, long nanos) {
    durations[requestKind.ordinal()][OutcomeClass.of(status).ordinal()].observe(
        nanos / NANOS_PER_SECOND);
    response(status).inc();
  }

  /**
   * @param kind one of {@link RequestKind#OF_LINES}
   */
  public void lineAnswered(RequestKind kind, int status) {
    lines[kind.ordinal()][OutcomeClass.of(status).ordinal()].inc();
  }

  /** A stream of events has ended, whose duration says nothing of the node. */
  public void streamEnded(int status) {
    response(status).inc();
  }

  public void cutMade(long pauseNanos) {
    cutPauses.observe(pauseNanos / NANOS_PER_SECOND);
  }

  public void malformedRequest() {
    malformed.inc();
  }

  public void stalledRequests(long count) {
    stalled.inc(count);
  }

  public void slowRequest() {
    slow.inc();
  }

  public void spansDropped(long count) {
    spansDropped.inc(count);
  }

  public void writeLogDropped(long lines) {
    writeLogDropped.inc(lines);
  }

  public void accessRefused(String reason) {
    refused.labels(reason).inc();
  }

  public void accessWouldRefuse(String reason) {
    wouldRefuse.labels(reason).inc();
  }

  public void watch(LiveTls certificates) {
    new CertificateCollector(certificates).register(registry);
  }

  public void watchUsers(
      Supplier<Map<String, TopInfo.Counts>> totals, Supplier<List<String>> throttled) {
    new UserCollector(totals, throttled).register(registry);
  }

  public void watch(HeapBudget heap) {
    new HeapCollector(heap).register(registry);
  }

  /** Adds the metrics of the disk budget. */
  public void watch(Wal wal) {
    new DiskCollector(wal).register(registry);
  }

  public void watchBegan() {
    watches.inc();
  }

  public void watchEnded() {
    watches.dec();
  }

  public void waitBegan() {
    waiters.inc();
  }

  public void waitEnded() {
    waiters.dec();
  }

  public void watchHistoryGone() {
    watchesGone.inc();
  }

  /**
   * @param consistencyLabel one replica, or a majority
   */
  void leaderlessOperation(RequestKind kind, String consistencyLabel, OutcomeClass outcome) {
    leaderless.labels(kind.label(), consistencyLabel, outcome.label()).inc();
  }

  public void watch(Connections connections, String listener) {
    inFlight.setChild(reading(connections::requests), listener);
    open.setChild(reading(connections::open), listener);
  }

  /** All metrics as {@link #CONTENT_TYPE}. */
  public byte[] scrape() {
    watchJvm();
    var text = new StringWriter();
    try {
      TextFormat.write004(text, registry.metricFamilySamples());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Registered at the first scrape: the JDK's management classes load slower than a node starts.
   */
  private void watchJvm() {
    if (jvmWatched.compareAndSet(false, true)) {
      DefaultExports.register(registry);
    }
  }

  /** All requests for keys, lines of batches and syncs since the start. */
  private LoadSample totals() {
    int[] requests = new int[RequestKind.values().length];
    int[][] buckets = new int[requests.length][SECONDS.length + 1];
    int failed = 0;
    for (RequestKind kind : RequestKind.OF_KEYS) {
      for (OutcomeClass outcome : OutcomeClass.values()) {
        int count = addTo(buckets[kind.ordinal()], durations[kind.ordinal()][outcome.ordinal()]);
        if (RequestKind.OF_LINES.contains(kind)) {
          count += (int) (long) lines[kind.ordinal()][outcome.ordinal()].get();
        }
        requests[kind.ordinal()] += count;
        failed += outcome.isFailure() ? count : 0;
      }
    }
    int[] syncs = new int[SECONDS.length + 1];
    addTo(syncs, fsyncs.labels());
    int[] puts = buckets[RequestKind.PUT.ordinal()];
    return new LoadSample(0, 0, requests, failed, puts, buckets[RequestKind.GET.ordinal()], syncs);
  }

  /** Adds the counts of a histogram to buckets, and returns their sum. They may overflow. */
  private static int addTo(int[] buckets, Histogram.Child histogram) {
    double[] cumulative = histogram.get().buckets;
    int below = 0;
    for (int i = 0; i < buckets.length; i++) {
      int upTo = (int) (long) cumulative[i];
      buckets[i] += upTo - below;
      below = upTo;
    }
    return below;
  }

  private static Gauge.Child reading(DoubleSupplier value) {
    return new Gauge.Child() {
      @Override
      public double get() {
        return value.getAsDouble();
      }
    };
  }

  private Counter.Child response(int status) {
    Counter.Child known = responses.get(status);
    if (known != null) {
      return known;
    }
    Counter.Child child = responsesByStatus.labels(String.valueOf(status));
    responses.set(status, child);
    return child;
  }

  private Histogram.Child[][] durations() {
    Histogram histogram =
        Histogram.build(
                "kvorum_http_request_duration_seconds",
                "From the request line read to the answer sent.")
            .labelNames("operation", "outcome")
            .buckets(SECONDS)
            .withoutExemplars()
            .register(registry);

    return children(
        histogram::labels,
        List.of(RequestKind.values()),
        new Histogram.Child[RequestKind.values().length][OutcomeClass.values().length]);
  }

  private static <T> T[][] children(
      BiFunction<String, String, T> byLabels, List<RequestKind> kinds, T[][] children) {
    for (RequestKind kind : kinds) {
      for (OutcomeClass outcome : OutcomeClass.values()) {
        children[kind.ordinal()][outcome.ordinal()] = byLabels.apply(kind.label(), outcome.label());
      }
    }
    return children;
  }
}
