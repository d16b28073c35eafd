package dev.kvorum.kvnode.sim;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.sim.checkers.ChangeSequences;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.checkers.ReservationChecker;
import dev.kvorum.kvnode.sim.checkers.RunChecker;
import dev.kvorum.kvnode.sim.clients.BatchClient;
import dev.kvorum.kvnode.sim.clients.ComparisonClient;
import dev.kvorum.kvnode.sim.clients.CutClient;
import dev.kvorum.kvnode.sim.clients.FillClient;
import dev.kvorum.kvnode.sim.clients.HistoryClient;
import dev.kvorum.kvnode.sim.clients.HistoryKeepsClient;
import dev.kvorum.kvnode.sim.clients.IncrementClient;
import dev.kvorum.kvnode.sim.clients.KeptTtlClient;
import dev.kvorum.kvnode.sim.clients.KeyspaceClient;
import dev.kvorum.kvnode.sim.clients.LeaderlessClients;
import dev.kvorum.kvnode.sim.clients.LockClient;
import dev.kvorum.kvnode.sim.clients.LockReader;
import dev.kvorum.kvnode.sim.clients.MetaClient;
import dev.kvorum.kvnode.sim.clients.RangeClient;
import dev.kvorum.kvnode.sim.clients.RenewingClient;
import dev.kvorum.kvnode.sim.clients.RestoreClient;
import dev.kvorum.kvnode.sim.clients.SimAdministrator;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.clients.StrandedWaiters;
import dev.kvorum.kvnode.sim.clients.TransactionClient;
import dev.kvorum.kvnode.sim.clients.WaitSender;
import dev.kvorum.kvnode.sim.clients.WatchingClient;
import dev.kvorum.kvnode.sim.clients.WriteSender;
import dev.kvorum.kvnode.sim.clients.WriterClient;
import dev.kvorum.kvnode.sim.clients.ZoneClient;
import dev.kvorum.kvnode.sim.faults.DamageDrill;
import dev.kvorum.kvnode.sim.faults.LossAdministrator;
import dev.kvorum.kvnode.sim.faults.Nemesis;
import dev.kvorum.kvnode.sim.faults.RebuildDrill;
import dev.kvorum.kvnode.sim.faults.RollingUpgrade;
import dev.kvorum.kvnode.sim.faults.ZoneDrill;
import dev.kvorum.kvnode.sim.returns.ReturnedRun;
import dev.kvorum.kvnode.sim.standbys.MirroredRun;
import dev.kvorum.kvnode.sim.tests.AgedRun;
import dev.kvorum.kvnode.sim.users.TwoUsers;
import dev.kvorum.kvnode.sim.world.SimNetwork;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * One run of a whole cluster of production nodes on one thread, by one seed. Only threads, clock,
 * disk and network are simulated.
 */
public final class Simulation {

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
  private Optional<LossAdministrator> lossAdministrator = Optional.empty();
  private Optional<StrandedWaiters> waiters = Optional.empty();
  private Optional<TwoUsers> users = Optional.empty();
  private final SimNetwork network;
  private final Nemesis nemesis;
  private final Recorder recorder;

  private Simulation(Scenario scenario, Appendable text) {
    context = SimContext.of(scenario, text);
    SplittableRandom world = random("world");
    network = new SimNetwork(context, world.split(), nodes);
    for (int i = 0; i < scenario.shape().nodes(); i++) {
      nodes.add(new SimNode(context, network, i, world.split()));
    }
    BootstrapRecord record =
        scenario.shape().formedBy(nodes, new UUID(world.nextLong(), world.nextLong()));
    formed = scenario.firstState(record);
    nemesis = new Nemesis(context, network, nodes, record, random("nemesis"));
    if (has(Feature.JOINING_NODE)) {
      var another = new SimNode(context, network, nodes.size(), world.split());
      nodes.add(another);
      nemesis.letJoin(another, world.nextLong(scenario.nanos() / 2));
    }
    nodes.forEach(node -> node.disk().faults().pretendSize(scenario.nanosPerByte()));
    recorder = new Recorder(context::now);
    addClients();
    addAdministrators();
  }

