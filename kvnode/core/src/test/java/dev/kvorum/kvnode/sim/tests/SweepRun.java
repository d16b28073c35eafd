package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.SplittingCluster.engineOf;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.engine.transfer.TransferringEngine;
import dev.kvorum.kvnode.meta.Placement;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.ReplicaContext;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.tests.SweepCase.Lag;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Runs an operation in a simulated cluster. Two runs of a setting are equal until a fault strikes.
 * So a first run notes when each step happens, and the other runs put their faults there.
 */
final class SweepRun implements AutoCloseable {

  /**
   * What a run without faults has shown.
   *
   * @param stepMillis the time of each step since the operation began
   * @param ofFirstShard the replicas that the shard with the lowest hashes ever had
   * @param ofOtherShards those of all other shards
   */
  record Plan(
      List<Integer> stepMillis, List<Placement> ofFirstShard, List<Placement> ofOtherShards) {}

  /** A copy has about eight slices, and logs are so short that a node soon needs a snapshot. */
  private static final ReplicaContext.Limits LIMITS =
      new ReplicaContext.Limits(1024, 8 << 10, 1 << 20, 4096, 512, 96 << 10, 1 << 20, 256);

  /** So a copy takes about a second, and outlasts the first checkpoint of a child. */
  private static final long NANOS_PER_BYTE = MILLI / 2;

  private static final int WRITING_MILLIS = 2_000;
  private static final int HEALING_MILLIS_MAX = 120_000;

  private final SweepCase.Setting setting;
  private final DirectedCluster cluster;
  private final SweepFaults faults;
  private final SweepClient client;
  private final SimNode spared;
  private final BooleanSupplier isDriverDone;
  private int millis;
  private int probesUntilMillis = WRITING_MILLIS;

  SweepRun(SweepCase.Setting setting) {
    this.setting = setting;
    SweptOperation operation = setting.operation();
    var shape = new Scenario.Shape(operation.nodes, operation.shardsBefore, 3, setting.engine());
    cluster = DirectedCluster.of(shape, LIMITS, DirectedCluster.WAL);
    faults = new SweepFaults(cluster, setting.lag() == Lag.NONE);
    cluster.raiseLevel();
    client = new SweepClient(cluster);
    spared =
        cluster.others(cluster.leader()).stream()
            .filter(node -> node != cluster.leaderOf(ShardDescriptor.META))
            .filter(node -> cluster.isPlaced(cluster.shard(), node))
            .findFirst()
            .orElseThrow();
    if (setting.lag() == Lag.MISSES_BEGINNING) {
      leaveBehind(spared);
    }
    cluster.nodes().forEach(node -> node.disk().faults().pretendSize(NANOS_PER_BYTE));
    isDriverDone = operation.begin(cluster);
    switch (setting.lag()) {
      case NONE -> {}
      case MISSES_BEGINNING -> {
        awaitCopy(cluster.others(spared));
        spared.disk().faults().pretendSize(0);
      }
      case FALLS_BEHIND -> {
        awaitCopy(List.of(spared));
        leaveBehind(spared);
        // So the installation of its snapshot lasts until a repair tries the files again.
        spared.disk().faults().pretendSize(2 * NANOS_PER_BYTE);
      }
    }
  }

  /** Waits until these nodes copy keys, or for two seconds, as some operations copy none. */
  private void awaitCopy(List<SimNode> nodes) {
    for (int i = 0; i < 2_000 && !nodes.stream().allMatch(SweepRun::copiesKeys); i++) {
      cluster.pass(1);
    }
  }

  private static boolean copiesKeys(SimNode node) {
    return dataReplicas(node).stream().anyMatch(replica -> engineOf(replica).isTransferring());
  }

  /** A step is any change of the map, or of a replica's phase, copy, sweep or durable state. */
  Plan plan() {
    List<Integer> stepMillis = new ArrayList<>();
    Set<Placement> ofFirst = new LinkedHashSet<>();
    Set<Placement> ofOthers = new LinkedHashSet<>();
    List<Object> before = List.of();
    while (millis < WRITING_MILLIS || trouble().isPresent()) {
      List<Object> now = observe();
      if (!now.equals(before)) {
        stepMillis.add(millis);
        for (ShardDescriptor shard : dataShards()) {
          (shard.id() == cluster.shard() ? ofFirst : ofOthers).addAll(shard.replicas());
        }
      }
      before = now;
      passOneMilli();
    }
    check();
    return new Plan(stepMillis, List.copyOf(ofFirst), List.copyOf(ofOthers));
  }

  void run(List<SweepCase.Strike> strikes, Plan plan) {
    for (SweepCase.Strike strike : strikes) {
      while (millis < plan.stepMillis().get(strike.step())) {
        passOneMilli();
      }
      victims(strike).forEach(node -> faults.strike(strike.fault(), node, places(strike, plan)));
      probesUntilMillis = Math.max(probesUntilMillis, millis + 300);
    }
    while (millis < probesUntilMillis || millis % 100 != 0 || trouble().isPresent()) {
      passOneMilli();
    }
    check();
  }

