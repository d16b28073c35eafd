package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.backup.BackupControl;
import dev.kvorum.kvnode.backup.BackupCoordinator;
import dev.kvorum.kvnode.backup.CutHandler;
import dev.kvorum.kvnode.backup.CutRequestSender;
import dev.kvorum.kvnode.backup.LeaderlessReader;
import dev.kvorum.kvnode.backup.PinnedViews;
import dev.kvorum.kvnode.backup.SnapshotScans;
import dev.kvorum.kvnode.compare.ComparisonCoordinator;
import dev.kvorum.kvnode.compare.ComparisonHandler;
import dev.kvorum.kvnode.compare.ComparisonOptions;
import dev.kvorum.kvnode.compare.ComparisonSender;
import dev.kvorum.kvnode.compare.ComparisonView;
import dev.kvorum.kvnode.control.ClusterRequestHandler;
import dev.kvorum.kvnode.control.ControlLoop;
import dev.kvorum.kvnode.control.FeatureLevelUpgrade;
import dev.kvorum.kvnode.control.JoinQueue;
import dev.kvorum.kvnode.control.NameRegistration;
import dev.kvorum.kvnode.control.NodeReporter;
import dev.kvorum.kvnode.control.RoundTripProber;
import dev.kvorum.kvnode.health.HealthMonitor;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.identity.DiskMembership;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.meta.ClusterMap;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.balance.BalancerLimits;
import dev.kvorum.kvnode.overview.Deployment;
import dev.kvorum.kvnode.overview.NodeOverviewSource;
import dev.kvorum.kvnode.overview.OverviewHandler;
import dev.kvorum.kvnode.overview.OverviewSource;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerNetwork;
import dev.kvorum.kvnode.peer.PeerRequestKind;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.shard.hosting.LocalReplicas;
import dev.kvorum.kvnode.shard.hosting.LogBudget;
import dev.kvorum.kvnode.shard.hosting.RepairPolicy;
import dev.kvorum.kvnode.shard.leaderless.CoordinatorContext;
import dev.kvorum.kvnode.shard.leaderless.JournalFollower;
import dev.kvorum.kvnode.shard.leaderless.KeyspaceStores;
import dev.kvorum.kvnode.shard.leaderless.LeaderlessStore;
import dev.kvorum.kvnode.shard.leaderless.ReplicaService;
import dev.kvorum.kvnode.shard.leaderless.Sweeper;
import dev.kvorum.kvnode.shard.leaderless.VersionClock;
import dev.kvorum.kvnode.shard.machine.JournalMemory;
import dev.kvorum.kvnode.shard.replica.EventLog;
import dev.kvorum.kvnode.shard.replica.NodeLiveness;
import dev.kvorum.kvnode.shard.replica.NodePressure;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.ReplicaContext;
import dev.kvorum.kvnode.shard.route.DeadlineWatch;
import dev.kvorum.kvnode.shard.route.ForwardHandler;
import dev.kvorum.kvnode.shard.route.InFlightForwards;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.LocalMeta;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.MessageDispatcher;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.NodeRegistration;
import dev.kvorum.kvnode.shard.route.ReadHost;
import dev.kvorum.kvnode.shard.route.Router;
import dev.kvorum.kvnode.shard.route.SuspendableStore;
import dev.kvorum.kvnode.shard.transaction.TransactionCoordinator;
import dev.kvorum.kvnode.shard.transaction.TransactionRecovery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * The parts of a node between its ports and its disk, and the order in which they start. Production
 * and the simulation run the same class on different {@link NodePlatform}s.
 */
public final class NodeComponents {

  /**
   * @param limits of each replica
   * @param balancer used while this node leads meta
   * @param finishUpgradeAfter how long all nodes run a new version before the cluster uses its
   *     formats, by the level that it uses now
   */
  public record Options(
      SyncPolicy sync,
      RaftOptions raft,
      ReplicaContext.Limits limits,
      BalancerLimits balancer,
      IntFunction<Duration> finishUpgradeAfter,
      Duration sweepInterval,
      ComparisonOptions comparisons,
      RepairPolicy repairs) {}

