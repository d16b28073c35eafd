package dev.kvorum.kvnode.node;

import dev.kvorum.client.tls.TlsFileException;
import dev.kvorum.kvnode.admission.Sharing;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.clock.TimeAway;
import dev.kvorum.kvnode.compare.ComparisonOptions;
import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.config.SettingWarnings;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.LeadershipQuery;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.identity.NodeDisk;
import dev.kvorum.kvnode.kube.PodDiscovery;
import dev.kvorum.kvnode.log.DataDirectoryException;
import dev.kvorum.kvnode.log.DiskSpace;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.log.WalListener;
import dev.kvorum.kvnode.log.WalWriter;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.balance.BalancerLimits;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.tcp.PeerLanes;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.shard.hosting.RepairOptions;
import dev.kvorum.kvnode.shard.hosting.RepairPolicy;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import dev.kvorum.kvnode.shard.replica.thread.ReplicaThreads;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.NodeControl;
import dev.kvorum.kvnode.shard.route.NodeView;
import dev.kvorum.kvnode.system.RepeatedTask;
import dev.kvorum.kvnode.tls.LiveTls;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A node without its HTTP servers: a {@link NodeComponents} with the threads that run it. */
public final class Node implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(Node.class.getName());

  private final NodeConfig config;
  private final NodeThreads threads;
  private final NodeDisk disk;
  private final NodeWal log;
  private final WalWriter walWriter;
  private final ProductionPlatform platform;
  private final NodeComponents core;
  private final PeerLanes lanes;
  private final Optional<PodDiscovery> discovery;
  private final ClusterBootstrap bootstrap;
  private final NodeReadiness readiness;
  private final NodeView view;
  private final ClusterControl cluster;
  private final RepeatedTask spaceMonitor;
  private DiskSpace loggedSpace = DiskSpace.OK;

  /** Opens the disk and starts the node; returns before the cluster is ready. */
  public static Node start(NodeConfig config, WalListener walListener, NodeResources resources)
      throws IOException {
    SettingWarnings.of(config).forEach(line -> LOG.log(System.Logger.Level.WARNING, line));
    NodeDisk disk = openDisk(config);
    try {
      var node = new Node(config, disk, walListener, resources);
      node.start();
      return node;
    } catch (IOException | RuntimeException e) {
      disk.close();
      if (e instanceof TlsFileException) {
        String files = config.sources().describeAll("tls-cert", "tls-key", "tls-ca", "tls-name");
        throw new IllegalStateException(
            "TLS can't start: %s (%s)".formatted(e.getMessage(), files), e);
      }
      throw e;
    }
  }

  private static NodeDisk openDisk(NodeConfig config) throws IOException {
    try {
      return NodeDisk.open(config);
    } catch (DataDirectoryException e) {
      throw new IllegalStateException(
          config.sources().describe("data") + " can't be used: " + e.getMessage(), e);
    }
  }

  private Node(NodeConfig config, NodeDisk disk, WalListener walListener, NodeResources resources)
      throws IOException {
    this.config = config;
    threads = resources.threads();
    this.disk = disk;
    PeerIdentity self = disk.identity();
    var repairs =
        new RepairPolicy(RepairOptions.of(config.autoRepair()), disk.files(), Clock.SYSTEM);
    log =
        NodeWal.open(
            disk.files(),
            disk.membership(),
            resources.wal().apply(disk.files().sizeBytes()).withSync(config.sync()),
            walListener,
            repairs);
    walWriter = new WalWriter(log.wal());
    platform = new ProductionPlatform(config, disk, resources, walWriter, () -> boot(self));
    core =
        new NodeComponents(self, platform, disk.membership(), log, options(config, log, repairs));
    lanes = platform.lanes();
    discovery =
        config
            .kubernetes()
            .map(
                found ->
                    PodDiscovery.start(
                        found, new PeerAddress(config.advertisedHost(), lanes.port())));
    bootstrap =
        new ClusterBootstrap(
            config, disk, core.context().map(), lanes, core.joinQueue(), discovery, core::join);
    readiness = new NodeReadiness(core, disk, platform, bootstrap, discovery);
    view = view(self.node());
    cluster =
        core.clusterControl(
            view::safeToStop, DeploymentDetector.of(config), config.compareInterval());
    spaceMonitor =
        new RepeatedTask(threads.factory("space"), Duration.ofMillis(200), this::checkSpace);
  }

  private void start() {
    if (config.mayJoin()) {
      lanes.startPeerFinder(bootstrap.addresses(config.peerHints()));
    }
    spaceMonitor.start();
    platform.certificates().start();
    ReplicaThreads replicas = platform.scheduler();
    replicas.everyTick(
        now -> {
          core.tick(now);
          bootstrap.tick(now);
        });
    core.start();
    threads.start("wal", walWriter); // only after the replicas were read from the log
    threads.startAll("replicas", replicas.tasks());
    bootstrap.start(threads);
  }

  public KeyValueStore store() {
    return core.store();
  }

  public Sharing sharing() {
    return core.sharing();
  }

  public TimeAway away() {
    return core.context().clock().away();
  }

  /** Empty if the node has no TLS. */
  public Optional<LiveTls> tls() {
    return platform.certificates().tls();
  }

  public EventLog events() {
    return core.events();
  }

  public Wal wal() {
    return log.wal();
  }

  public HeapBudget heap() {
    return platform.heap();
  }

  /** The disk space that may be taken before the node comes near to refusing puts. */
  public long spareDiskBytes() {
    return log.spareBytes();
  }

  public NodeControl.Phase phase() {
    return readiness.phase();
  }

  public WarmUpWindow warmUpWindow() {
    return platform.warmUpWindow();
  }

  /** The time that the JVM's compilers have worked since its start. */
  public long compileNanos() {
    return platform.compileNanos();
  }

  public NodeControl control() {
    return view;
  }

  /** Completes with the reason when the cluster has removed this node and its disk says so. */
  public CompletableFuture<String> removal() {
    return platform.termination().removal();
  }

  /** Whether the cluster has taken this run of the node for a member. */
  public boolean wasMember() {
    return platform.termination().wasMember();
  }

  public ClusterControl cluster() {
    return cluster;
  }

  /**
   * Reports the node as not ready and transfers its leaderships; waits a few seconds for that at
   * most.
   */
  public void transferLeaderships() {
    core.drain();
    new LeadershipDrain(platform.scheduler(), core.forwards()).run();
  }

  /** Reports the node as not ready, after the cluster has removed it. */
  public void markDraining() {
    core.drain();
  }

  @Override
  public void close() throws IOException {
    discovery.ifPresent(PodDiscovery::close);
    bootstrap.stop();
    core.stop();
    platform.scheduler().stop();
    threads.join("replicas");
    platform.backgroundThreads().close(); // before the log: its tasks may append to it
    spaceMonitor.stopAndWait();
    platform.certificates().close();
    lanes.close();
    core.deadlines().stop();
    walWriter.stop();
    threads.join("wal");
    core.context().local().saveJournals();
    core.closeViews();
    platform.engines().close();
    if (log.damage().isEmpty()) {
      disk.membership().logClosed();
    }
    disk.close();
  }

  private static NodeComponents.Options options(
      NodeConfig config, NodeWal log, RepairPolicy repairs) {
    return new NodeComponents.Options(
        config.sync(),
        RaftOptions.DEFAULT,
        ReplicaContext.Limits.DEFAULT.withFreeBytesMin(log.space().limits().clearBytes()),
        BalancerLimits.DEFAULT.deadAfter(config.deadAfter().toMillis()),
        config.finishUpgradeAfter(),
        config.upgradeWithout(),
        config.sweepInterval(),
        config.outageLimit(),
        ComparisonOptions.of(config.compareInterval()),
        repairs);
  }

  private NodeCommand.NodeBooted boot(PeerIdentity self) {
    return new NodeCommand.NodeBooted(self.node(), self.boot(), bootstrap.address(), config.zone());
  }

  private NodeView view(long node) {
    var self =
        new NodeView.Self(
            node,
            config.name(),
            BuildVersion.TEXT,
            config.kubernetes().isPresent(),
            readiness::phase,
            readiness::detail,
            this::storage);
    return new NodeView(
        self,
        core.context().map(),
        core.context().local(),
        core.dispatcher(),
        log.wal(),
        new NodeView.RemoteLeaders(
            lanes,
            core.deadlines(),
            new LeadershipQuery(core.context(), core.deadlines(), core.reporter())));
  }

  private NodeControl.Storage storage() {
    String engine =
        core.context()
            .map()
            .state()
            .flatMap(state -> state.keyspace(ClusterState.DEFAULT_KEYSPACE))
            .map(keyspace -> keyspace.engine().name().toLowerCase(Locale.ROOT))
            .orElse("");
    return new NodeControl.Storage(
        engine,
        config.syncText(),
        log.wal().retainedBytes(),
        disk.freeBytes(),
        disk.sizeBytes(),
        disk.isEmpty(),
        log.hasRoom());
  }

  private void checkSpace() {
    try {
      log.space().check();
      DiskSpace space = log.space().space();
      if (space != loggedSpace) {
        loggedSpace = space;
        LOG.log(
            space == DiskSpace.OK ? System.Logger.Level.INFO : System.Logger.Level.WARNING,
            "disk space state=%s free=%dMiB"
                .formatted(space.name().toLowerCase(Locale.ROOT), log.space().usableBytes() >> 20));
      }
    } catch (IOException | RuntimeException e) { // the next check tries again
      LOG.log(
          System.Logger.Level.WARNING,
          "the reserve of free space in " + config.data() + " can't be maintained",
          e);
    }
  }
}
