package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.ReplicaThreads;
import dev.kvorum.kvnode.shard.route.InFlightForwards;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Transfers a node's leaderships to others before it stops, so that no request waits for an
 * election, and finishes the requests that other nodes have forwarded to it.
 */
record LeadershipDrain(ReplicaThreads replicaThreads, InFlightForwards forwards) {

  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

  /** Longer than other nodes take to learn of the new leaders, and an answer to leave. */
  private static final Duration IDLE_TIME = Duration.ofMillis(200);

  /** Returns when nothing is left to transfer or to answer, or after a few seconds. */
  void run() {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    Map<RaftReplica, LeadershipHandover> handovers = new HashMap<>();
    while (System.nanoTime() - deadline < 0 && transferAll(handovers)) {
      LockSupport.parkNanos(this, RETRY_INTERVAL.toNanos());
    }
    while (!forwards.areIdleFor(IDLE_TIME.toNanos()) && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(this, IDLE_TIME.toNanos() / 10);
    }
  }

  /** Returns whether a transfer was asked for. */
  private boolean transferAll(Map<RaftReplica, LeadershipHandover> handovers) {
    boolean asked = false;
    for (RaftReplica replica : replicaThreads.replicas()) {
      if (leadsForOthers(replica)) {
        asked |= handovers.computeIfAbsent(replica, LeadershipHandover::new).transfer();
      }
    }
    return asked;
  }

  private static boolean leadsForOthers(RaftReplica replica) {
    return replica.leads() && replica.status().members().voters().size() > 1;
  }
}
