package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.meta.MemberCommand;
import dev.kvorum.kvnode.meta.OperationCause;
import dev.kvorum.kvnode.meta.OperationPhase;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.shard.machine.time.TimeGap;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** Asks for the operations of an {@link AgedRun}, and checks that each ends within a minute. */
record AgedAdministrator(DirectedCluster cluster, SplittableRandom random) {

  private static final long WAIT_NANOS_MAX = 60 * SECOND;
  private static final int SHARDS_MAX = 4;

  /** Begins splits, merges or a move, and returns at some step of them. */
  void beginOperation() {
    List<ShardDescriptor> shards = cluster.shards();
    ShardDescriptor shard = shards.get(random.nextInt(shards.size()));
    if (shard.replicas().size() < cluster.nodes().size() && random.nextInt(4) == 0) {
      long from = shard.nodes().get(random.nextInt(shard.nodes().size()));
      cluster.propose(
          new MemberCommand.BeginMove(
              shard.id(),
              shard.epoch(),
              from,
              cluster.spareFor(shard.id()).id(),
              OperationCause.ASKED,
              "asked",
              0));
    } else {
      cluster.reshard((shards.size() + random.nextInt(SHARDS_MAX - 1)) % SHARDS_MAX + 1);
    }
    long version = cluster.map().version() + random.nextInt(1, 6);
    long end = cluster.now() + 2 * SECOND;
    while (cluster.map().version() < version && cluster.now() < end) {
      cluster.pass(2);
    }
    cluster.pass(random.nextLong(20));
  }

  boolean isMerging() {
    return cluster.map().merges().findAny().isPresent();
  }

  void awaitOperations() {
    await(
        "each shard has a leader",
        () ->
            cluster.leading(ShardDescriptor.META).isPresent()
                && cluster.shards().stream()
                    .allMatch(shard -> cluster.leading(shard.id()).isPresent()));
    cluster.pass(1_000);
    await("each operation ends", () -> ConvergenceChecker.unfinished(cluster.map()).isEmpty());
    await(
        "the counting of gaps ends",
        () ->
            cluster.nodes().stream()
                .flatMap(node -> node.replicas().stream())
                .filter(RaftReplica::leads)
                .flatMap(leader -> leader.machine().keyValues().stream())
                .allMatch(keys -> keys.time().nextToCount().isEmpty()));
  }

  /**
   * Call it before time is skipped. Otherwise an entry is under way, or a shard frozen, for days.
   */
  void awaitRest() {
    var convergence = new ConvergenceChecker(cluster.context(), cluster.nodes());
    await(
        "all shards come to rest",
        () ->
            cluster.shards().stream()
                    .allMatch(
                        shard -> !isChangingItsRange(shard) && convergence.missing(shard).isEmpty())
                && cluster
                    .map()
                    .merges()
                    .noneMatch(merge -> merge.phase() == OperationPhase.FREEZING));
  }

  private static boolean isChangingItsRange(ShardDescriptor shard) {
    return switch (shard.change()) {
      case ShardChange.Split _,
          ShardChange.Freeze _,
          ShardChange.Unfreeze _,
          ShardChange.Absorb _ ->
          true;
      default -> false;
    };
  }

  boolean hasUndecidedOutage() {
    return cluster.nodes().stream()
        .flatMap(node -> node.replicas().stream())
        .filter(RaftReplica::leads)
        .flatMap(leader -> leader.machine().keyValues().stream())
        .anyMatch(keys -> needDecision(keys.time().gaps()));
  }

  /** Whether a shard has logged a step back, so that its next outage may await a decision. */
  boolean expectsReturnOfDate() {
    return cluster.nodes().stream()
        .flatMap(node -> node.replicas().stream())
        .flatMap(replica -> replica.machine().keyValues().stream())
        .anyMatch(keys -> keys.time().stepBack().millis() > 0);
  }

  private static boolean needDecision(List<TimeGap> gaps) {
    return gaps.stream().anyMatch(gap -> gap.phase() == TimeGap.Phase.UNDECIDED);
  }

  /** Repeats the decision until no shard has a gap any more. */
  void decide(TimeCommand.Decision decision) {
    for (ShardDescriptor shard : cluster.shards()) {
      await(
          "a decision closes all gaps",
          () -> {
            SimNode node = cluster.leaderOf(shard.id());
            RaftReplica leader = node.replica(shard.id()).orElseThrow();
            List<TimeGap> gaps = leader.machine().keyValues().orElseThrow().time().gaps();
            if (needDecision(gaps)) {
              cluster.totals().count("decisions to " + decision);
              leader.offer(
                  new PendingWrite(
                      decision.encode(),
                      PendingWrite.DiskSpace.FREED,
                      node.clock().nanos() + SECOND,
                      _ -> {}));
            }
            return gaps.isEmpty();
          });
    }
  }

  void await(String claim, BooleanSupplier holds) {
    long deadline = cluster.now() + WAIT_NANOS_MAX;
    while (!holds.getAsBoolean()) {
      if (cluster.now() >= deadline) {
        throw new SimFailure(
            "%s within a minute: %s %s"
                .formatted(
                    claim,
                    cluster.nodes().stream()
                        .flatMap(node -> node.clusterView().stream())
                        .map(ObservedCluster::waiting)
                        .toList(),
                    cluster.map().operations()));
      }
      cluster.pass(50);
    }
  }
}
