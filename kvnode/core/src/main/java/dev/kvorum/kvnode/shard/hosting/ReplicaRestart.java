package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.log.RecoveredReplica;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.thread.ReplicaScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Stops some replicas together, and reads from the log what a start of the node would find of them.
 * To the rest of their groups it is as if their process had ended. Used in the background.
 */
final class ReplicaRestart {
  private final ReplicaContext context;
  private final ReplicaScheduler scheduler;
  private final SpaceReclaimer spaceReclaimer;
  private final Consumer<RaftReplica> stopped;
  private final Consumer<List<RecoveredReplica>> allStopped;
  private final List<RecoveredReplica> logs = new ArrayList<>();
  private int running;

  /**
   * @param stopped called when a replica changes nothing any more; it may stop further ones
   * @param allStopped called after that, when none has work in the background
   */
  ReplicaRestart(
      ReplicaContext context,
      ReplicaScheduler scheduler,
      SpaceReclaimer spaceReclaimer,
      Consumer<RaftReplica> stopped,
      Consumer<List<RecoveredReplica>> allStopped) {
    this.context = context;
    this.scheduler = scheduler;
    this.spaceReclaimer = spaceReclaimer;
    this.stopped = stopped;
    this.allStopped = allStopped;
  }

  boolean isUnderWay() {
    return running > 0;
  }

  void stop(RaftReplica replica) {
    running++;
    scheduler.remove(
        replica,
        () -> {
          // The followers of a quiescent leader would not notice that it is gone.
          replica.transferLeadership(OptionalLong.empty());
          var _ = replica.doWork();
          boolean isCopied = replica.isBeingCopied() || spaceReclaimer.isCompacting();
          replica.retire();
          if (isCopied) {
            context.background().executeLast(() -> readLog(replica));
          } else { // the copy of another shard may take minutes
            context.background().execute(() -> readLog(replica));
          }
        });
  }

  private void readLog(RaftReplica replica) {
    context
        .wal()
        .recoverAgain(replica.id(), log -> context.background().execute(() -> end(replica, log)));
  }

  private void end(RaftReplica replica, RecoveredReplica log) {
    logs.add(context.wal().withMemberships(log));
    stopped.accept(replica);
    if (--running == 0) {
      List<RecoveredReplica> all = List.copyOf(logs);
      logs.clear();
      allStopped.accept(all);
    }
  }
}
