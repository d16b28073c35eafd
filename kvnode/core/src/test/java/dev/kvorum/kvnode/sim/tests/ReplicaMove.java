package dev.kvorum.kvnode.sim.tests;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MemberCommand.AddLearner;
import dev.kvorum.kvnode.meta.MemberCommand.Leave;
import dev.kvorum.kvnode.meta.MemberCommand.Promote;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.StepCompleted;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.Optional;

/**
 * Moves a replica of the first data shard from one node to another, as meta and the shard's leader
 * do: each step is first in the map, then in the shard's log.
 */
final class ReplicaMove {

  private final DirectedCluster cluster;
  private final long oldReplica;
  private final SimNode to;
  private final long newReplica;
  private ClusterState map;

  ReplicaMove(DirectedCluster cluster, SimNode from, SimNode to) {
    this.cluster = cluster;
    this.to = to;
    map = cluster.formed();
    oldReplica = shard().replicaOn(from.id()).orElseThrow();
    newReplica = map.next().replica();
  }

  long oldReplica() {
    return oldReplica;
  }

  /** All steps but the last, {@link #settle}. */
  void run() {
    addLearner();
    promote();
    remove();
  }

  /**
   * Adds the new replica to the map as a learner, unless it is there, but not to the shard's group.
   */
  void publishLearner() {
    if (shard().place(newReplica).isEmpty()) {
      publish(new AddLearner(cluster.shard(), shard().epoch(), to.id(), 0));
    }
  }

  void addLearner() {
    publishLearner();
    untilMembershipChanged();
    settle();
  }

  void promote() {
    publish(new Promote(cluster.shard(), shard().epoch(), newReplica, 0));
    untilMembershipChanged();
    settle();
  }

  void remove() {
    publish(new Leave(cluster.shard(), shard().epoch(), oldReplica, 0));
    untilMembershipChanged();
  }

  /** Marks the step as done in the map, which then no longer names a removed replica. */
  void settle() {
    publish(new StepCompleted(cluster.shard(), shard().epoch(), 0));
  }

  /** Sends the newest map to all nodes. */
  void publishToAll() {
    cluster.nodes().forEach(node -> node.learn(map));
  }

  private ShardDescriptor shard() {
    return map.shard(cluster.shard()).orElseThrow();
  }

  private void publish(MetaCommand.StateChange command) {
    ClusterState next = command.next(map);
    SimFailure.check(next.version() > map.version(), "the step can be made", command);
    map = next;
    publishToAll();
  }

  /** Asks the leader to change the membership until it has committed the map's epoch. */
  private void untilMembershipChanged() {
    cluster.until(
        "epoch " + shard().epoch(),
        () -> {
          Optional<SimNode> leader = cluster.leading(cluster.shard());
          leader.ifPresent(this::ask);
          cluster.pass(20);
          return leader.map(this::status).stream()
              .anyMatch(status -> status.committedEpoch() == shard().epoch());
        });
  }

  private void ask(SimNode leader) {
    if (status(leader).members().epoch() < shard().epoch()) {
      cluster.replica(leader).changeMembership(shard().membership());
    }
  }

  private RaftStatus status(SimNode leader) {
    return leader
        .replica(cluster.shard())
        .map(replica -> replica.status())
        .orElseThrow(() -> new SimFailure("a leader has a replica"));
  }
}
