package dev.kvorum.kvnode.sim.returns;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.OperationCommand;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.checkers.ReservationChecker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * A seed of the kind {@code RETURNED}. In each round some faults of the type {@link Return} begin
 * among the usual faults, minutes or hours pass, and the nodes come back among the usual faults.
 */
public final class ReturnedRun {

  /** A run has one round for so much of its scenario's time. */
  private static final long NANOS_PER_ROUND = 10 * SECOND;

  private static final long MINUTE = 60 * SECOND;

  static final long ABSENCE_NANOS_MAX = 180 * MINUTE;

  private final ReturnCluster cluster;
  private final SimContext context;
  private final SplittableRandom random;
  private final Traffic traffic;

  private ReturnedRun(ReturnCluster cluster) {
    this.cluster = cluster;
    context = cluster.context;
    random = cluster.random;
    traffic = new Traffic(cluster);
  }

  /** Throws if a check fails. */
  public static void run(SimContext context) {
    // Other parts of the simulation inject faults by themselves until the scenario's time is over.
    context.events().skip(context.scenario().nanos() + MINUTE);
    try (var cluster = new ReturnCluster(context)) {
      new ReturnedRun(cluster).run();
    }
  }

  private void run() {
    cluster.nemesis.begin();
    cluster.nemesis.rest();
    cluster.await(
        "the cluster has the newest level", () -> cluster.map().level() == FeatureLevel.NEWEST);
    traffic.setUp();
    cluster.awaitHealed();
    for (long i = 0; i < Math.max(1, context.scenario().nanos() / NANOS_PER_ROUND); i++) {
      runRound(ReturnRound.draw(cluster, traffic));
      if (cluster.nodes.size() > 1 && random.nextInt(3) == 0) {
        var copies = new RecentCopies(cluster, traffic);
        cluster.anyOf(List.<Runnable>of(copies::putBack, copies::bootClone)).run();
        heal();
      }
    }
    traffic.checkHistory();
    new ReservationChecker(context, cluster.nodes).check();
  }

  private void runRound(ReturnRound round) {
    prepare(round);
    long returnAt = context.now() + drawAbsenceNanos();
    amongUsualFaults(round, fault -> fault.departure(returnAt));
    cluster.pass(2_500); // clients give up the nodes that are away, and repeat their writes
    round.faults().forEach(Return::whileAway);
    waitUntil(returnAt - 500 * MILLI);
    amongUsualFaults(round, Return::comeback);
    cluster.nodes.forEach(node -> node.clock().set());
    round.faults().forEach(Return::repair);
    heal();
    round.faults().forEach(Return::check);
  }

  private void prepare(ReturnRound round) {
    if (round.faults().stream().anyMatch(fault -> !fault.preparation().isEmpty())) {
      KnownLimit.NOTHING_NEWER_SEEN.excuse(context);
      amongUsualFaults(round, Return::preparation);
      cluster.awaitHealed();
      cluster.skipUntil(context.now() + random.nextLong(7 * MINUTE, 20 * MINUTE));
      cluster.pass(1_000);
      cluster.awaitHealed();
    }
  }

  private long drawAbsenceNanos() {
    return switch (random.nextInt(6)) {
      case 0 -> random.nextLong(2 * MINUTE, 25 * MINUTE);
      case 1 -> random.nextLong(60 * MINUTE, ABSENCE_NANOS_MAX);
      default -> random.nextLong(25 * MINUTE, 60 * MINUTE);
    };
  }

  /** Runs the steps of all faults in a random order that keeps the order of each fault's own. */
  private void amongUsualFaults(ReturnRound round, Function<Return, List<Runnable>> phase) {
    List<Iterator<Runnable>> turns = new ArrayList<>();
    for (Return fault : round.faults()) {
      List<Runnable> steps = phase.apply(fault);
      turns.addAll(Collections.nCopies(steps.size(), steps.iterator()));
    }
    if (round.hasUsualFaults()) {
      cluster.nemesis.resume();
    }
    traffic.begin();
    cluster.pass(500);
    mayReshard();
    for (Iterator<Runnable> steps : cluster.shuffled(turns)) {
      steps.next().run();
      cluster.pass(random.nextLong(300));
    }
    cluster.pass(1_500);
    traffic.stop();
    cluster.nemesis.rest();
  }

  private void mayReshard() {
    if (random.nextInt(4) == 0) {
      cluster.propose(
          new OperationCommand.WantShards(
              ClusterState.DEFAULT_KEYSPACE,
              random.nextInt(1, 4),
              "asked",
              OperationImpact.NONE,
              0));
    }
  }

  /** The last seconds are not skipped, so that the running nodes take writes again by then. */
  private void waitUntil(long time) {
    cluster.skipUntil(time - 7 * SECOND);
    context.events().runUntil(time);
  }

  private void heal() {
    cluster.awaitHealed();
    traffic.checkHealed();
  }
}
