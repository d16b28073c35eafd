package dev.kvorum.kvnode.shard.replica;

/**
 * Requests a turn for a replica: from its thread in production, from the event queue in the
 * simulation.
 */
@FunctionalInterface
public interface Wakeup {
  void wake(RaftReplica replica);
}