  private void addClients() {
    for (int i = 1; i <= context.scenario().clients(); i++) {
      clients.add(new SimClient(i, context, nodes, recorder, random("client " + i)));
    }
    if (has(Feature.LOCKS) || has(Feature.WATCHES)) {
      addLockAndBatchClients(random("locks"));
    }
    if (has(Feature.WATCHES)) {
      new HistoryClient(context, nodes, random("history")).begin();
      for (int i = 0; i < WATCHING_CLIENTS; i++) {
        watchingClients.add(
            new WatchingClient(context, nodes, random("watch " + i), Optional.empty()));
      }
    }
    if (has(Feature.FULL_HISTORY)) {
      var sequences = new ChangeSequences(context);
      watchingClients.add(
          new WatchingClient(context, nodes, random("all changes"), Optional.of(sequences)));
      new HistoryKeepsClient(context, nodes, random("history keeps")).begin();
      new RenewingClient(context, sender("renewals", random("renewal sender")), random("renewals"))
          .begin();
      new IncrementClient(context, nodes, sequences, random("increments")).begin();
    }
    if (has(Feature.LEADERLESS)) {
      leaderlessClients = Optional.of(new LeaderlessClients(context, nodes, random("leaderless")));
    }
    if (has(Feature.WRITERS)) {
      for (int i = 0; i < WRITER_CLIENTS; i++) {
        writerClients.add(new WriterClient(i, context, nodes, random("writer " + i)));
      }
      rangeClient = Optional.of(new RangeClient(context, nodes, random("ranges")));
    }
    if (context.scenario().isShared()) {
      users = Optional.of(new TwoUsers(context, nodes, random("users")));
    }
  }

  private void addLockAndBatchClients(SplittableRandom random) {
    var locks = new LockClient.Locks();
    for (int i = 0; i < LOCK_CLIENTS; i++) {
      lockClients.add(new LockClient(context, sender("lock" + i, random), locks, random.split()));
    }
    if (has(Feature.WAITERS)) {
      addWaiters(locks, random("waiters"));
    }
    if (has(Feature.SLOW_READS)) {
      new LockReader(context, nodes, locks, random("lock reader")).begin();
    }
    var counters = new BatchClient.Counters();
    for (int i = 0; i < BATCH_CLIENTS; i++) {
      batchClients.add(
          new BatchClient(context, sender("batch" + i, random), counters, random.split()));
    }
  }

  private void addWaiters(LockClient.Locks locks, SplittableRandom random) {
    var waits = new WaitSender(context, nodes, random.split());
    for (int i = 0; i < LOCK_CLIENTS; i++) {
      lockClients.add(
          new LockClient(context, sender("waiter" + i, random), locks, random.split())
              .waitingBy(waits));
    }
    waiters =
        Optional.of(new StrandedWaiters(context, sender("awaited", random), waits, random.split()));
  }

  private void addAdministrators() {
    if (has(Feature.UPGRADE)) {
      new RollingUpgrade(context, nodes, nemesis, random("upgrade")).begin(formed);
    }
    new MetaClient(context, nodes, formed, random("meta")).begin();
    var administrator = new SimAdministrator(context, nodes, formed, random("administrator"));
    if (has(Feature.ADMINISTRATOR)) {
      administrator.begin();
    }
    network.onLateHold(
        has(Feature.RESHARDS_DURING_HOLDS) ? administrator::reshard : nemesis::disturbCut);
    if (has(Feature.KEYSPACES)) {
      keyspaceClient = Optional.of(new KeyspaceClient(context, nodes, random("keyspaces")));
    }
    if (has(Feature.BACKUPS)) {
      cutClient = Optional.of(new CutClient(context, nodes, random("cuts")));
      restoreClient = Optional.of(new RestoreClient(context, nodes, random("restores")));
    }
    if (has(Feature.FILLS)) {
      FillClient.begin(context, nodes, random("fills"));
    }
    if (has(Feature.COMPARISONS)) {
      new ComparisonClient(context, nodes, random("comparisons")).begin();
    }
    if (has(Feature.LOST_SHARDS)) {
      lossAdministrator =
          Optional.of(new LossAdministrator(context, nodes, nemesis, random("lost shards")));
    }
    if (has(Feature.ZONES)) {
      new ZoneClient(context, nodes, random("zones")).begin();
    }
  }

  private boolean has(Feature feature) {
    return context.scenario().has(feature);
  }

  private SplittableRandom random(String part) {
    return context.scenario().random(part);
  }

  private WriteSender sender(String client, SplittableRandom random) {
    return new WriteSender(client, ClusterState.DEFAULT_KEYSPACE, context, nodes, random.split());
  }

  /** The totals of a run, and the digest of all its events. */
  public record Result(RunTotals totals, long digest) {}

  /**
   * Runs a scenario to its end; throws if an invariant is violated.
   *
   * @param text gets a readable trace, or {@link Trace#SILENT}
   */
  public static Result run(Scenario scenario, Appendable text) {
    return DrawnStepSizes.during(
        scenario.streams(),
        () ->
            scenario.skipsTime()
                ? runWithSkips(SimContext.of(scenario, text))
                : new Simulation(scenario, text).run());
  }

