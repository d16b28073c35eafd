package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.control.ObservedCluster.ShardSummary;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.balance.Balancer;
import dev.kvorum.kvnode.meta.balance.BalancerLimits;
import dev.kvorum.kvnode.meta.balance.BalancerPlan;
import dev.kvorum.kvnode.meta.balance.BalancerStep;
import dev.kvorum.kvnode.meta.balance.BlockedOperation;
import dev.kvorum.kvnode.meta.balance.ClusterObservation;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.NodeSeen;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * Carries out the {@link Balancer}'s plan, on the node that leads meta: polls all nodes, and
 * commits one step after the other in meta's log. The next leader of meta continues from meta's
 * state. One that was deposed without knowing changes nothing, as each step names the state that it
 * builds on.
 */
final class OperationCoordinator {

  private static final System.Logger LOG = System.getLogger(OperationCoordinator.class.getName());

  private static final long COMMIT_NANOS = Duration.ofSeconds(2).toNanos();

  private final ClusterMap map;
  private final LocalShards local;
  private final NodeReporter nodeReporter;
  private final ClusterPoller clusterPoller;
  private final OperationImpactCounter impactCounter = new OperationImpactCounter();
  private final SweepMeter sweepMeter = new SweepMeter();
  private final RecentStarts recentStarts = new RecentStarts();
  private final FlappingLeaders flappingLeaders = new FlappingLeaders();
  private final StallDetector stallDetector = new StallDetector();
  private final DroppedKeyspaceTimer droppedKeyspaceTimer;
  private final LeadershipTransfers leadershipTransfers;
  private final BalancerLimits balancerLimits;
  private final Clock clock;

  /** Callbacks from other threads, to run at the next tick. */
  private final Queue<Runnable> arrived = new ConcurrentLinkedQueue<>();

  private boolean isCoordinator;

  /** Version of the state that the last plan was made from. */
  private long planned = -1;

  /** Whether a step is being committed in meta's log: the next one builds on its result. */
  private boolean isCommitting;

  OperationCoordinator(
      NodeContext nodeContext, NodeReporter nodeReporter, BalancerLimits balancerLimits) {
    map = nodeContext.map();
    local = nodeContext.local();
    clock = nodeContext.clock();
    this.nodeReporter = nodeReporter;
    clusterPoller = new ClusterPoller(nodeContext.self(), nodeReporter, nodeContext.peers());
    leadershipTransfers = new LeadershipTransfers(nodeContext.self(), local, nodeContext.peers());
    this.balancerLimits = balancerLimits;
    droppedKeyspaceTimer = new DroppedKeyspaceTimer(balancerLimits.hourMillis());
  }

  /** On the replica thread, at every tick. */
  void tick(long now) {
    for (Runnable next = arrived.poll(); next != null; next = arrived.poll()) {
      next.run();
    }
    Optional<RaftReplica> meta =
        local.replicaOfShard(ShardDescriptor.META).filter(RaftReplica::leads);
    if (meta.isPresent() != isCoordinator) {
      isCoordinator = meta.isPresent();
      clusterPoller.restart(now);
      leadershipTransfers.forget();
      impactCounter.forget();
      recentStarts.forget();
      flappingLeaders.forget();
      stallDetector.forget();
      droppedKeyspaceTimer.forget();
      nodeReporter.setClusterView(Optional.empty());
    }
    if (meta.isPresent()) {
      map.state().ifPresent(state -> coordinate(meta.get(), state, now));
    }
  }

  private void coordinate(RaftReplica meta, ClusterState state, long now) {
    if (state.version() != planned && !isCommitting) {
      clusterPoller.changed(); // plans at once, instead of after the next periodic poll
    }
    boolean news = clusterPoller.tick(state, now);
    if (!news || isCommitting) {
      return;
    }
    planned = state.version();
    ClusterObservation seen = observe(state, now);
    BalancerPlan balancerPlan = Balancer.plan(state, seen, balancerLimits);
    stallDetector
        .newlyStalled(balancerPlan.waiting(), now)
        .forEach(each -> LOG.log(System.Logger.Level.INFO, "waiting: " + describe(each)));
    Map<Long, ShardSummary> shards = ObservedCluster.summaries(seen);
    nodeReporter.setClusterView(
        Optional.of(
            new ObservedCluster(
                balancerPlan.waiting(),
                seen.nodes(),
                shards,
                seen.receipts(),
                balancerPlan.leaderEligibility(),
                seen.behind(state),
                copies(state, shards, now))));
    clusterPoller.setFastPolling(
        balancerPlan.next().isPresent() || !seen.transferring().isEmpty() || isUnderWay(state));
    balancerPlan.next().ifPresent(balancerStep -> take(balancerStep, state, seen, meta, now));
  }

  private List<CopyReport> copies(ClusterState state, Map<Long, ShardSummary> shards, long now) {
    return Stream.concat(
            clusterPoller.reports().values().stream().flatMap(report -> report.copies().stream()),
            sweepMeter.report(state, shards, now).stream())
        .toList();
  }

  private static String describe(BlockedOperation each) {
    return each.shards().isEmpty() ? each.why() : each.why() + "; shards " + each.shards();
  }

  private static boolean isUnderWay(ClusterState state) {
    return !state.operations().isEmpty()
        || state.shards().stream().anyMatch(shard -> !shard.isSettled());
  }

  private ClusterObservation observe(ClusterState state, long now) {
    Map<Long, NodeReport> reports = clusterPoller.reports();
    var observationBuilder = new ObservationBuilder(reports);
    Map<Long, ShardSeen> shards = observationBuilder.shards(state);
    Map<Long, NodeSeen> nodes = observationBuilder.nodes(state, clusterPoller, now);
    Set<Long> warmingUp = new HashSet<>(recentStarts.recentlyStarted(state.nodes(), now));
    warmingUp.addAll(observationBuilder.warmingUp());
    long wallMillis = clock.wallMillis();
    return new ClusterObservation(
        wallMillis,
        nodes,
        warmingUp,
        flappingLeaders.nodes(shards, nodes, now),
        shards,
        leadershipTransfers.underWay(shards, now),
        impactCounter.count(reports, state, wallMillis),
        droppedKeyspaceTimer.over(state.keyspaces(), now),
        observationBuilder.roundTrips(),
        local.health().byNode());
  }

  private void take(
      BalancerStep balancerStep,
      ClusterState state,
      ClusterObservation seen,
      RaftReplica meta,
      long now) {
    LOG.log(System.Logger.Level.DEBUG, () -> "step: " + balancerStep);
    switch (balancerStep) {
      case BalancerStep.Commit commit -> commit(commit, meta, now);
      case BalancerStep.TransferLeader transfer -> {
        ShardDescriptor shard = state.shard(transfer.shard()).orElseThrow();
        flappingLeaders.recordTransfer(shard.id(), transfer.toNode(), now);
        leadershipTransfers.ask(
            transfer, shard, Objects.requireNonNull(seen.shards().get(shard.id())).leader(), now);
        clusterPoller.changed(); // a node with a full disk gives many away, one at each tick
      }
    }
  }

  /** Ignores the outcome: if the step has changed nothing, the next plan waits for new reports. */
  private void commit(BalancerStep.Commit step, RaftReplica meta, long now) {
    isCommitting = true;
    var write =
        new PendingWrite(
            MetaJson.encode(step.command()),
            PendingWrite.DiskSpace.FREED,
            now + COMMIT_NANOS,
            _ -> arrived.add(() -> isCommitting = false));
    if (!meta.offer(write)) {
      isCommitting = false; // meta's leader is busy; the next plan has the step again
    }
  }
}
