package dev.kvorum.kvnode.sim;

import static dev.kvorum.kvnode.sim.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.EventQueue.SECOND;

import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.kvnode.meta.BootstrapRecord;
import dev.kvorum.kvnode.meta.ClusterMap;
import dev.kvorum.kvnode.meta.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * One run of a whole cluster of production nodes on one thread, by one seed. Only threads, clock,
 * disk and network are simulated.
 */
final class Simulation {

  static final long REQUESTS_AFTER_FAULTS_NANOS = 5 * SECOND;
  private static final long HEALING_NANOS_MAX = 60 * SECOND;
  private static final int LOCK_CLIENTS = 3;
  private static final int BATCH_CLIENTS = 2;
  private static final int WATCHING_CLIENTS = 2;
  private static final int WRITER_CLIENTS = 10;

  private final SimContext context;
  private final List<SimNode> nodes = new ArrayList<>();
  private final List<SimClient> clients = new ArrayList<>();
  private final List<LockClient> lockClients = new ArrayList<>();
  private final List<BatchClient> batchClients = new ArrayList<>();
  private final List<WatchingClient> watchingClients = new ArrayList<>();
  private final List<WriterClient> writerClients = new ArrayList<>();
  private final ClusterState formed;
  private Optional<KeyspaceClient> keyspaceClient = Optional.empty();
  private Optional<LeaderlessClients> leaderlessClients = Optional.empty();
  private Optional<CutClient> cutClient = Optional.empty();
  private Optional<RestoreClient> restoreClient = Optional.empty();
  private Optional<RangeClient> rangeClient = Optional.empty();
  private Optional<DamageDrill> damageDrill = Optional.empty();
  private Optional<ZoneDrill> zoneDrill = Optional.empty();
  private final Nemesis nemesis;
  private final Recorder recorder;

  private Simulation(Scenario scenario, Appendable text) {
    context = SimContext.of(scenario, text);
    var random = new SplittableRandom(scenario.seed() ^ 0x5eed);
    var network = new SimNetwork(context, random.split(), nodes);
    for (int i = 0; i < scenario.shape().nodes(); i++) {
      nodes.add(new SimNode(context, network, i, random.split()));
    }
    BootstrapRecord record =
        scenario.shape().formedBy(nodes, new UUID(random.nextLong(), random.nextLong()));
    formed = ClusterMap.initialState(record);
    nemesis = new Nemesis(context, network, nodes, record, random.split());
    if (scenario.hasAdministrator() && random.nextInt(3) == 0) {
      var another = new SimNode(context, network, nodes.size(), random.split());
      nodes.add(another);
      nemesis.letJoin(another, random.nextLong(scenario.nanos() / 2));
    }
    recorder = new Recorder(context::now);
    for (int i = 0; i < scenario.clients(); i++) {
      clients.add(new SimClient(i + 1, context, nodes, recorder, random.split()));
    }
    if (scenario.hasLocks() || scenario.hasWatches()) {
      var locks = new LockClient.Locks();
      for (int i = 0; i < LOCK_CLIENTS; i++) {
        lockClients.add(new LockClient(context, sender("lock" + i, random), locks, random.split()));
      }
      if (scenario.hasSlowReads()) {
        new LockReader(context, nodes, locks, random.split()).begin();
      }
      var counters = new BatchClient.Counters();
      for (int i = 0; i < BATCH_CLIENTS; i++) {
        batchClients.add(
            new BatchClient(context, sender("batch" + i, random), counters, random.split()));
      }
    }
    if (scenario.hasLocks()) {
      new RollingUpgrade(context, nodes, nemesis, random.split()).begin();
    }
    new MetaClient(context, nodes, formed, random.split()).begin();
    if (scenario.hasAdministrator()) {
      var administrator = new SimAdministrator(context, nodes, formed, random.split());
      administrator.begin();
      network.onLateHold(
          scenario.hasReshardsDuringHolds() ? administrator::reshard : nemesis::disturbCut);
    }
    if (scenario.hasKeyspaces()) {
      keyspaceClient = Optional.of(new KeyspaceClient(context, nodes, random.split()));
    }
    if (scenario.hasWatches()) {
      for (int i = 0; i < WATCHING_CLIENTS; i++) {
        watchingClients.add(new WatchingClient(context, nodes, random.split()));
      }
    }
    if (scenario.hasLeaderless()) {
      leaderlessClients = Optional.of(new LeaderlessClients(context, nodes, random.split()));
    }
    for (int i = 0; scenario.hasWriters() && i < WRITER_CLIENTS; i++) {
      writerClients.add(new WriterClient(i, context, nodes, random.split()));
    }
    if (scenario.hasBackups()) {
      cutClient = Optional.of(new CutClient(context, nodes, random.split()));
      restoreClient = Optional.of(new RestoreClient(context, nodes, random.split()));
    }
    if (scenario.hasWriters()) {
      rangeClient = Optional.of(new RangeClient(context, nodes, random.split()));
    }
    if (scenario.hasComparisons()) {
      new ComparisonClient(context, nodes, random.split(), nemesis::hasLostNoNode).begin();
      damageDrill = Optional.of(new DamageDrill(context, nodes, network, random.split()));
    }
    if (scenario.hasMachines()) {
      new ZoneClient(context, nodes, random.split()).begin();
      zoneDrill = Optional.of(new ZoneDrill(context, nodes, network, random.split()));
    }
    if (scenario.hasFills()) {
      FillClient.begin(context, nodes, random.split());
    }
  }

