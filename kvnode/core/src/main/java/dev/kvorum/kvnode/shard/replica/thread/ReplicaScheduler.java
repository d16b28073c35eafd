package dev.kvorum.kvnode.shard.replica.thread;

import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.Wakeup;

/**
 * Gives replicas their turns: on a thread in production, from the event queue in the simulation.
 * Thread-safe.
 */
public interface ReplicaScheduler extends Wakeup {

  void add(RaftReplica replica);

  /**
   * Removes a replica, and then runs a task on the replica thread: from then on the replica gets no
   * turns.
   */
  void remove(RaftReplica replica, Runnable then);
}
