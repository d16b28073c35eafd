package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.thread.ReplicaThreads;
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

  /** A node that is stopping too has given a leadership back by then. */
  private static final Duration RETURN_TIME = RETRY_INTERVAL.multipliedBy(3);

  /** Longer than other nodes take to learn of the new leaders, and an answer to leave. */
  private static final Duration IDLE_TIME = Duration.ofMillis(200);

  /** Returns when nothing is left to transfer or to answer, or after a few seconds. */
  void run() {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    Map<RaftReplica, LeadershipHandover> handovers = new HashMap<>();
    long mayEndAt = System.nanoTime();
    for (long now = mayEndAt; now - deadline < 0; now = System.nanoTime()) {
      if (transferAll(handovers)) {
        mayEndAt = now + RETURN_TIME.toNanos();
      } else if (now - mayEndAt >= 0 && forwards.areIdleFor(IDLE_TIME.toNanos())) {
        return;
      }
      LockSupport.parkNanos(this, RETRY_INTERVAL.toNanos());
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
