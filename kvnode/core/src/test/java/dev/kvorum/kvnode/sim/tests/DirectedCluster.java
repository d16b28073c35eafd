package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.log.WalOptions;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.FormedCluster;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.MemberCommand;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.OperationCause;
import dev.kvorum.kvnode.meta.OperationCommand;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.balance.InitialPlacement;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.PendingRead;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.ReadResult;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.RouteTestAccess;
import dev.kvorum.kvnode.sim.RunTotals;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.Trace;
import dev.kvorum.kvnode.sim.checkers.ClusterHistory;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimNetwork;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/**
 * A whole cluster of production code that a test controls. No faults happen by themselves, and the
 * invariants are checked as in every simulation.
 */
public final class DirectedCluster implements AutoCloseable {

  /** So much log that none is compacted in tests of something else. */
  public static final ReplicaContext.Limits ROOMY =
      new ReplicaContext.Limits(1024, 4 << 20, 64 << 20, 4096, 1024, 96 << 10, 64 << 20);

  /** So little that logs are compacted all the time. */
  static final ReplicaContext.Limits TIGHT =
      new ReplicaContext.Limits(1024, 4 << 10, 256 << 10, 1024, 256, 96 << 10, 64 << 10);

  public static final WalOptions WAL = wal(SyncPolicy.ALWAYS);

  private static final long TIMEOUT_NANOS = 60 * SECOND;

  private final SimContext context;
  private final SimNetwork network;
  private final SplittableRandom machines;
  private final List<SimNode> nodes = new ArrayList<>();
  private final BootstrapRecord record;
  private final ClusterState formed;

  DirectedCluster(Scenario scenario) {
    this(SimContext.of(scenario, Trace.SILENT));
  }

  DirectedCluster(SimContext context) {
    this(context, FeatureLevel.OLDEST);
    nodes.forEach(this::boot);
  }

  private DirectedCluster(SimContext context, int level) {
    this.context = context;
    Scenario scenario = context.scenario();
    var random = new SplittableRandom(scenario.streams().seed());
    network = new SimNetwork(context, random.split(), nodes);
    for (int i = 0; i < scenario.shape().nodes(); i++) {
      nodes.add(new SimNode(context, network, i, random.split()));
    }
    machines = random;
    record = scenario.shape().formedBy(nodes, new UUID(1, 2));
    formed = FormedCluster.atLevel(ClusterMap.initialState(record), level);
  }

  /** The disks of a cluster one level below the floor. No node runs yet. */
  static DirectedCluster belowFloor(Scenario.Shape shape) {
    var context = SimContext.of(Scenario.calm(shape, ROOMY, WAL), Trace.SILENT);
    var cluster = new DirectedCluster(context, FeatureLevel.OLDEST - 1);
    cluster.nodes.forEach(node -> node.formWithOldRelease(cluster.formed));
    return cluster;
  }

  public static DirectedCluster ofThree(ReplicaContext.Limits limits) {
    return of(new Scenario.Shape(3, 1, 3, EngineKind.MEMORY), limits, WAL);
  }

  public static DirectedCluster ofOne(EngineKind engine, ReplicaContext.Limits limits) {
    return of(new Scenario.Shape(1, 1, 1, engine), limits, WAL);
  }

  static DirectedCluster of(Scenario.Shape shape, ReplicaContext.Limits limits, WalOptions wal) {
    return new DirectedCluster(Scenario.calm(shape, limits, wal));
  }

  static WalOptions wal(SyncPolicy sync) {
    return new WalOptions(16 << 10, 16 << 10, 2 << 10, 1, sync);
  }

  // The nodes.

  List<SimNode> nodes() {
    return nodes;
  }

  SimNode node(int ordinal) {
    return nodes.get(ordinal);
  }

  public void boot(SimNode node) {
    node.boot(record);
  }

  /** One more machine, with an empty disk and nothing that runs. */
  SimNode add() {
    var added = new SimNode(context, network, nodes.size(), machines.split());
    nodes.add(added);
    return added;
  }

  /** Starts a node that asks all others to join, unless its disk belongs to the cluster. */
  void join(SimNode node) {
    node.join(others(node).stream().map(SimNode::address).toList());
  }

  void losePower(SimNode node) {
    node.die(node.disk()::crash);
    disconnect(node);
  }

  public void kill(SimNode node) {
    node.die(node.disk()::kill);
    disconnect(node);
  }

  public List<SimNode> others(SimNode than) {
    return nodes.stream().filter(node -> node != than).toList();
  }

  /** The only data shard, or the first of several. */
  long shard() {
    return shards().getFirst().id();
  }

  /** The shard of a key, by the newest map. */
  long owner(byte[] key) {
    return map().shardsOf(ClusterState.DEFAULT_KEYSPACE).stream()
        .filter(shard -> shard.range().contains(PartitionKey.hash(key)))
        .findFirst()
        .orElseThrow()
        .id();
  }