  private static Result runWithSkips(SimContext context) {
    try {
      switch (context.scenario().streams().kind()) {
        case AGED -> AgedRun.run(context);
        case RETURNED -> ReturnedRun.run(context);
        default -> MirroredRun.run(context);
      }
      return resultOf(context);
    } catch (SimFailure | RuntimeException e) {
      throw SimFailure.at(context.now(), e);
    }
  }

  private static Result resultOf(SimContext context) {
    context.totals().ran(context.events().simulatedNanos(), context.events().announced());
    return new Result(context.totals(), context.trace().digest());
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
      waiters.ifPresent(StrandedWaiters::begin);
      lossAdministrator.ifPresent(LossAdministrator::begin);
      users.ifPresent(TwoUsers::begin);
      if (has(Feature.TRANSACTIONS)) {
        TransactionClient.begin(context, nodes, random("transactions"));
      }
      if (has(Feature.KEPT_TTLS)) {
        new KeptTtlClient(context, nodes, random("kept TTLs")).begin();
      }
      context.events().runUntil(context.scenario().nanos() / 20);
      nodes.forEach(node -> node.disk().faults().honesty(context.scenario().disks()));
      context.events().runUntil(context.scenario().nanos());
      heal();
      new RunChecker(context, nodes).of(recorder);
      lossAdministrator.ifPresent(LossAdministrator::check);
      leaderlessClients.ifPresent(client -> client.check(nemesis.hasLostNoReplica()));
      users.ifPresent(TwoUsers::drill);
      if (has(Feature.ZONES) && nemesis.hasLostNoNode()) {
        new ZoneDrill(context, nodes, network, random("zone drill")).run();
      }
      if (has(Feature.COMPARISONS) && nemesis.hasLostNoNode()) {
        new DamageDrill(context, nodes, network, random("damage drill")).run();
      } else if (has(Feature.LARGE_DATA) && nemesis.hasLostNoNode()) {
        new RebuildDrill(context, nodes, nemesis, random("rebuild drill")).run();
      }
      watchingClients.forEach(WatchingClient::stop);
      new ReservationChecker(context, nodes).check();
      return resultOf(context);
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
    if (context.scenario().isMostlyResharded()) { // slow copies serve only to meet the faults
      nodes.forEach(node -> node.disk().faults().pretendSize(0));
    }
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
    waiters.ifPresent(StrandedWaiters::stop);
    context.heldRequests().awaitEnd();
    var convergenceChecker = new ConvergenceChecker(context, nodes);
    long deadline = context.now() + context.scenario().withTimeForCopies(HEALING_NANOS_MAX);
    Optional<String> missing = missing(convergenceChecker);
    while (missing.isPresent()) {
      SimFailure.check(
          context.now() < deadline,
          "a healed cluster becomes whole again: " + missing.get(),
          nodes.stream()
              .flatMap(node -> node.clusterView().stream())
              .map(ObservedCluster::waiting)
              .toList());
      context.events().runUntil(context.now() + 200 * MILLI);
      missing = missing(convergenceChecker);
    }
    // Some may have met no operation of a quiet node yet.
    nodes.forEach(node -> node.disk().faults().cancel());
    ClusterState map = ConvergenceChecker.newestMap(nodes);
    ConvergenceChecker.shardsThatCanServe(map)
        .filter(shard -> !map.isLeaderless(shard))
        .forEach(shard -> convergenceChecker.check(shard.id()));
  }

  private Optional<String> missing(ConvergenceChecker convergenceChecker) {
    ClusterState map = ConvergenceChecker.newestMap(nodes);
    return nemesis
        .unrepaired()
        .or(() -> lossAdministrator.flatMap(LossAdministrator::unfinished))
        .or(
            () ->
                ConvergenceChecker.shardsThatCanServe(map)
                    .flatMap(shard -> convergenceChecker.missing(shard).stream())
                    .findFirst())
        .or(() -> nemesis.hasLostNoNode() ? ConvergenceChecker.unfinished(map) : Optional.empty())
        .or(() -> new RunChecker(context, nodes).unreadable())
        .or(convergenceChecker::full)
        .or(convergenceChecker::refused)
        .or(convergenceChecker::expired)
        .or(convergenceChecker::locked)
        .or(() -> waiters.flatMap(StrandedWaiters::missing))
        .or(
            () ->
                watchingClients.stream().flatMap(client -> client.missing().stream()).findFirst());
  }
}
