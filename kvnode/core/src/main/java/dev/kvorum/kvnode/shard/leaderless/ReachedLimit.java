package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.List;
import java.util.Optional;

/**
 * Remembers the last limit at which a replica has refused a read, so that the client learns why too
 * few replicas have answered. Each read has its own. Any thread.
 */
final class ReachedLimit {
  private volatile Optional<Limit> last = Optional.empty();

  void note(List<ReplicaReply> failures) {
    failures.forEach(
        failure -> failure.reachedLimit().ifPresent(limit -> last = Optional.of(limit)));
  }

  Outcome.NoQuorum noQuorum(int answering, int replicas) {
    return new Outcome.NoQuorum(answering, replicas, last);
  }
}
