package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.line.LineReply;
import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Asks the leader of a shard for a place in the line of a key. A repeat replaces the first place.
 *
 * @param endNanos of the wait
 * @param awaitLeader see {@link NodeWaiters#listen}
 * @param withoutShard the outcome if the map has no shard for the key
 */
record JoinRequest(
    NodeWaiters waiters,
    LinePlace place,
    long endNanos,
    ReplicaSelector replicas,
    Runnable awaitLeader,
    Supplier<Outcome.Refusal> withoutShard)
    implements RequestRetry.Request<ShardDescriptor, Optional<Outcome.Refusal>> {

  @Override
  public Attempt<Optional<Outcome.Refusal>> send(
      ShardDescriptor shard, int attempt, long deadlineNanos) {
    Optional<Shard> found = replicas.selectLeader(shard, attempt);
    if (found.isEmpty()) {
      return after(shard, new WriteResult.NotLeader(OptionalLong.empty()));
    }
    Shard leader =
        found.get() instanceof RemoteShard remote
            ? replicas.untilReplaced(shard, remote)
            : found.get();
    long waitNanos = Math.max(0, endNanos - replicas.clock().nanos());
    long until = replicas.attemptUntil(deadlineNanos, attempt);
    switch (waiters.join(leader, place, waitNanos, until)) {
      case LineReply.Called _ -> place.call();
      case LineReply.Waiting(long session) ->
          waiters.listen(leader, shard.id(), session, place, awaitLeader);
      case LineReply.NotServed(WriteResult why) -> {
        return after(shard, why);
      }
    }
    return new Attempt.Done<>(Optional.empty(), true);
  }

  private Attempt<Optional<Outcome.Refusal>> after(ShardDescriptor shard, WriteResult why) {
    return switch (why) {
      case WriteResult.Ended(Outcome.Refusal refusal) ->
          new Attempt.Done<>(Optional.of(refusal), true);
      case WriteResult.Ended _ -> new Attempt.NoLeader<>();
      case WriteResult.KeyNotInShard _ -> new Attempt.NotOwner<>();
      case WriteResult.NotLeader(OptionalLong leader) ->
          replicas.learn(shard, leader) ? new Attempt.Redirected<>() : new Attempt.NoLeader<>();
    };
  }

  @Override
  public Optional<Outcome.Refusal> timedOut() {
    return Optional.of(new Outcome.NoLeader());
  }

  @Override
  public Optional<Outcome.Refusal> withoutTarget() {
    return Optional.of(withoutShard.get());
  }
}
