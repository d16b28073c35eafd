package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.world.SimClock;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/** Switches the machines of an {@link AgedRun} off and on, and sets their dates. */
record AgedMachines(DirectedCluster cluster, SplittableRandom random) {

  private static final long LAST_DATE_MILLIS = Instant.parse("2300-12-31T00:00:00Z").toEpochMilli();

  List<SimNode> shuffled() {
    List<SimNode> order = new ArrayList<>(cluster.nodes());
    Collections.shuffle(order, random);
    return order;
  }

  /** The largest minority, which is empty for a single node. */
  List<SimNode> minority() {
    return shuffled().subList(0, (cluster.nodes().size() - 1) / 2);
  }

  void stop(SimNode node) {
    if (random.nextBoolean()) {
      node.shutDown();
    }
    cluster.losePower(node);
  }

  void stopAll() {
    shuffled().forEach(this::stop);
  }

  void startAll() {
    for (SimNode node : shuffled()) {
      cluster.pass(random.nextLong(200));
      cluster.boot(node);
    }
  }

  /** Waits afterwards until the node can have heard the others. */
  void restart(SimNode node) {
    stop(node);
    cluster.pass(random.nextLong(500));
    cluster.boot(node);
    cluster.pass(1_000);
  }

  void changeLeaders() {
    cluster.nodes().stream()
        .flatMap(node -> node.replicas().stream())
        .filter(RaftReplica::leads)
        .forEach(leader -> leader.transferLeadership(OptionalLong.empty()));
  }

  long trueDateMillis() {
    return SimClock.DATE_MILLIS + cluster.now() / MILLI;
  }

  /** How far a wrong date is ahead: from seconds to centuries, in both directions. */
  long drawErrorMillis() {
    long sign = random.nextBoolean() ? 1 : -1;
    return switch (random.nextInt(6)) {
      case 0 -> -trueDateMillis(); // a clock without a battery
      case 1 -> sign * random.nextLong(5_000, Duration.ofHours(1).toMillis());
      case 2 -> sign * Duration.ofHours(random.nextLong(1, 1_000)).toMillis();
      case 3 -> sign * Duration.ofDays(random.nextLong(50, 1_000)).toMillis();
      default -> random.nextLong(LAST_DATE_MILLIS) - trueDateMillis();
    };
  }

  void setError(SimNode node, long millis) {
    node.clock().set();
    node.clock().jump(millis);
    cluster
        .context()
        .trace()
        .note(
            "date",
            node.ordinal(),
            millis,
            () ->
                "n%d %s"
                    .formatted(node.ordinal(), Instant.ofEpochMilli(node.clock().wallMillis())));
  }

  void setErrorOfAll(long millis) {
    cluster.nodes().forEach(node -> setError(node, millis));
  }

  boolean hasWrongDate() {
    return cluster.nodes().stream().anyMatch(node -> node.clock().wallMillis() != trueDateMillis());
  }

  /** Waits afterwards until the nodes can have accepted a jump back. */
  void correctDates() {
    if (hasWrongDate()) {
      setErrorOfAll(0);
      cluster.pass(5_000);
    }
  }
}