  private final PeerIdentity self;
  private final NodePlatform platform;
  private final DiskMembership membership;
  private final NodeWal log;
  private final Options options;

  private final ClusterMap map = new ClusterMap();
  private final LocalShards local;
  private final EventLog events;
  private final OverviewHandler overview;
  private final NodeLiveness liveness;
  private final MessageDispatcher dispatcher;
  private final NodeReporter reporter;
  private final JoinQueue joinQueue = new JoinQueue();
  private final InFlightForwards forwards;
  private final PeerNetwork peers;
  private final RoundTripProber prober;
  private final HealthMonitor health;
  private final NodeContext context;
  private final DeadlineWatch deadlines;
  private final NodeMeter meter;
  private final NodePressure pressure;
  private final Router router;
  private final TransactionCoordinator transactions;
  private final TransactionRecovery transactionRecovery;
  private final KeyspaceStores stores;
  private final JournalFollower journalFollower;
  private final Sweeper sweeper;
  private final VersionClock versions;
  private final FeatureLevelUpgrade levels;
  private final ControlLoop control;
  private final NameRegistration naming;
  private final PinnedViews pinnedViews;
  private final BackupCoordinator backups;
  private final ComparisonView comparisonView;
  private final ComparisonCoordinator comparisons;
  private final LogBudget logBudget;
  private final DeferredWrites deferredWrites;
  private volatile Optional<LocalReplicas> replicas = Optional.empty();
  private volatile Optional<NodeRegistration> registration = Optional.empty();
  private volatile boolean draining;
  private volatile boolean stopping;
  private volatile boolean allowsCleanups;
  private final AtomicBoolean givesUp = new AtomicBoolean();
  private boolean sweeping;

