package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.SplittingCluster.engineOf;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.engine.transfer.TransferringEngine;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.FinishedOperation;
import dev.kvorum.kvnode.meta.OperationCause;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.tests.SweepCase.Lag;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Runs an operation in a simulated cluster. Two runs of a setting are equal until a fault strikes.
 * So a first run notes when each step happens, and the other runs put their faults there.
 */
final class SweepRun implements AutoCloseable {

  /**
   * What a run without faults has shown.
   *
   * @param ofFirstShard the replicas that the shard with the lowest hashes ever had
   * @param ofOtherShards those of all other shards
   */
  record Plan(List<Step> steps, List<Placement> ofFirstShard, List<Placement> ofOtherShards) {}

  /**
   * @param millis since the operation began
   * @param node the ordinal of the node that takes the step
   */
  record Step(int millis, int node) {}

  /** A copy has about eight slices, and logs are so short that a node soon needs a snapshot. */
  private static final ReplicaContext.Limits LIMITS =
      new ReplicaContext.Limits(1024, 8 << 10, 1 << 20, 4096, 512, 96 << 10, 1 << 20, 256);

  /** So a copy takes about a second, and outlasts the first checkpoint of a child. */
  private static final long NANOS_PER_BYTE = MILLI / 2;

  private static final int WRITING_MILLIS = 2_000;

  /** Slow copies serve only to meet the faults. The limit for healing isn't meant for them. */
  private static final int SLOW_MILLIS_MAX = 20_000;

  private static final int HEALING_MILLIS_MAX = 120_000;

  private final SweepCase.Setting setting;
  private final DirectedCluster cluster;
  private final SweepFaults faults;
  private final SweepClient client;
  private final LaggingNode lagging;
  private final BooleanSupplier isDriverDone;
  private final long firstShard;
  private int millis;
  private int probesUntilMillis = WRITING_MILLIS;

  SweepRun(SweepCase.Setting setting) {
    this.setting = setting;
    SweptOperation operation = setting.operation();
    var shape = new Scenario.Shape(operation.nodes, operation.shardsBefore, 3, setting.engine());
    cluster = DirectedCluster.of(shape, LIMITS, DirectedCluster.WAL);
    cluster.raiseLevel();
    firstShard = cluster.shard();
    client = new SweepClient(cluster);
    lagging = new LaggingNode(cluster, setting);
    faults = new SweepFaults(cluster, lagging);
    for (SimNode node : cluster.nodes()) {
      node.disk().faults().pretendSize(nanosPerByte(node));
    }
    isDriverDone = operation.begin(cluster);
  }

  /** The slow node still installs its snapshot when a repair tries the files again. */
  private long nanosPerByte(SimNode node) {
    return switch (node == lagging.node() ? setting.lag() : Lag.NONE) {
      case NONE -> NANOS_PER_BYTE;
      case MISSES_BEGINNING -> 0;
      case FALLS_BEHIND -> 2 * NANOS_PER_BYTE;
    };
  }

  /**
   * Runs the operation without faults. A step is any change of a node's map, or of a replica's
   * phase, copy, deletion of keys or durable state.
   */
  Plan plan() {
    List<Step> steps = new ArrayList<>();
    Set<Placement> ofFirst = new LinkedHashSet<>();
    Set<Placement> ofOthers = new LinkedHashSet<>();
    Map<SimNode, List<Object>> seen = new HashMap<>();
    while (millis < WRITING_MILLIS || trouble().isPresent()) {
      for (SimNode node : cluster.nodes()) {
        List<Object> now = observe(node);
        if (!now.equals(seen.put(node, now))) {
          steps.add(new Step(millis, node.ordinal()));
        }
      }
      for (ShardDescriptor shard : dataShards()) {
        (shard.id() == firstShard ? ofFirst : ofOthers).addAll(shard.replicas());
      }
      passOneMilli();
    }
    check();
    SimFailure.check(client.hasWritten(), "most writes succeed without faults");
    SimFailure.check(setting.lag() == Lag.NONE || lagging.hasLagged(), "a node lags as intended");
    SimFailure.check(
        !setting.operation().replacesAReplica()
            || cluster.map().finished().stream().anyMatch(SweepRun::wasAskedForAndDone),
        "a replica is replaced");
    return new Plan(steps, List.copyOf(ofFirst), List.copyOf(ofOthers));
  }

