package dev.kvorum.kvnode.sim.world;

import static dev.kvorum.kvnode.sim.world.EventQueue.MICRO;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.control.JoinClient;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.identity.DiskMembership;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.log.NodeIdentity;
import dev.kvorum.kvnode.log.RecoveredReplica;
import dev.kvorum.kvnode.log.WalListener;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.node.NodeComponents;
import dev.kvorum.kvnode.node.NodeWal;
import dev.kvorum.kvnode.node.Termination;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerEvents;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerNetwork;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.peer.tcp.SimulatedAdmission;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.shard.hosting.RepairPolicy;
import dev.kvorum.kvnode.shard.replica.PendingRead;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.ReadResult;
import dev.kvorum.kvnode.shard.replica.background.BackgroundQueues;
import dev.kvorum.kvnode.shard.replica.thread.ReplicaTurns;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.clients.MetaClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A node's process: production's {@link NodeComponents} with events instead of threads, and with
 * checks. Each simulated thread runs one task at a time, with random delays between them.
 */
final class SimProcess implements SimPlatform.Host {

  private static final long TICK_NANOS = 10 * MILLI;
  private static final long SPACE_NANOS = 200 * MILLI;
  private static final long DIAL_NANOS = 200 * MILLI;
  private static final int LEASES_ONE_IN = 20;

  private final SimContext context;
  private final SimNode node;
  private final SplittableRandom random;
  final DiskMembership membership;
  private final Map<RaftReplica, RaftStatus> watched = new HashMap<>();
  private final ReplicaTurns replicaTurns;
  private final Deque<RaftReplica> woken = new ArrayDeque<>();
  private final BackgroundQueues background;
  private final SimulatedAdmission admission;
  private final SimConnections connections = new SimConnections(this);
  private final SimTracing tracing = new SimTracing();
  private final SimPlatform platform;
  private final NodeWal log;
  private final NodeComponents core;
  private Optional<JoinClient> joinClient = Optional.empty();
  private boolean replicaTurnScheduled;
  private boolean walTurnScheduled;
  private boolean forceScheduled;

  SimProcess(
      SimContext context,
      SimNode node,
      NodeIdentity identity,
      DiskMembership membership,
      SplittableRandom random)
      throws IOException {
    this.context = context;
    this.node = node;
    this.random = random;
    this.membership = membership;
    replicaTurns = new ReplicaTurns(node.clock());
    background = new SimBackground(node, context.scenario(), random).queues(this::walTurn);
    var self =
        new PeerIdentity(
            identity.nodeId(), identity.clusterId().map(UUID::fromString), identity.bootCounter());
    admission =
        new SimulatedAdmission(
            self,
            node.address(),
            node.level(),
            node.clock()::nanos,
            new SimSuspension(context, this));
    platform = new SimPlatform(context, node, this, random);
    var repairs =
        new RepairPolicy(
            context.scenario().repairs(node.logDamage.isRepairOn()), node.disk(), node.clock());
    log =
        NodeWal.open(node.disk(), membership, context.scenario().wal(), WalListener.NONE, repairs);
    membership.cluster().filter(_ -> !isLogDamaged()).ifPresent(this::checkPromises);
    NodeComponents.Options options = context.scenario().nodeOptions(repairs, node.upgradeWithout);
    core = new NodeComponents(self, platform, membership, log, options);
  }

  /**
   * @param joinAddresses the addresses where a node without a cluster asks to join
   */
  void start(List<PeerAddress> joinAddresses) {
    core.context().map().addListener(context.history()::knows);
    core.start();
    if (membership.cluster().isEmpty()) {
      joinClient = Optional.of(joinClient(joinAddresses));
    }
    node.after(random.nextLong(TICK_NANOS), this::tick);
    node.after(random.nextLong(SPACE_NANOS), this::checkSpace);
    dialAndFormBelowFloor();
    walTurn();
  }

  /**
   * A real node dials without messages to send, and proposes the first state. Above the floor,
   * messages open the connections and clients propose that state.
   */
  private void dialAndFormBelowFloor() {
    if (core.context().map().isBelowFloor()) {
      node.after(
          DIAL_NANOS,
          () -> {
            node.network().connectToAll(node);
            MetaClient.propose(node, new MetaCommand.Form(map().orElseThrow()));
            dialAndFormBelowFloor();
          });
    }
  }

  /** A client's request, on a thread of its own. */
  void serve(Consumer<KeyValueStore> request) {
    var requester =
        new Requester(
            Requester.NODE.tenant(), new Connection(OptionalLong.of(node.clock().nanos())));
    Runnable served =
        () -> Requester.binding(() -> requester).run(() -> request.accept(core.store()));
    platform.requestThreads().execute(tracing.sometimes(node, served));
  }

  /** Each request comes on a connection of its own. */
  private record Connection(OptionalLong connectedNanos) implements Requester.Client {
    @Override
    public boolean cutOffIfSlow() {
      return false;
    }
  }

  NodeComponents core() {
    return core;
  }