  @Override
  public void close() {
    cluster.close();
  }

  private void leaveBehind(SimNode node) {
    long last = cluster.replica(node).status().last();
    cluster.kill(node);
    while (cluster.replica(cluster.leader()).status().base() <= last) {
      cluster.write(SweepClient.probe(0));
    }
  }

  /** A majority is the nodes that don't lag. Otherwise each node gets its turn. */
  private List<SimNode> victims(SweepCase.Strike strike) {
    SimNode inTurn = cluster.node(strike.step() % cluster.nodes().size());
    return switch (strike.scope()) {
      case ONE_NODE -> List.of(inTurn);
      case MAJORITY -> cluster.others(setting.lag() == Lag.NONE ? inTurn : spared);
      case ALL_NODES -> cluster.nodes();
    };
  }

  /** The first shard is the parent of a split, and the receiver of a merge. */
  private List<Placement> places(SweepCase.Strike strike, Plan plan) {
    boolean isFirstTheSource = setting.operation() != SweptOperation.MERGE;
    boolean strikesSource = strike.fault() == SweepCase.Fault.READ_ERROR_IN_SOURCE;
    return strikesSource == isFirstTheSource ? plan.ofFirstShard() : plan.ofOtherShards();
  }

  private void passOneMilli() {
    if (millis > HEALING_MILLIS_MAX) {
      SimFailure.check(trouble().isEmpty(), "the cluster heals by itself", trouble());
    }
    if (millis < probesUntilMillis && millis % 50 == 0) {
      client.probeBothHalves();
    }
    if (millis < WRITING_MILLIS && millis % 125 == 0) {
      if (setting.operation() == SweptOperation.TRANSACTIONS) {
        client.transact();
      } else {
        client.change();
      }
    }
    cluster.pass(1);
    millis++;
    faults.runRemedies();
  }

  private List<Object> observe() {
    List<Object> seen = new ArrayList<>();
    for (SimNode node : cluster.nodes()) {
      seen.add(node.map().map(map -> map.version()));
      dataReplicas(node).forEach(replica -> seen.add(observe(replica)));
    }
    return seen;
  }

  private static List<Object> observe(RaftReplica replica) {
    TransferringEngine engine = engineOf(replica);
    return List.of(
        replica.id(),
        replica.leads(),
        replica.machine().shardState().map(ShardState::epoch),
        replica.beginsInParent(),
        replica.isEngineFree(),
        replica.machine().keyValues().orElseThrow().isNeeded(),
        replica.machine().keyValues().orElseThrow().transactions().isEmpty(),
        engine.isUnfinished(),
        engine.sourceReplica(),
        engine.progress(),
        engine.durableIndex());
  }

  /** What the cluster has yet to finish or to repair. */
  private Optional<String> trouble() {
    if (!faults.havePassed() || cluster.nodes().stream().anyMatch(n -> n.local().isEmpty())) {
      return Optional.of("a fault has not passed");
    }
    if (!isDriverDone.getAsBoolean()) {
      return Optional.of("the client of the operation has not finished");
    }
    var convergence = new ConvergenceChecker(cluster.context(), cluster.nodes());
    return cluster.nodes().stream()
        .flatMap(node -> trouble(node).stream())
        .findFirst()
        .or(() -> ConvergenceChecker.unfinished(cluster.map()))
        .or(
            () ->
                dataShards().stream()
                    .flatMap(shard -> convergence.missing(shard).stream())
                    .findFirst())
        .or(convergence::locked);
  }

  private Optional<String> trouble(SimNode node) {
    var damaged = node.local().orElseThrow().health().own().damaged();
    long placed = dataShards().stream().filter(s -> s.placeOn(node.id()).isPresent()).count();
    List<RaftReplica> replicas = dataReplicas(node);
    boolean isDone =
        damaged.isEmpty()
            && replicas.size() == placed
            && replicas.stream()
                .allMatch(
                    replica ->
                        replica.isEngineFree()
                            && engineOf(replica).mayBegin()
                            && !replica.machine().keyValues().orElseThrow().isNeeded());
    return isDone
        ? Optional.empty()
        : Optional.of(
            "node %d has %s, and the damage %s"
                .formatted(
                    node.ordinal(), replicas.stream().map(SweepRun::observe).toList(), damaged));
  }

  private void check() {
    SimFailure.check(
        cluster.shards().size() == setting.operation().shardsAfter,
        "the operation has reached its aim",
        cluster.shards());
    client.checkAllReplicas();
  }

  private List<ShardDescriptor> dataShards() {
    return cluster.map().shards().stream()
        .filter(each -> each.id() != ShardDescriptor.META)
        .toList();
  }

  private static List<RaftReplica> dataReplicas(SimNode node) {
    return node.replicas().stream().filter(each -> each.shard() != ShardDescriptor.META).toList();
  }
}