  /** Connects the parts; nothing runs yet. */
  public NodeComponents(
      PeerIdentity self,
      NodePlatform platform,
      DiskMembership membership,
      NodeWal log,
      Options options)
      throws IOException {
    this.self = self;
    this.platform = platform;
    this.membership = membership;
    this.log = log;
    this.options = options;
    local = new LocalShards(platform.clock(), log::hasRoom, platform.readLimit(), platform.heap());
    events = new EventLog(platform.clock(), map);
    liveness = new NodeLiveness(self.node(), map, events, options.raft(), platform.clock().nanos());
    Termination termination = platform.termination();
    dispatcher =
        new MessageDispatcher(local, liveness, termination::outdated, termination::removed);
    pressure = new NodePressure(platform.heap(), log::hasRoom, map, platform.clock());
    versions = new VersionClock(platform.disk(), platform.clock());
    meter = new NodeMeter(self.node(), platform, log, map);
    reporter =
        new NodeReporter(
            local, this::dependentReplicas, () -> draining, this::hasTtls, versions::millis, meter);
    ReplicaService replicaService = replicaService();
    var forwarded =
        new ForwardHandler(
            local, map, dispatcher.reachable(), platform.clock(), platform.requestThreads());
    forwards = new InFlightForwards(platform.clock());
    pinnedViews = new PinnedViews(platform.clock(), platform.requestThreads());
    logBudget =
        new LogBudget(
            log.wal(),
            platform.heap().account(HeapShare.LOG_ENTRIES),
            this::allReplicas,
            platform.clock().nanos());
    deferredWrites = new DeferredWrites(log.wal(), platform.background(), platform.clock().nanos());
    comparisonView = new ComparisonView(platform.clock(), platform.requestThreads());
    var host =
        new ReadHost(
            self.node(),
            map,
            local,
            platform.clock(),
            platform.readLimit(),
            platform.requestThreads());
    var compared = new ComparisonHandler(host, comparisonView);
    var cuts = new CutHandler(host, pinnedViews, platform.heap());
    overview = new OverviewHandler(platform.requestThreads());
    var cluster =
        new ClusterRequestHandler(local, map, reporter, pressure, joinQueue, this::prepareLevel);
    RequestHandler countedForwards = forwards.counting(forwarded);
    RequestHandler countedReplicas = forwards.counting(replicaService);
    RequestHandler requests =
        PeerRequestKind.dispatch(
            handler ->
                switch (handler) {
                  case FORWARDS -> countedForwards;
                  case LEADERLESS -> countedReplicas;
                  case CLUSTER -> cluster;
                  case CUTS -> cuts;
                  case OVERVIEW -> overview;
                  case COMPARISONS -> compared;
                });
    peers = platform.connect(dispatcher, requests, joinQueue);
    peers.useSuspensionStore(termination);
    context = new NodeContext(self.node(), map, local, peers, platform.clock());
    health =
        new HealthMonitor(
            self.node(),
            self.boot(),
            map,
            local.health(),
            new HealthMonitor.Sources(
                platform.clock(),
                platform::pausedNanos,
                log.wal()::probe,
                liveness::isHeard,
                this::damage));
    prober = new RoundTripProber(context, peers, meter.roundTrips(), pressure, health);
    deadlines = new DeadlineWatch(platform.clock());
    // An old copy of the disk repeats a boot, but at another time.
    long runId = self.node() ^ Long.reverse(self.boot()) ^ platform.clock().wallMillis();
    router =
        new Router(
            context,
            liveness::isSilent,
            deadlines,
            meter.retryStats(),
            platform.requestThreads(),
            runId);
    var coordinatorContext =
        new CoordinatorContext(context, deadlines, replicaService, versions, meter.movedBytes());
    var leaderless = new LeaderlessStore(coordinatorContext, router, platform.requestThreads());
    transactions = new TransactionCoordinator(context, router, platform.requestThreads(), runId);
    transactionRecovery =
        new TransactionRecovery(context, router, liveness::isSilent, platform.requestThreads());
    var cutSender = new CutRequestSender(context, peers, deadlines, cuts);
    var snapshots = new SnapshotScans(context, cutSender, router, platform.requestThreads(), runId);
    stores = new KeyspaceStores(map, router, leaderless, transactions, snapshots::open);
    journalFollower = new JournalFollower(coordinatorContext, dispatcher);
    sweeper = new Sweeper(coordinatorContext, journalFollower, options.sweepInterval());
    levels =
        new FeatureLevelUpgrade(
            context,
            peers,
            new FeatureLevelUpgrade.Tools(
                this::prepareLevel, router::change, deadlines, platform.requestThreads()),
            options.finishUpgradeAfter(),
            self.boot());
    control = new ControlLoop(context, reporter, joinQueue, levels, options.balancer());
    naming = new NameRegistration(context, platform.name(), router, platform.requestThreads());
    backups =
        new BackupCoordinator(
            context,
            cutSender,
            router,
            new LeaderlessReader(context, leaderless, platform.heap()),
            leaderless,
            platform.requestThreads(),
            platform.requestPace());
    meter.watch(new NodeCopies(local, pinnedViews, backups));
    var sender = new ComparisonSender(context, deadlines, compared);
    comparisons =
        new ComparisonCoordinator(
            context,
            options.comparisons(),
            new ComparisonCoordinator.Tools(sender, router, events, platform.requestThreads()));
  }

  /** Serves the requests of other nodes to leaderless replicas. */
  private ReplicaService replicaService() {
    var host =
        new ReplicaService.Host(
            local,
            map,
            platform.clock(),
            log::hasRoom,
            platform.readLimit(),
            platform.requestThreads());
    return new ReplicaService(host, versions);
  }

  /** Opens the replicas, if the disk belongs to a cluster. They run only after it has returned. */
  public void start() {
    platform.start("deadlines", deadlines);
    enforceLevel(membership.level());
    map.addListener(new ClusterMapListener(self, platform.termination(), peers));
    map.addListener(this::followLevel);
    membership.cluster().ifPresent(map::update);
    health.tick(platform.clock().nanos()); // no node gets an answer without the log's damage
    peers.accept(); // before replicas are opened, which may take long
    membership.cluster().ifPresent(this::openReplicas);
  }