  private static boolean wasAskedForAndDone(FinishedOperation ended) {
    return ended.operation().course().cause() == OperationCause.ASKED
        && ended.end() == FinishedOperation.End.DONE;
  }

  void run(List<SweepCase.Strike> strikes, Plan plan) {
    for (SweepCase.Strike strike : strikes) {
      Step step = plan.steps().get(strike.step());
      while (millis < step.millis()) {
        passOneMilli();
      }
      victims(strike.scope(), step)
          .forEach(node -> faults.strike(strike, node, places(strike, plan)));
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

  private List<SimNode> victims(SweepCase.Scope scope, Step step) {
    SimNode next = cluster.node((step.node() + 1) % cluster.nodes().size());
    return switch (scope) {
      case ONE_NODE -> List.of(cluster.node(step.node()));
      case MAJORITY -> cluster.others(setting.lag() == Lag.NONE ? next : lagging.node());
      case ALL_NODES -> cluster.nodes();
    };
  }

  /**
   * The first shard is the parent of a split, the receiver of a merge, and the one that is lost.
   */
  private List<Placement> places(SweepCase.Strike strike, Plan plan) {
    boolean isMerge = setting.operation() == SweptOperation.MERGE;
    return switch (strike.fault()) {
      case READ_ERROR_IN_SOURCE -> isMerge ? plan.ofOtherShards() : plan.ofFirstShard();
      case READ_ERROR_IN_TARGET -> isMerge ? plan.ofFirstShard() : plan.ofOtherShards();
      case WRITE_ERROR, KILL, POWER_CUT, FULL_DISK ->
          Stream.concat(plan.ofFirstShard().stream(), plan.ofOtherShards().stream()).toList();
    };
  }

  private void passOneMilli() {
    if (millis > HEALING_MILLIS_MAX) {
      SimFailure.check(trouble().isEmpty(), "the cluster heals by itself", trouble());
    }
    if (millis == SLOW_MILLIS_MAX) {
      cluster.nodes().forEach(node -> node.disk().faults().pretendSize(0));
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
    lagging.advance(millis, client);
    cluster.pass(1);
    millis++;
    faults.runRemedies();
  }

  private static List<Object> observe(SimNode node) {
    return List.of(
        node.map().map(ClusterState::version),
        dataReplicas(node).stream().map(SweepRun::observe).toList());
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
        replica.machine().keyValues().orElseThrow().fillPosition().bytes(),
        engine.isUnfinished(),
        engine.sourceReplica(),
        engine.progress(),
        engine.durableIndex());
  }

  /** What the cluster has yet to finish or to repair. */
  private Optional<String> trouble() {
    if (!faults.havePassed()
        || !lagging.isBack()
        || cluster.nodes().stream().anyMatch(n -> n.local().isEmpty())) {
      return Optional.of("a fault has not passed");
    }
    if (!isDriverDone.getAsBoolean()) {
      return Optional.of("the client of the operation has not finished");
    }
    if (dataShards().stream()
        .anyMatch(shard -> shard.votingNodes().stream().anyMatch(cluster.map()::isDead))) {
      return Optional.of("a replica of a dead node is not replaced yet");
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
    var convergence = new ConvergenceChecker(cluster.context(), cluster.nodes());
    dataShards().forEach(shard -> convergence.check(shard.id()));
  }

  private List<ShardDescriptor> dataShards() {
    return cluster.map().shards().stream()
        .filter(each -> each.id() != ShardDescriptor.META)
        .toList();
  }

  static List<RaftReplica> dataReplicas(SimNode node) {
    return node.replicas().stream().filter(each -> each.shard() != ShardDescriptor.META).toList();
  }
}