  ClusterState formed() {
    return formed;
  }

  List<ShardDescriptor> shards() {
    return map().shardsOf(ClusterState.DEFAULT_KEYSPACE);
  }

  public RaftReplica replica(SimNode node) {
    return node.replica(shard()).orElseThrow();
  }

  SimContext context() {
    return context;
  }

  RunTotals totals() {
    return context.totals();
  }

  public ClusterHistory history() {
    return context.history();
  }

  // The network.

  public void cut(SimNode one, SimNode other) {
    network.cutBothWays(one, other);
  }

  public void mend(SimNode one, SimNode other) {
    network.mendBothWays(one, other);
  }

  public void isolate(SimNode node) {
    others(node).forEach(other -> cut(node, other));
  }

  void rejoin(SimNode node) {
    others(node).forEach(other -> mend(node, other));
  }

  public SimNetwork network() {
    return network;
  }

  private void disconnect(SimNode node) {
    others(node).forEach(other -> network.disconnect(node, other));
  }

  // Time.

  public long now() {
    return context.now();
  }

  public void pass(long millis) {
    context.events().runUntil(context.now() + millis * MILLI);
  }

  /** Lets a tenth of a millisecond pass. */
  void step() {
    context.events().runUntil(context.now() + MILLI / 10);
  }

  /** Lets time pass in small steps until a condition holds. */
  void until(String what, BooleanSupplier so) {
    long deadline = context.now() + TIMEOUT_NANOS;
    while (!so.getAsBoolean()) {
      SimFailure.check(context.now() < deadline, "it never comes to this: " + what);
      step();
    }
  }

  /** The node that leads the first data shard with a majority behind it. */
  public SimNode leader() {
    return leaderOf(shard());
  }

  public SimNode leaderOf(long shard) {
    until("a leader of shard " + shard, () -> leading(shard).isPresent());
    return leading(shard).orElseThrow();
  }

  Optional<SimNode> leading(long shard) {
    return nodes.stream()
        .filter(
            node ->
                node.replica(shard).isPresent()
                    && node.replica(shard).get().leads()
                    && context.history().group(shard).leadsNow(node.replica(shard).get().id()))
        .findFirst();
  }

  /** Makes a node the leader of the first data shard, as soon as it has all of the log. */
  void transferLeadership(SimNode to) {
    until(
        "a transfer to node " + to.ordinal(),
        () -> {
          if (replica(to).leads()) {
            return true;
          }
          leading(shard())
              .ifPresent(
                  leader ->
                      replica(leader)
                          .transferLeadership(java.util.OptionalLong.of(replica(to).id())));
          pass(50);
          return replica(to).leads();
        });
  }

  /** Waits until all running replicas have applied everything that was committed. */
  void untilConverged() {
    var convergenceChecker = new ConvergenceChecker(context, nodes);
    for (ShardDescriptor shard : shards()) {
      until("a whole shard", () -> convergenceChecker.missing(shard.id()).isEmpty());
      convergenceChecker.check(shard.id());
    }
  }

  // Requests.

  /** Offers a write and returns at once; the list gets its result, if there ever is one. */
  List<WriteResult> offer(SimNode at, long shard, Command command) {
    List<WriteResult> ends = new ArrayList<>();
    long deadline = at.clock().nanos() + 5 * SECOND;
    boolean taken =
        at.replica(shard).orElseThrow().offer(PendingWrite.of(command, deadline, ends::add));
    SimFailure.check(taken, "the write is taken");
    return ends;
  }

  /** Writes at the node of the leader, and waits for the outcome. */
  Outcome.OfWrite write(Command command) {
    return write(leader(), command);
  }

  /** Writes as a client of this node does. */
  Outcome.OfWrite write(SimNode at, Command command) {
    return ask(
        at, (store, deadline) -> store.write(ClusterState.DEFAULT_KEYSPACE, command, deadline));
  }

  /** A request of a client of this node, with its deadline. */
  public <T> T ask(SimNode at, BiFunction<KeyValueStore, Long, T> request) {
    List<T> outcomes = begin(at, request);
    until("an answer", () -> !outcomes.isEmpty());
    return outcomes.getFirst();
  }

  /** The same without waiting; the list gets the answer. */
  <T> List<T> begin(SimNode at, BiFunction<KeyValueStore, Long, T> request) {
    List<T> outcomes = new ArrayList<>();
    at.serve(store -> outcomes.add(request.apply(store, at.clock().nanos() + 5 * SECOND)));
    return outcomes;
  }

  /** Forms the cluster in meta, and waits until it has the newest feature level. */
  void raiseLevel() {
    registerFirstStarts();
    until(
        "the newest level",
        () ->
            nodes.stream()
                .allMatch(node -> node.map().orElseThrow().level() == FeatureLevel.NEWEST));
  }