  /** At every tick, on the replicas' thread. */
  public void tick(long now) {
    liveness.tick(now, peers, node -> local.replicas().forEach(replica -> replica.silent(node)));
    replicas.ifPresent(here -> here.tick(now));
    logBudget.tick(now);
    deferredWrites.tick(now);
    prober.tick(now);
    health.tick(now);
    control.tick(now);
    naming.tick(now);
    transactions.tick(now);
    transactionRecovery.tick(now);
    pinnedViews.tick(now);
    comparisonView.tick(now);
    comparisons.tick(now);
  }

  /**
   * Joins a cluster that has accepted this node or begins with it: writes that to the disk, then
   * opens the replicas.
   */
  public void join(ClusterState state) {
    platform
        .background()
        .execute(
            () -> {
              try {
                membership.join(state, options.sync());
              } catch (IOException e) {
                throw new UncheckedIOException("the cluster's map can't be written", e);
              }
              peers.join(state.clusterId());
              openReplicas(state);
            });
  }

  /** Whether each Raft replica here knows its leader, and each leaderless one has its whole log. */
  public boolean knowsAllLeaders() {
    return local.replicas().stream()
            .filter(replica -> map.nodeOf(replica.id()).isPresent()) // a removed one hears none
            .noneMatch(replica -> replica.leader() == HardState.NOBODY)
        && local.leaderlessReplicas().stream().allMatch(RaftReplica::isOnlyMemberWithAllApplied);
  }

  /** The cluster has raised its feature level while this node was away. */
  private void followLevel(ClusterState state) {
    if (state.level() > membership.level()) {
      prepareLevel(state.level(), () -> {}, () -> {});
    }
    wakeReplicasAtNewLevel();
  }

  /** The disk comes first: an older version must not open it once new formats may arrive. */
  private void prepareLevel(int level, Runnable then, Runnable ifNoRoom) {
    DeferredWrites.Write write =
        () -> {
          membership.raiseLevel(level);
          enforceLevel(membership.level()); // a late request must not lower it
          then.run();
        };
    platform
        .background()
        .execute(
            () -> {
              if (!deferredWrites.write("feature level " + level, write)) {
                ifNoRoom.run();
              }
            });
  }

  private void enforceLevel(int level) {
    peers.requireLevel(level);
    map.setEnforcedLevel(level);
    wakeReplicasAtNewLevel();
  }

  /** A quiescent shard may have something to clean up now. */
  private void wakeReplicasAtNewLevel() {
    if (!allowsCleanups && map.allows(FeatureLevel.CLEANUPS)) {
      allowsCleanups = true;
      local.replicas().forEach(replica -> replica.execute(() -> {}));
    }
  }

  /**
   * Asks the cluster to give this node no more leaderships and replicas; it still serves requests.
   */
  public void drain() {
    draining = true;
  }

  /** Ends the registration of this start in meta. */
  void stop() {
    stopping = true;
    sweeper.stop();
    versions.stop();
    journalFollower.stop();
    comparisons.stop();
    registration.ifPresent(NodeRegistration::stop);
  }

  /** The keys of all shards, for clients. */
  public KeyValueStore store() {
    return new SuspendableStore(stores, peers::isSuspended);
  }

  EventLog events() {
    return events;
  }

  public Router router() {
    return router;
  }

  public BackupControl backups() {
    return backups;
  }

  /** Closes the views of backups and comparisons, before the engines are closed. */
  void closeViews() {
    pinnedViews.close();
    comparisonView.close();
  }

  public NodeContext context() {
    return context;
  }

  public NodeReporter reporter() {
    return reporter;
  }

  public JoinQueue joinQueue() {
    return joinQueue;
  }

  /** Gets the events of connections to other nodes. */
  public MessageDispatcher dispatcher() {
    return dispatcher;
  }

  public FeatureLevelUpgrade levels() {
    return levels;
  }

