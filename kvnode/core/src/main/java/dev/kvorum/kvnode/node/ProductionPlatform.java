package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.health.ProcessPauses;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.identity.NodeDisk;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.log.WalWriter;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerEvents;
import dev.kvorum.kvnode.peer.PeerLimits;
import dev.kvorum.kvnode.peer.PeerSettings;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.peer.tcp.PeerLanes;
import dev.kvorum.kvnode.shard.hosting.LocalReplicas;
import dev.kvorum.kvnode.shard.replica.background.BackgroundQueues;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.thread.ReplicaThreads;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.ReadLimit;
import dev.kvorum.kvnode.system.OptionalThreads;
import dev.kvorum.kvnode.system.ProcessLimits;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Threads, sockets and files for a node. */
final class ProductionPlatform implements NodePlatform {

  private final NodeConfig config;
  private final NodeDisk disk;
  private final HeapBudget heap;
  private final WarmUpWindow warmUpWindow;
  private final NodeThreads threads;
  private final WalWriter walWriter;
  private final ReplicaThreads replicas;
  private final BackgroundThreads background;
  private final Engines engines;
  private final CertificateReloader certificates;
  private final NodeTermination termination;
  private final Supplier<NodeCommand.NodeBooted> boot;
  private Optional<PeerLanes> lanes = Optional.empty();

  /**
   * @param boot called only once the node has its port
   */
  ProductionPlatform(
      NodeConfig config,
      NodeDisk disk,
      NodeResources resources,
      WalWriter walWriter,
      Supplier<NodeCommand.NodeBooted> boot)
      throws IOException {
    this.config = config;
    this.disk = disk;
    threads = resources.threads();
    heap = resources.heap();
    boolean isRestart = disk.identity().boot() > 1;
    warmUpWindow = new WarmUpWindow(isRestart ? config.warmUp() : Duration.ZERO, Clock.SYSTEM);
    this.walWriter = walWriter;
    this.boot = boot;
    certificates = new CertificateReloader(config.security().tls(), disk.files(), threads);
    replicas =
        new ReplicaThreads(
            config.replicaThreads(),
            Clock.SYSTEM,
            config.sync() instanceof SyncPolicy.Never ? Optional.of(walWriter) : Optional.empty());
    background = new BackgroundThreads(threads, config.backgroundBytesPerSecond());
    engines = new Engines(config, heap, threads);
    termination = new NodeTermination(disk.membership(), threads);
  }

  PeerLanes lanes() {
    return lanes.orElseThrow();
  }

  CertificateReloader certificates() {
    return certificates;
  }

  WarmUpWindow warmUpWindow() {
    return warmUpWindow;
  }

  Engines engines() {
    return engines;
  }

  BackgroundThreads backgroundThreads() {
    return background;
  }

  @Override
  public Clock clock() {
    return Clock.SYSTEM;
  }

  @Override
  public Disk disk() {
    return disk.files();
  }

  @Override
  public String name() {
    return config.name();
  }

  @Override
  public HeapBudget heap() {
    return heap;
  }

  @Override
  public BackgroundQueues.Pace requestPace() {
    return background.queues()::rest;
  }

  @Override
  public BackgroundQueues background() {
    return background.queues();
  }

  @Override
  public ReplicaThreads scheduler() {
    return replicas;
  }

  @Override
  public Executor requestThreads() {
    return task -> Thread.ofVirtual().name("kvorum-request").start(task);
  }

  @Override
  public Executor urgentThreads() {
    return task -> {
      if (!OptionalThreads.tryStart("kvorum-urgent", task)) {
        task.run();
      }
    };
  }

  @Override
  public ReadLimit readLimit() {
    return ReadLimit.OF_PROCESS;
  }

  @Override
  public long compileNanos() {
    CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
    return compilers != null && compilers.isCompilationTimeMonitoringSupported()
        ? TimeUnit.MILLISECONDS.toNanos(compilers.getTotalCompilationTime())
        : 0;
  }

  @Override
  public long pausedNanos() {
    return ProcessPauses.nanos();
  }

  @Override
  public WarmUpWindow.State warmUp() {
    return warmUpWindow.state();
  }

  @Override
  public void start(String name, Runnable work) {
    threads.start(name, work);
  }

  @Override
  public PeerLanes connect(PeerEvents events, RequestHandler requests, RequestHandler joinRequests)
      throws IOException {
    var settings =
        new PeerSettings(
            disk.identity(),
            new PeerAddress(config.host(), config.peerPort()),
            config.advertise(),
            FeatureLevel.NEWEST,
            PeerLimits.DEFAULT.withConnections(ProcessLimits.OF_PROCESS.unknownPeersMax()),
            certificates.tls(),
            heap);
    PeerLanes opened = PeerLanes.open(settings, events, requests, joinRequests);
    lanes = Optional.of(opened);
    return opened;
  }

  @Override
  public LocalReplicas.Storage storage(ReplicaContext context, LocalShards local) {
    return new ReplicaStorage(context, engines, local);
  }

  @Override
  public void syncLog() {
    walWriter.runAsWriter(Runnable::run);
  }

  @Override
  public NodeCommand.NodeBooted boot() {
    return boot.get();
  }

  @Override
  public NodeTermination termination() {
    return termination;
  }
}