  private WriteSender sender(String client, SplittableRandom random) {
    return new WriteSender(client, ClusterState.DEFAULT_KEYSPACE, context, nodes, random.split());
  }

  /** The totals of a run, and the digest of all its events. */
  record Result(RunTotals totals, long digest) {}

  /**
   * Runs a scenario to its end; throws if an invariant is violated.
   *
   * @param text gets a readable trace, or {@link Trace#SILENT}
   */
  static Result run(Scenario scenario, Appendable text) {
    return new Simulation(scenario, text).run();
  }

  private Result run() {
    try {
      nemesis.begin();
      clients.forEach(SimClient::begin);
      lockClients.forEach(LockClient::begin);
      batchClients.forEach(BatchClient::begin);
      writerClients.forEach(WriterClient::begin);
      keyspaceClient.ifPresent(KeyspaceClient::begin);
      watchingClients.forEach(WatchingClient::begin);
      leaderlessClients.ifPresent(LeaderlessClients::begin);
      cutClient.ifPresent(CutClient::begin);
      restoreClient.ifPresent(RestoreClient::begin);
      rangeClient.ifPresent(RangeClient::begin);
      context.events().runUntil(context.scenario().nanos() / 20);
      nodes.forEach(node -> node.disk().faults().honesty(context.scenario().disks()));
      context.events().runUntil(context.scenario().nanos());
      heal();
      new RunChecker(context, nodes).of(recorder);
      leaderlessClients.ifPresent(client -> client.check(nemesis.hasLostNoNode()));
      zoneDrill.ifPresent(ZoneDrill::run);
      damageDrill.filter(_ -> nemesis.hasLostNoNode()).ifPresent(DamageDrill::run);
      context.totals().ran(context.now(), context.events().announced());
      return new Result(context.totals(), context.trace().digest());
    } catch (SimFailure | RuntimeException e) {
      throw SimFailure.at(context.now(), e);
    } finally {
      nodes.forEach(node -> node.die(() -> {}));
      nodes.forEach(node -> node.engines().wipe());
    }
  }

  /**
   * Ends the faults and, after a while, the requests. Then all replicas must converge. Requests go
   * on for longer if the faults have let hardly any commit.
   */
  private void heal() {
    nemesis.stop();
    long healed = context.now();
    do {
      context.events().runUntil(context.now() + REQUESTS_AFTER_FAULTS_NANOS);
    } while (!RunChecker.hasCommittedEnough(context.totals())
        && context.now() < healed + HEALING_NANOS_MAX);
    clients.forEach(SimClient::stop);
    lockClients.forEach(LockClient::stop);
    batchClients.forEach(BatchClient::stop);
    writerClients.forEach(WriterClient::stop);
    keyspaceClient.ifPresent(KeyspaceClient::stop);
    watchingClients.forEach(WatchingClient::settle);
    leaderlessClients.ifPresent(LeaderlessClients::stop);
    cutClient.ifPresent(CutClient::stop);
    restoreClient.ifPresent(RestoreClient::stop);
    rangeClient.ifPresent(RangeClient::stop);
    context.heldRequests().awaitEnd();
    var convergenceChecker = new ConvergenceChecker(context, nodes);
    long deadline = context.now() + HEALING_NANOS_MAX;
    Optional<String> missing = missing(convergenceChecker);
    while (missing.isPresent()) {
      SimFailure.check(
          context.now() < deadline, "a healed cluster becomes whole again: " + missing.get());
      context.events().runUntil(context.now() + 200 * MILLI);
      missing = missing(convergenceChecker);
    }
    // Some may have met no operation of a quiet node yet.
    nodes.forEach(node -> node.disk().faults().cancel());
    ConvergenceChecker.newestMap(nodes).shards().stream()
        .filter(shard -> !ConvergenceChecker.newestMap(nodes).isLeaderless(shard))
        .forEach(shard -> convergenceChecker.check(shard.id()));
  }

  private Optional<String> missing(ConvergenceChecker convergenceChecker) {
    ClusterState map = ConvergenceChecker.newestMap(nodes);
    return map.shards().stream()
        .flatMap(shard -> convergenceChecker.missing(shard).stream())
        .findFirst()
        .or(() -> nemesis.hasLostNoNode() ? ConvergenceChecker.unfinished(map) : Optional.empty())
        .or(() -> new RunChecker(context, nodes).unreadable())
        .or(convergenceChecker::full)
        .or(convergenceChecker::refused)
        .or(convergenceChecker::expired)
        .or(
            () ->
                watchingClients.stream().flatMap(client -> client.missing().stream()).findFirst());
  }
}
