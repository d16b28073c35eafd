package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.admission.AdmittingStore;
import dev.kvorum.kvnode.admission.Sharing;
import dev.kvorum.kvnode.backup.BackupControl;
import dev.kvorum.kvnode.compare.ComparisonOptions;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.ClusterViewClient;
import dev.kvorum.kvnode.control.FeatureLevelUpgrade;
import dev.kvorum.kvnode.control.FloorUpgrade;
import dev.kvorum.kvnode.control.JoinQueue;
import dev.kvorum.kvnode.control.NodeReporter;
import dev.kvorum.kvnode.control.OutageRequests;
import dev.kvorum.kvnode.control.PropagationCheck;
import dev.kvorum.kvnode.identity.DiskMembership;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.balance.BalancerLimits;
import dev.kvorum.kvnode.overview.Deployment;
import dev.kvorum.kvnode.overview.NodeOverviewSource;
import dev.kvorum.kvnode.overview.OverviewHandler;
import dev.kvorum.kvnode.overview.OverviewSource;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerRequestKind;
import dev.kvorum.kvnode.peer.PeerRequestKind.Handler;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.shard.hosting.RepairPolicy;
import dev.kvorum.kvnode.shard.leaderless.KeyspaceStores;
import dev.kvorum.kvnode.shard.leaderless.VersionClock;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import dev.kvorum.kvnode.shard.route.DateCheck;
import dev.kvorum.kvnode.shard.route.DeadlineWatch;
import dev.kvorum.kvnode.shard.route.InFlightForwards;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.MessageDispatcher;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.Router;
import dev.kvorum.kvnode.shard.route.SuspendableStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
   *     formats
   * @param upgradeWithout the ordinals of missing nodes, without which the cluster may rise to the
   *     floor
   * @param outageLimit the longest outage that counts against TTLs without consent
   */
  public record Options(
      SyncPolicy sync,
      RaftOptions raft,
      ReplicaContext.Limits limits,
      BalancerLimits balancer,
      Duration finishUpgradeAfter,
      Set<Integer> upgradeWithout,
      Duration sweepInterval,
      Duration outageLimit,
      ComparisonOptions comparisons,
      RepairPolicy repairs) {}

  private final NodeServices node;
  private final DiskMembership membership;
  private final JoinQueue joinQueue = new JoinQueue();
  private final OverviewHandler overview;
  private final NodeReporter reporter;
  private final DiskFeature disk;
  private final HostingFeature hosting;
  private final HealthFeature health;
  private final TimeStatusFeature time;
  private final ControlFeature control;
  private final ClusterMapListener connections;
  private final FloorUpgrade floor;
  private final BackupFeature backups;
  private final AdmittingStore admitting;
  private final List<NodeFeature> features;
  private volatile boolean draining;

  /** Connects the parts; nothing runs yet. */
  public NodeComponents(
      PeerIdentity self,
      NodePlatform platform,
      DiskMembership membership,
      NodeWal log,
      Options options)
      throws IOException {
    this.membership = membership;

    Map<Handler, RequestHandler> handlers = new EnumMap<>(Handler.class); // complete before start()
    RequestHandler requests =
        PeerRequestKind.dispatch(kind -> Objects.requireNonNull(handlers.get(kind)));
    node = NodeServices.connect(self, platform, options, log, requests, joinQueue);
    var versions =
        new VersionClock(
            platform.disk(),
            node.clock(),
            node.dateCheck()::state,
            () -> node.map().allows(FeatureLevel.OLDEST));
    var comparisons = ComparisonFeature.of(node);
    disk = new DiskFeature(node, membership);
    hosting = new HostingFeature(node, disk, comparisons.view());
    var contradictions = new ContradictionFeature(node, membership, disk, hosting.contradictions());
    health = HealthFeature.of(node, hosting, contradictions);
    time = new TimeStatusFeature(node);
    reporter =
        new NodeReporter(
            node.local(),
            hosting::dependentReplicas,
            () -> draining || node.map().isBelowFloor(),
            versions::millis,
            node.meter());
    var leaderless = new LeaderlessFeature(node, versions);
    var raft = RaftRequestFeature.of(node);
    control = new ControlFeature(node, reporter, joinQueue, disk, hosting.contradictions());
    connections = new ClusterMapListener(self, platform.termination(), node.peers());
    var floorTools =
        new FloorUpgrade.Tools(
            connections,
            () -> membership.level() >= FeatureLevel.OLDEST,
            this::openAtFloor,
            node.router()::change,
            node.deadlines(),
            node.threads());
    floor = new FloorUpgrade(node.context(), node.peers(), floorTools, options.upgradeWithout());
    backups = BackupFeature.of(node, leaderless.store(), hosting);
    var stores =
        new KeyspaceStores(
            node.map(),
            node.router(),
            leaderless.store(),
            raft.transactions(),
            backups.snapshots()::open);
    admitting =
        new AdmittingStore(
            stores, node.context(), node.router(), node.pressure(), node.platform().heap());
    features =
        List.of(
            hosting,
            contradictions,
            disk,
            new RunningTimeFeature(node, membership, disk),
            health,
            new DateFeature(node),
            time,
            control,
            raft,
            new AdmissionFeature(admitting),
            leaderless,
            backups,
            comparisons);
    features.forEach(feature -> handlers.putAll(feature.handlers()));
    overview = new OverviewHandler(node.threads());
    handlers.put(Handler.OVERVIEW, overview);
    Invariant.check(
        handlers.size() == Handler.values().length, "each kind of request has a handler");
  }

  /** Opens the replicas, if the disk belongs to a cluster. They run only after it has returned. */
  public void start() {
    node.platform().start("deadlines", node.deadlines());
    disk.enforceLevel(membership.level());
    node.map().addListener(connections);
    node.map().addListener(disk::followLevel);
    membership.cluster().ifPresent(node.map()::update);
    health
        .monitor()
        .tick(node.platform().clock().nanos()); // no node gets an answer without the log's damage
    node.peers().accept(); // before replicas are opened, which may take long
    membership.cluster().ifPresent(this::openUnlessBelowFloor);
  }

  /** At every tick, on the replicas' thread. */
  public void tick(long now) {
    node.clock().away().tick(node.events());
    floor.tick(now);
    if (node.map().isBelowFloor() && !hosting.isOpen()) {
      disk.tick(now); // the mark of the floor may wait for space
      return;
    }
    for (NodeFeature feature : features) {
      feature.tick(now);
    }
  }

  /**
   * Joins a cluster that has accepted this node or begins with it: writes that to the disk, then
   * opens the replicas.
   */
  public void join(ClusterState state) {
    node.platform()
        .background()
        .execute(
            () -> {
              try {
                membership.join(state, node.options().sync());
              } catch (IOException e) {
                throw new UncheckedIOException("the cluster's map can't be written", e);
              }
              disk.enforceLevel(membership.level());
              node.peers().join(state.clusterId());
              openUnlessBelowFloor(state);
            });
  }

  /**
   * The shards whose Raft replica here knows no leader, or whose leaderless one replays its log.
   */
  public List<Long> shardsWithoutLeader() {
    return Stream.concat(
            node.local().replicas().stream()
                .filter(
                    replica ->
                        node.map().nodeOf(replica.id()).isPresent()) // a removed one hears none
                .filter(replica -> replica.leader() == HardState.NOBODY && !replica.isStopped()),
            node.local().leaderlessReplicas().stream()
                .filter(replica -> !replica.isOnlyMemberWithAllApplied()))
        .map(RaftReplica::shard)
        .sorted()
        .toList();
  }

  /**
   * Asks the cluster to give this node no more leaderships and replicas; it still serves requests.
   */
  public void drain() {
    draining = true;
  }

  void stop() {
    features.forEach(NodeFeature::stop);
  }

  /** The keys of all shards, for clients. */
  public KeyValueStore store() {
    return new SuspendableStore(
        admitting,
        () -> node.peers().isSuspended() || node.map().isBelowFloor(),
        node.returnCheck()::await,
        node.clock());
  }

  Sharing sharing() {
    return admitting.sharing();
  }

  EventLog events() {
    return node.events();
  }

  public Router router() {
    return node.router();
  }

  public OutageRequests outages() {
    return new OutageRequests(node.map(), node.router()::decide, node.clock(), node.threads());
  }

  public BackupControl backups() {
    return backups.coordinator();
  }

  /** Closes the views of backups and comparisons, before the engines are closed. */
  void closeViews() {
    features.forEach(NodeFeature::close);
  }

  public NodeContext context() {
    return node.context();
  }

  public DateCheck dateCheck() {
    return node.dateCheck();
  }

  public NodeReporter reporter() {
    return reporter;
  }

  public JoinQueue joinQueue() {
    return joinQueue;
  }

  /** Gets the events of connections to other nodes. */
  public MessageDispatcher dispatcher() {
    return node.dispatcher();
  }

  public FeatureLevelUpgrade levels() {
    return control.levels();
  }

  public FloorUpgrade floor() {
    return floor;
  }

  /** Takes the requests of the admin API. */
  public ClusterControl clusterControl(
      ClusterControl.StopCheck stopCheck,
      Deployment deployment,
      Optional<Duration> compareInterval) {
    var remoteCalls =
        new ClusterControl.RemoteCalls(
            router()::change,
            new ClusterViewClient(context(), reporter),
            stopCheck,
            levels(),
            new PropagationCheck(context(), deadlines()),
            backups(),
            outages(),
            overviewSource(deployment));
    return new ClusterControl(
        context().map(),
        remoteCalls,
        reporter,
        context().clock(),
        dateCheck()::isChecked,
        compareInterval);
  }

  private OverviewSource overviewSource(Deployment deployment) {
    return new NodeOverviewSource(
        deployment,
        node.context(),
        node.deadlines(),
        overview,
        node.liveness(),
        node.events().recent(),
        time::status,
        node.peers()::refusedCopies,
        node.log().space().limits().lowBytes());
  }

  DeadlineWatch deadlines() {
    return node.deadlines();
  }

  InFlightForwards forwards() {
    return node.forwards();
  }

  boolean isDraining() {
    return draining;
  }

  /** Whether the node belongs to a cluster and has opened its replicas. */
  boolean hasOpenedReplicas() {
    return hosting.isOpen();
  }

  private void openUnlessBelowFloor(ClusterState state) {
    if (state.level() >= FeatureLevel.OLDEST) {
      openReplicas(state);
    } else {
      node.map().update(state);
    }
  }

  /**
   * The replicas may be open already: a founder begins with a map at the floor, and may learn from
   * the log of meta that older nodes have formed the cluster.
   */
  private void openAtFloor() {
    disk.write(
        "the floor of feature levels",
        () -> {
          membership.raiseLevel(FeatureLevel.OLDEST);
          disk.enforceLevel(membership.level());
          membership.cluster().filter(_ -> !hosting.isOpen()).ifPresent(this::openReplicas);
        });
  }

  private void openReplicas(ClusterState state) {
    hosting.open(state);
    features.forEach(NodeFeature::start);
  }
}
