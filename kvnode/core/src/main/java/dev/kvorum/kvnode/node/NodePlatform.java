package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.peer.PeerEvents;
import dev.kvorum.kvnode.peer.PeerNetwork;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.shard.hosting.LocalReplicas;
import dev.kvorum.kvnode.shard.replica.background.BackgroundQueues;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.thread.ReplicaScheduler;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.ReadLimit;
import java.io.IOException;
import java.util.concurrent.Executor;

/**
 * The platform that a node runs on: threads, disk and network in production, events in the
 * simulation.
 */
public interface NodePlatform {

  Clock clock();

  Disk disk();

  HeapBudget heap();

  /** The node's name, for people. */
  String name();

  /** Runs tasks that take longer than a heartbeat. */
  BackgroundQueues background();

  /** Lets the requests of backups and restores rest, on their own threads. */
  default BackgroundQueues.Pace requestPace() {
    return (_, _) -> {};
  }

  /** Runs the replicas. */
  ReplicaScheduler scheduler();

  /** Runs each task on a virtual thread of its own. */
  Executor requestThreads();

  /** For a task that its caller waits for, and that must not wait behind requests for a carrier. */
  default Executor urgentThreads() {
    return Runnable::run;
  }

  ReadLimit readLimit();

  /** The time that the JVM's compilers have worked since its start. */
  long compileNanos();

  /** The time in which the process got no processor, since some moment. */
  long pausedNanos();

  default WarmUpWindow.State warmUp() {
    return WarmUpWindow.State.NONE;
  }

  /** Starts a long-running task on a thread of its own. */
  void start(String name, Runnable work);

  /** Opens the network; other nodes can't connect yet. */
  PeerNetwork connect(PeerEvents events, RequestHandler requests, RequestHandler joinRequests)
      throws IOException;

  /** The replicas' data outside the log. */
  LocalReplicas.Storage storage(ReplicaContext context, LocalShards local);

  /** Returns when all that was appended to the log is on the disk. */
  void syncLog();

  /** The command that registers this start in meta. */
  NodeCommand.NodeBooted boot();

  Termination termination();
}