  /** Runs each task on a thread of its own. */
  Executor requestThreads() {
    return platform.requestThreads();
  }

  private JoinClient joinClient(List<PeerAddress> joinAddresses) {
    var self =
        new NodeCommand.NodeJoined(
            node.id(),
            NodeCommand.NodeJoined.NEXT_ORDINAL,
            node.boots(),
            node.address().toString(),
            context.scenario().machine(node.ordinal()));
    return new JoinClient(self, Optional.empty(), () -> joinAddresses, peers(), this::joined);
  }

  private void joined(ClusterState state) {
    core.join(state);
    background.execute(node::becameMember);
  }

  @Override
  public BackgroundQueues background() {
    return background;
  }

  @Override
  public PeerNetwork peers() {
    return new SimPeers(node, admission, connections);
  }

  SimConnections connections() {
    return connections;
  }

  PeerEvents peerEvents() {
    return platform.events();
  }

  SimNode node() {
    return node;
  }

  @Override
  public void syncLog() {
    while (!log.wal().idle()) {
      log.wal().doWork(node.clock().nanos());
    }
    forceInTime();
  }

  /** Stops the process in order: the log forces all that it has, and nothing else runs any more. */
  void stop() {
    try {
      log.wal().close();
      if (!isLogDamaged()) {
        membership.logClosed();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean isLogDamaged() {
    return log.damage().isPresent();
  }

  boolean hasRoom() {
    return log.hasRoom();
  }

  Optional<RaftReplica> replica(long shard) {
    return core.context().local().replicaOfShard(shard);
  }

  LocalShards local() {
    return core.context().local();
  }

  boolean knowsAllLeaders() {
    return core.shardsWithoutLeader().isEmpty();
  }

  Optional<ClusterState> map() {
    return core.context().map().state();
  }

  List<RaftReplica> replicas() {
    return replicaTurns.replicas();
  }

  /** A sign of life from another node. */
  void pulsed(long other) {
    if (!isSuspended()) {
      platform.events().pulsed(other);
    }
  }

  /**
   * Whether two processes are connected. They greet each other once, as a connection lasts until
   * one of them is suspended.
   */
  boolean connectsTo(SimProcess other) {
    if (isSuspended() || other.isSuspended()) {
      return false;
    }
    if (connections.with(other.node.id()).isEmpty()) {
      connections.broke(other.node.id()); // a real node dials only when it has noticed that
    }
    if (!connections.has(other) && !other.node.isAway() && admission.opensTo(other.admission)) {
      connections.add(other);
      platform.events().opened(other.node.id());
    }
    return connections.has(other);
  }

  /** Whether another node has refused this one, and no majority has admitted it since. */
  boolean isSuspended() {
    return admission.isSuspended();
  }

  SimulatedAdmission admission() {
    return admission;
  }

  @Override
  public Termination termination() {
    return new SimTermination(context, node, membership, background);
  }

  void receive(long from, Message message) {
    if (isSuspended()) {
      return; // it has closed the connection
    }
    core.context()
        .local()
        .replica(message.route().to())
        .ifPresent(replica -> noteChunk(replica, message));
    platform.events().received(from, List.of(message));
  }

  void receive(long from, byte[] request, Reply reply) {
    if (!isSuspended()) {
      platform.requests().handle(from, request, reply);
    }
  }

  /** A request on a connection of its own. */
  void receiveJoinRequest(
      SimProcess newcomer, long node, byte[] payload, Consumer<String> refused, Reply reply) {
    Optional<String> why = admission.turnsAway(newcomer.admission);
    if (why.isPresent()) {
      refused.accept(why.get());
    } else if (!isSuspended()) {
      platform.joinRequests().handle(node, payload, reply);
    }
  }

  /**
   * Delivers a message to this node's replica of the group, though it names another, as one that
   * was here before.
   */
  void receiveStray(Message message) {
    if (!isSuspended()) {
      replica(message.route().shard())
          .ifPresent(
              replica -> {
                noteChunk(replica, message);
                replica.deliver(message);
              });
    }
  }

  /**
   * Records a snapshot chunk that reaches the replica that it names, which a stray copy may do
   * first.
   */
  private void noteChunk(RaftReplica replica, Message message) {
    if (message instanceof Message.SnapshotChunk chunk && chunk.route().to() == replica.id()) {
      node.durabilityChecker().received(chunk);
    }
  }

  void disconnected(long other) {
    node.note("cut", Long.toUnsignedString(other));
    connections.broke(other);
    platform.events().closed(other);
  }

  @Override
  public void add(RaftReplica replica) {
    SimFailure.check(
        !isLogDamaged(), "a node without its log has no replica (safety rule D3)", replica.id());
    SimFailure.check(
        membership.level() >= FeatureLevel.OLDEST,
        "a disk is marked with the floor before a replica opens (safety rule A34)",
        replica.id());
    replicaTurns.add(replica);
    watched.put(replica, replica.status());
    wake(replica);
  }

  @Override
  public void remove(RaftReplica replica, Runnable then) {
    node.after(
        node.shortly(),
        () -> {
          replicaTurns.remove(replica);
          watched.remove(replica);
          then.run();
        });
  }

  /** Whether the log has a tombstone of a replica. */
  boolean hasTombstone(long replica) {
    return log.wal().hasTombstone(replica);
  }

  void learn(ClusterState state) {
    core.context().map().update(state);
  }

  private void checkPromises(ClusterState state) {
    Map<Long, RecoveredReplica> recovered = new HashMap<>();
    log.wal().recovered().forEach(replica -> recovered.put(replica.replica(), replica));
    for (ShardDescriptor shard : state.shards()) {
      shard.replicas().stream()
          .filter(place -> place.node() == node.id() && !hasTombstone(place.replica()))
          .map(Placement::replica)
          .forEach(
              replica ->
                  node.durabilityChecker()
                      .check(replica, Optional.ofNullable(recovered.get(replica))));
    }
  }

  @Override
  public void wake(RaftReplica replica) {
    woken.add(replica);
    if (!replicaTurnScheduled) {
      replicaTurnScheduled = true;
      node.after(node.shortly(), this::replicaTurn);
    }
  }

  private void replicaTurn() {
    replicaTurnScheduled = false;
    List<RaftReplica> turned = List.copyOf(woken);
    woken.clear();
    runReplicas(turned);
    walTurn();
  }

  private void tick() {
    runReplicas(replicaTurns.ofTick(node.clock().nanos()));
    core.tick(node.clock().nanos());
    map().ifPresent(context.history()::knows);
    List<Long> forked = local().health().own().forked();
    SimFailure.check(
        forked.isEmpty() || context.totals().counted(SimNode.IMAGES_RESTORED) > 0,
        "only an old copy of a disk makes replicas contradict each other",
        forked);
    watchLeases();
    joinClient.ifPresent(client -> client.tick(node.clock().nanos()));
    walTurn();
    node.after(TICK_NANOS + random.nextLong(MILLI), this::tick);
  }

  /** Now and then asks busy leaders for a lease: no other leader may be elected while it lasts. */
  private void watchLeases() {
    if (random.nextInt(LEASES_ONE_IN) == 0) {
      replicaTurns.replicas().stream()
          .filter(replica -> replica.leads() && !replica.status().quiet())
          .filter(replica -> !context.history().isLeaderless(replica.id()))
          .forEach(this::askForLease);
    }
  }

  private void askForLease(RaftReplica leader) {
    leader.offer(
        new PendingRead(
            PendingRead.Proof.LEASE,
            node.clock().nanos() + 100 * MILLI,
            end -> {
              if (end instanceof ReadResult.Granted(Optional<ReadResult.Lease> lease)) {
                lease.ifPresent(granted -> leased(leader, granted));
              }
            }));
  }

  private void leased(RaftReplica leader, ReadResult.Lease lease) {
    long shard = leader.shard();
    context
        .history()
        .group(shard)
        .leased(
            leader.id(),
            lease.term(),
            () -> node.replica(shard).equals(Optional.of(leader)) && leader.isLeaseValid(lease));
  }

  private void runReplicas(Collection<RaftReplica> these) {
    replicaTurns.give(these);
    these.forEach(this::watch);
  }

  private void watch(RaftReplica replica) {
    RaftStatus before = watched.get(replica);
    RaftStatus now = replica.status();
    if (before != null && now != before) {
      watched.put(replica, now);
      context.history().watched(replica.shard(), replica.id(), before, now);
    }
  }

  /** Checks the disk space as a node does; after a failure it tries again. */
  private void checkSpace() {
    try {
      log.space().check();
    } catch (IOException e) {
      node.note("no reserve", e.getMessage());
    }
    node.after(SPACE_NANOS, this::checkSpace);
  }

  private void walTurn() {
    if (!walTurnScheduled && !log.wal().idle()) {
      walTurnScheduled = true;
      node.after(forceNanos(), this::writeLog);
    }
  }

  private void writeLog() {
    if (node.disk().faults().hangs()) {
      node.after(100 * MILLI, this::writeLog);
      return;
    }
    int work = log.wal().doWork(node.clock().nanos());
    walTurnScheduled = work > 0;
    if (walTurnScheduled) {
      node.after(forceNanos(), this::writeLog);
    } else {
      forceInTime();
    }
  }

  /** Forces the log when it is due, as the log's thread does. */
  private void forceInTime() {
    long nanos = log.wal().nanosToForce(node.clock().nanos());
    if (nanos > 0 && !forceScheduled) {
      forceScheduled = true;
      node.after(
          nanos,
          () -> {
            forceScheduled = false;
            if (!walTurnScheduled) {
              writeLog();
            }
          });
    }
  }

  private long forceNanos() {
    long usual =
        random.nextInt(50) == 0 ? random.nextLong(20 * MILLI) : random.nextLong(20 * MICRO, MILLI);
    return usual + (long) (node.disk().faults().logNanos() * random.nextDouble());
  }
}
