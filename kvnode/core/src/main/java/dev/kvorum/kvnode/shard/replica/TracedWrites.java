package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import java.util.ArrayList;
import java.util.List;

/**
 * The traced writes that a replica has proposed. While there are some, each turn shows them how far
 * the log, the commit and the peers have come. Used on the replica thread.
 */
final class TracedWrites {

  /** Further ones get a single stage after their proposal. */
  static final int WRITES_MAX = 64;

  private final ReplicaContext context;
  private final RaftCore core;
  private final long silenceNanos;
  private final List<WriteTrace> traces = new ArrayList<>();
  private long listensSinceNanos;

  TracedWrites(ReplicaOptions options, ReplicaContext context, RaftCore core) {
    this.context = context;
    this.core = core;
    silenceNanos = options.raft().electionMinNanos();
    listensSinceNanos = context.clock().nanos();
  }

  void proposed(WriteTrace trace, long index) {
    trace.proposed(index, context.clock().nanos());
    traces.removeIf(WriteTrace::hasEnded);
    if (traces.size() < WRITES_MAX) {
      traces.add(trace);
    }
  }

  /** A new leader has heard from no peer yet, and neither has one whose group was quiescent. */
  void listenAnew(long now) {
    listensSinceNanos = now;
  }

  /** Called at the end of the first half of each turn, so before a write is applied. */
  void observe() {
    if (traces.isEmpty()) {
      return;
    }
    traces.removeIf(WriteTrace::hasEnded);
    RaftStatus status = core.status();
    long now = context.clock().nanos();
    boolean knowsSilence = now - listensSinceNanos > silenceNanos;
    for (WriteTrace trace : traces) {
      trace.observe(status, knowsSilence, context.map()::ordinalOfReplica, now);
    }
  }
}
