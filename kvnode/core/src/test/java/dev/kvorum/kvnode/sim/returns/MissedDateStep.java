package dev.kvorum.kvnode.sim.returns;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Most dates or all go back, while the other nodes are cut off. Locks are taken. Then the dates are
 * corrected one by one, while leaders change and a node is stopped for repair.
 */
final class MissedDateStep implements Return {

  /** By then running nodes have accepted a step of their dates, and leaders have logged it. */
  private static final long ACCEPTED_MILLIS = 5_000;

  private final ReturnCluster cluster;
  private final Traffic traffic;
  private final List<SimNode> missing;
  private final List<SimNode> stepped;
  private final List<Runnable> steps = new ArrayList<>();
  private int stepsBeforeWait;
  private Runnable reconnect = () -> {};

  MissedDateStep(ReturnCluster cluster, Traffic traffic) {
    this.cluster = cluster;
    this.traffic = traffic;
    missing = cluster.random.nextInt(4) == 0 ? List.of() : cluster.minority();
    stepped = cluster.shuffled(cluster.others(missing));
    steps.add(this::stepBack);
    steps.add(this::takeLocks);
    addRepair();
  }

  /** Lets the long wait of the round fall between two of the steps. */
  MissedDateStep acrossTheWait() {
    stepsBeforeWait = cluster.random.nextInt(steps.size() + 1);
    return this;
  }

  /** Begins only when nodes that were all away have agreed on the date again. */
  MissedDateStep afterAllAreBack() {
    KnownLimit.STEP_DURING_OUTAGE.excuse(cluster.context);
    steps.addFirst(() -> cluster.pass(ACCEPTED_MILLIS));
    return this;
  }

  private void addRepair() {
    List<SimNode> stopped = stepped.subList(0, cluster.random.nextInt(stepped.size() + 1));
    List<Runnable> first = new ArrayList<>();
    first.add(() -> reconnect.run());
    first.add(() -> stopped.forEach(this::stop));
    steps.addAll(cluster.shuffled(first));
    steps.add(this::letMissingNodesLead);
    List<Runnable> last = new ArrayList<>();
    stepped.forEach(node -> last.add(() -> correct(node)));
    stopped.forEach(node -> last.add(() -> cluster.nemesis.letStart(node)));
    steps.addAll(cluster.shuffled(last));
  }

  private void stepBack() {
    cluster.note(missing.isEmpty() ? "returns: date step" : "returns: missed date step", stepped);
    reconnect = cluster.cutOff(missing);
    long millis = cluster.random.nextLong(shortestStep().toMillis(), Duration.ofDays(2).toMillis());
    stepped.forEach(node -> node.clock().jump(-millis));
  }

  /** A shard may take all skips of the long wait for outages. */
  private Duration shortestStep() {
    if (stepsBeforeWait == 0) {
      return Duration.ofMinutes(1);
    }
    KnownLimit.OUTAGES_ADD_UP.excuse(cluster.context);
    return Duration.ofNanos(ReturnedRun.ABSENCE_NANOS_MAX).plusMinutes(5);
  }

  /** Nodes accept a step back only after some seconds. */
  private void takeLocks() {
    traffic.stop();
    cluster.pass(cluster.random.nextLong(2_000, 6_000));
    traffic.begin();
  }

  private void stop(SimNode node) {
    cluster.nemesis.keepOff(node);
    node.die(node.disk()::kill);
    cluster.disconnect(node);
  }

  /** The answers with the wrong date count for some seconds more. */
  private void letMissingNodesLead() {
    traffic.stop();
    cluster.pass(cluster.random.nextLong(4_000));
    for (SimNode node : missing) {
      for (RaftReplica replica : node.replicas()) {
        stepped.stream()
            .flatMap(other -> other.replica(replica.shard()).stream())
            .filter(RaftReplica::leads)
            .forEach(leader -> leader.transferLeadership(OptionalLong.of(replica.id())));
      }
    }
    cluster.pass(cluster.random.nextLong(1_000));
    traffic.begin();
  }

  private void correct(SimNode node) {
    cluster.note("dates corrected", List.of(node));
    node.clock().set();
  }

  @Override
  public List<Runnable> departure(long returnAt) {
    return steps.subList(0, stepsBeforeWait);
  }

  /** Takes the step back if too few nodes run to log it before the wait. */
  @Override
  public void whileAway() {
    if (stepsBeforeWait > 0) {
      cluster.pass(ACCEPTED_MILLIS);
      if (cluster.map().shardsOf(ClusterState.DEFAULT_KEYSPACE).stream()
          .anyMatch(shard -> !hasSteppedMajority(shard))) {
        KnownLimit.STEP_DURING_OUTAGE.excuse(cluster.context);
        stepped.forEach(this::correct);
      }
    }
  }

  private boolean hasSteppedMajority(ShardDescriptor shard) {
    List<Long> awake =
        SimNode.thoseUp(stepped).stream().filter(node -> !node.paused()).map(SimNode::id).toList();
    long voters = shard.votingNodes().stream().filter(awake::contains).count();
    return awake.size() > cluster.nodes.size() / 2 && voters > shard.voters().size() / 2;
  }

  @Override
  public List<Runnable> comeback() {
    return steps.subList(stepsBeforeWait, steps.size());
  }
}