  OverviewSource overviewSource(Deployment deployment) {
    return new NodeOverviewSource(
        deployment,
        context,
        deadlines,
        overview,
        liveness,
        events.recent(),
        log.space().limits().lowBytes());
  }

  DeadlineWatch deadlines() {
    return deadlines;
  }

  InFlightForwards forwards() {
    return forwards;
  }

  boolean isDraining() {
    return draining;
  }

  /** Whether the node belongs to a cluster and has opened its replicas. */
  boolean hasOpenedReplicas() {
    return replicas.isPresent();
  }

  /**
   * Opens this node's replicas, and from then on those that it gets.
   *
   * <p>Replicas of a new cluster are in the log before a newer map is written to the disk.
   * Otherwise the power may fail with a newer map on the disk and an empty log. The next start
   * would take them for replicas that join later, and they may wait for ever.
   */
  private void openReplicas(ClusterState state) {
    ReplicaContext shared = replicaContext();
    log.wal().freeSpaceWith(shared::freeSpace);
    map.update(state);
    var opened =
        new LocalReplicas(
            self.node(),
            shared,
            platform.scheduler(),
            platform.storage(shared, local),
            options.raft(),
            new JournalMemory(platform.heap().account(HeapShare.JOURNALS)),
            options.repairs());
    if (log.damage().isEmpty()) {
      opened.begin();
    } else {
      map.addListener(this::giveUpIfAgreed);
    }
    platform.syncLog();
    replicas = Optional.of(opened);
    map.addListener(_ -> platform.background().execute(this::saveMap));
    platform.background().execute(this::saveMap); // the map may have changed meanwhile
    map.addListener(_ -> opened.review());
    opened.review(); // meta's own replica may have loaded a newer map
    register();
    map.addListener(_ -> startSweeper());
    startSweeper();
  }

  private void giveUpIfAgreed(ClusterState state) {
    if (state
            .node(self.node())
            .filter(node -> node.givenUp() && node.boot() == self.boot())
            .isPresent()
        && !givesUp.getAndSet(true)) {
      platform
          .background()
          .execute(
              () -> {
                options.repairs().count();
                platform.termination().givenUp();
              });
    }
  }

  private HealthMonitor.Damage damage() {
    return replicas
        .filter(_ -> log.damage().isEmpty())
        .map(LocalReplicas::damage)
        .orElseGet(() -> new HealthMonitor.Damage(List.of(), log.damage().orElse(""), List.of()));
  }

  /** Only where there is something to sweep. */
  private synchronized void startSweeper() {
    if (!sweeping && map.hasLeaderlessKeyspace()) {
      sweeping = true;
      platform.start("sweeper", sweeper);
      platform.start("journals", journalFollower);
      platform.start("versions", versions);
    }
  }

  private ReplicaContext replicaContext() {
    return new ReplicaContext(
        platform.clock(),
        platform.disk(),
        log.wal(),
        peers,
        meter.roundTrips(),
        map,
        platform.background(),
        platform.scheduler(),
        options.limits(),
        meter.movedBytes(),
        pressure,
        events,
        comparisonView);
  }

  /** Registers this start in meta. */
  private void register() {
    var meta = new LocalMeta(map, local);
    var begun =
        new NodeRegistration(platform.boot(), map, router, meta::isFormed, platform.clock());
    registration = Optional.of(begun);
    if (stopping) {
      begun.stop();
    }
    platform.start("registration", begun);
  }

  private void saveMap() {
    deferredWrites.write(
        "the cluster's map", () -> membership.saveClusterState(map.state().orElseThrow()));
  }

  private List<RaftReplica> allReplicas() {
    return Stream.concat(local.replicas().stream(), local.leaderlessReplicas().stream()).toList();
  }

  private boolean hasTtls() {
    return map.allows(FeatureLevel.TTL);
  }

  private Set<Long> dependentReplicas() {
    return replicas.map(LocalReplicas::dependentReplicas).orElse(Set.of());
  }
}
