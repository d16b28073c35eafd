package dev.kvorum.kvnode.sim.checkers;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Checks the stamps that the leaders on one node give: a shard's time runs at most a tenth too
 * fast, and stands still while the shard has no leader (safety rule A9).
 */
public final class ShardTimeChecker {

  /** A tenth, and the drift of the node's clock. */
  private static final double RATE_MAX = 1.15;

  /** A quiescent follower doesn't know exactly when its leader fell silent. */
  private static final long TOLERANCE_NANOS = 700 * MILLI;

  private static final long LEFT_OUT_NANOS_MAX = 9 * SECOND;

  /**
   * The newest stamp that a replica has applied.
   *
   * @param sinceNanos the true time from which the shard's time has run on
   */
  private record Applied(long stampMillis, long sinceNanos) {}

  private final LongSupplier now;
  private final Map<Long, Applied> appliedByReplica = new HashMap<>();
  private final Map<Long, SimNode> leaderByReplica = new HashMap<>();
  private final Map<Long, Long> leftOutByReplica = new HashMap<>();
  private final Map<SimNode, Long> heardAt = new HashMap<>();

  public ShardTimeChecker(LongSupplier now) {
    this.now = now;
  }

  public void heard(SimNode from) {
    heardAt.put(from, now.getAsLong());
  }

  public void received(SimNode from, Message message) {
    heard(from);
    long replica = message.route().to();
    if (message instanceof Message.FromLeader) {
      leaderByReplica.put(replica, from);
      leftOutByReplica.remove(replica);
    }
  }

  /** A message of an unknown sender may have been one of a leader. */
  public void receivedStray(Message message) {
    leaderByReplica.remove(message.route().to());
  }

  /** A replica that asks for votes has no leader, and has had none since it last heard one. */
  public void sent(Message message) {
    long replica = message.route().from();
    if (message instanceof Message.FromLeader) {
      leaderByReplica.remove(replica);
    } else if (message instanceof Message.Vote) {
      Applied applied = appliedByReplica.get(replica);
      SimNode leader = leaderByReplica.get(replica);
      leftOutByReplica.remove(replica);
      if (applied != null && leader != null) {
        long silence = now.getAsLong() - Math.max(heardAt.get(leader), applied.sinceNanos());
        leftOutByReplica.put(replica, Math.min(silence, LEFT_OUT_NANOS_MAX));
      }
    }
  }

  public void applied(long replica, long stampMillis) {
    Applied before = appliedByReplica.get(replica);
    if (stampMillis > 0 && (before == null || stampMillis > before.stampMillis())) {
      appliedByReplica.put(replica, new Applied(stampMillis, now.getAsLong()));
      leftOutByReplica.remove(replica);
    }
  }

  /** Checks the first stamp of a new leader. */
  void stamped(long replica, long stampMillis) {
    Long leftOut = leftOutByReplica.remove(replica);
    if (leftOut != null) {
      Applied applied = appliedByReplica.get(replica);
      long ledNanos = now.getAsLong() - applied.sinceNanos() - leftOut;
      SimFailure.check(
          (stampMillis - applied.stampMillis()) * MILLI <= RATE_MAX * ledNanos + TOLERANCE_NANOS,
          "a shard's time stands still without a leader",
          replica,
          stampMillis,
          applied,
          leftOut);
    }
  }
}
