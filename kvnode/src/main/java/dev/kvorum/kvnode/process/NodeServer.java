package dev.kvorum.kvnode.process;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.config.SecurityConfig;
import dev.kvorum.kvnode.http.HttpServers;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.HttpSecurity;
import dev.kvorum.kvnode.http.common.HttpTracing;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.http.metrics.SampleRing;
import dev.kvorum.kvnode.node.Node;
import dev.kvorum.kvnode.node.NodeResources;
import dev.kvorum.kvnode.shard.route.NodeControl;
import dev.kvorum.kvnode.shard.route.NodeControl.NodeStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.Phase;
import dev.kvorum.kvnode.system.RestartingTask;
import dev.kvorum.kvnode.tls.LiveTls;
import dev.kvorum.kvnode.tracing.SpanExport;
import dev.kvorum.kvnode.tracing.SpanSampler;
import dev.kvorum.kvnode.warmup.ScratchNode;
import dev.kvorum.kvnode.warmup.WarmUp;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A node with its HTTP ports, which are open when {@link #start} returns. It stops without failing
 * a request.
 */
public final class NodeServer {

  private static final System.Logger LOG = System.getLogger(NodeServer.class.getName());

  private final NodeConfig config;
  private final Node node;
  private final HttpServers servers;
  private final Thread sampler;
  private final Optional<SpanExport> spans;
  private final WarmUp warmUp;

  private NodeServer(
      NodeConfig config,
      Node node,
      HttpServers servers,
      SampleRing samples,
      Optional<SpanExport> spans) {
    this.config = config;
    this.node = node;
    this.servers = servers;
    this.spans = spans;
    warmUp = new WarmUp(config, node, NodeServer::startScratch);
    sampler =
        Thread.ofVirtual()
            .name("kvorum-samples")
            .start(new RestartingTask(() -> samples.run(Clock.SYSTEM)));
  }

  public static NodeServer start(NodeConfig config) throws IOException {
    NodeServer server = open(config, NodeResources.ofProcess());
    server.warmUp.start();
    return server;
  }

  public static ScratchNode startScratch(NodeConfig config, NodeResources resources)
      throws IOException {
    return new Scratch(open(config, resources));
  }

  static NodeServer open(NodeConfig config, NodeResources resources) throws IOException {
    var forces = new FsyncTimer();
    Node node = Node.start(config, forces, resources);
    var metrics = new Metrics(node.control(), node.cluster());
    metrics.watch(node.wal());
    forces.report(metrics.walSyncNanos());
    Optional<SpanExport> spans = exportSpans(config, node, metrics);
    var tracing = new HttpTracing(config.tracing().slowRequest(), node.events(), spans);
    HttpServers servers;
    try {
      servers =
          HttpServers.start(
              options(config, node).with(tracing).with(node.sharing()).with(node.away()),
              node.store(),
              node.control(),
              node.cluster(),
              metrics);
    } catch (RuntimeException e) {
      spans.ifPresent(SpanExport::close);
      node.close();
      throw e;
    }
    LOG.log(
        System.Logger.Level.INFO,
        "node {0} listens: clients on {1}:{2}, admin on port {3}, peers on port {4}",
        config.name(),
        config.host(),
        Integer.toString(servers.clientPort()),
        Integer.toString(servers.adminPort()),
        Integer.toString(config.peerPort()));
    node.tls()
        .ifPresent(
            tls ->
                LOG.log(
                    System.Logger.Level.INFO,
                    "node %s listens with TLS: clients on port %d, admin on port %d; tls-nodes=%s access=%s"
                        .formatted(
                            config.name(),
                            servers.clientTlsPort(),
                            servers.adminTlsPort(),
                            tls.mode().name().toLowerCase(Locale.ROOT),
                            config.security().access().name().toLowerCase(Locale.ROOT))));
    NodeStatus status = node.control().status();
    if (status.phase() == Phase.WAITING_TO_JOIN) {
      LOG.log(System.Logger.Level.INFO, "in no cluster yet: {0}", status.detail());
    }
    return new NodeServer(config, node, servers, metrics.samples(), spans);
  }

  public NodeControl control() {
    return node.control();
  }

  /** Completes with the reason when the cluster has removed this node; the caller then stops it. */
  CompletableFuture<String> removal() {
    return node.removal();
  }

  /** Whether the cluster has accepted this start as that of a member. */
  boolean wasMember() {
    return node.wasMember();
  }

  /** For a removed node that waits for its pod to be deleted: it is never ready again. */
  void retire() {
    warmUp.stop();
    servers.announceDrain();
    node.markDraining();
  }

  /** Reports not ready, transfers leadership, answers requests in flight, then closes the node. */
  public void stop() throws IOException {
    LOG.log(System.Logger.Level.INFO, "node {0} stops: handing leadership over", config.name());
    warmUp.stop();
    servers.announceDrain();
    node.transferLeaderships();
    HttpServers.Drained drained = servers.drain(config.drainTimeout());
    warmUp.awaitEnd();
    closeNode();
    LOG.log(
        System.Logger.Level.INFO,
        "node {0} has stopped; requests cut off: {1}",
        config.name(),
        drained.cutOff());
  }

  /** Stops without a handover. */
  void close() throws IOException {
    servers.close();
    closeNode();
  }

  private void closeNode() throws IOException {
    sampler.interrupt();
    node.close();
    spans.ifPresent(SpanExport::close);
  }

  private record Scratch(NodeServer server) implements ScratchNode {

    @Override
    public NodeControl control() {
      return server.control();
    }

    @Override
    public int clientPort() {
      return server.servers.clientPort();
    }

    @Override
    public int clientTlsPort() {
      return server.servers.clientTlsPort();
    }

    @Override
    public void close() throws IOException {
      server.close();
    }
  }

  private static Optional<SpanExport> exportSpans(NodeConfig config, Node node, Metrics metrics) {
    return config
        .tracing()
        .endpoint()
        .map(
            endpoint ->
                SpanExport.start(
                    new SpanExport.Collector(
                        endpoint,
                        config.name(),
                        () -> node.cluster().state().map(state -> state.clusterId().toString())),
                    new SpanSampler(config.tracing().ratio(), Clock.SYSTEM),
                    metrics::spansDropped));
  }

  private static HttpOptions options(NodeConfig config, Node node) {
    HttpLimits limits = HttpLimits.DEFAULT;
    var timeouts =
        new HttpLimits.Timeouts(
            config.requestTimeout(),
            limits.timeouts().requestMax(),
            config.idleTimeout(),
            limits.timeouts().stalledClient());
    return new HttpOptions(
        config.host(),
        config.clientPort(),
        config.adminPort(),
        config.sites(),
        new HttpLimits(
            limits.keyBytesMax(),
            limits.valueBytesMax(),
            limits.scanRowsMax(),
            HttpLimits.Concurrency.of(node.heap()),
            timeouts),
        security(config.security(), node.tls()),
        node.heap());
  }

  private static HttpSecurity security(SecurityConfig config, Optional<LiveTls> tls) {
    return new HttpSecurity(
        tls.map(
            certificates ->
                new HttpSecurity.TlsPorts(
                    certificates,
                    config.clientTlsPort(),
                    config.adminTlsPort(),
                    config.clientsNeedTls())),
        config.access());
  }
}