  /** Restarts all nodes at once, with the release that knows no higher feature level. */
  void restartWith(int level) {
    nodes.forEach(this::kill);
    nodes.forEach(node -> node.install(level));
    nodes.forEach(this::boot);
  }

  /** Makes a keyspace with three replicas of each shard, and doesn't wait for it. */
  void createKeyspace(String name, int shards, KeyspaceMode mode, LongPredicate isReachable) {
    List<List<Long>> places =
        new InitialPlacement(map(), isReachable).choose(shards, 3).orElseThrow();
    createKeyspace(name, EngineKind.MEMORY, places, mode);
  }

  void createKeyspace(String name, EngineKind engine, List<List<Long>> places, KeyspaceMode mode) {
    propose(
        new KeyspaceCommand.Create(
            name,
            engine,
            places.stream().map(KeyspaceCommand.ShardNodes::new).toList(),
            0,
            0,
            0,
            1_000_000,
            mode,
            HistoryKeeps.KEYS));
  }

  boolean isServing(String keyspace) {
    return map().keyspace(keyspace).isPresent() && !map().isFounding(keyspace);
  }

  /** Registers a node's start in meta, as the node itself would, and waits until all nodes know. */
  void registerStart(SimNode booted) {
    proposeStart(booted, booted.boots());
    pass(1_000);
  }

  /** Registers the first start of each node in meta, also of one that was restarted since. */
  public void registerFirstStarts() {
    nodes.forEach(node -> proposeStart(node, 1));
  }

  private void proposeStart(SimNode node, long boot) {
    propose(new MetaCommand.Form(formed));
    propose(
        new NodeCommand.NodeBooted(
            node.id(),
            boot,
            node.address().toString(),
            context.scenario().machine(node.ordinal())));
  }

  /** Whether the map has a replica of the shard on this node. */
  boolean isPlaced(long shard, SimNode node) {
    return map().shard(shard).orElseThrow().placeOn(node.id()).isPresent();
  }

  /** A node on which the map has no replica of the shard. */
  SimNode spareFor(long shard) {
    return nodes.stream().filter(node -> !isPlaced(shard, node)).findFirst().orElseThrow();
  }

  /** Begins to move a replica as soon as its shard has no step under way. */
  void beginMove(long shard, SimNode from, SimNode to) {
    until("no step is under way", () -> map().shard(shard).orElseThrow().isSettled());
    long epoch = map().shard(shard).orElseThrow().epoch();
    propose(
        new MemberCommand.BeginMove(
            shard, epoch, from.id(), to.id(), OperationCause.ASKED, "asked", 0));
  }

  void propose(MetaCommand command) {
    List<WriteResult> ends = new ArrayList<>();
    SimNode leader = leaderOf(ShardDescriptor.META);
    leader
        .replica(ShardDescriptor.META)
        .orElseThrow()
        .offer(
            new PendingWrite(
                MetaJson.encode(command),
                PendingWrite.DiskSpace.FREED,
                leader.clock().nanos() + 5 * SECOND,
                ends::add));
    until("meta has it", () -> !ends.isEmpty());
  }

  /** The newest map that any node has. */
  public ClusterState map() {
    return ConvergenceChecker.newest(nodes).orElse(formed);
  }

  /** Asks for a number of shards; the coordinator then splits and merges. */
  public void reshard(int shards) {
    reshard(ClusterState.DEFAULT_KEYSPACE, shards);
  }

  void reshard(String keyspace, int shards) {
    propose(new OperationCommand.WantShards(keyspace, shards, "asked", OperationImpact.NONE, 0));
  }

  /** The value of a key in the engine of its shard's leader. */
  Outcome.OfRead find(String key) {
    byte[] bytes = SimClient.bytes(key);
    long shard = owner(bytes);
    return RouteTestAccess.find(leaderOf(shard).replica(shard).orElseThrow(), bytes).orElseThrow();
  }

  /** The value of a key in a node's engine, however old it is. */
  Outcome.OfRead readLocally(SimNode at, String key) {
    return RouteTestAccess.find(replica(at), SimClient.bytes(key)).orElseThrow();
  }

  /** Asks a replica whether a read may use its engine; the list gets the answer. */
  List<ReadResult> offerRead(SimNode at, PendingRead.Proof proof) {
    List<ReadResult> ends = new ArrayList<>();
    boolean taken =
        replica(at).offer(new PendingRead(proof, at.clock().nanos() + 5 * SECOND, ends::add));
    SimFailure.check(taken, "the read is taken");
    return ends;
  }

  @Override
  public void close() {
    nodes.forEach(node -> node.die(() -> {}));
    nodes.forEach(node -> node.engines().wipe());
  }
}
