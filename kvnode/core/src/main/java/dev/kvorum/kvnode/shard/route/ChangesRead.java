package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardChanges;
import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import java.util.function.Supplier;

/**
 * Asks for changes at a replica of a shard. A request that waits for the next change prefers the
 * leader, because a follower learns of a commit only with the leader's next message.
 *
 * @param withoutShard the outcome if the map has no shard for the first hash
 */
record ChangesRead(
    ChangesRequest request, ReplicaSelector replicas, Supplier<Outcome.Refusal> withoutShard)
    implements RequestRetry.Request<ShardDescriptor, ChangesResult> {

  @Override
  public Attempt<ChangesResult> send(ShardDescriptor shard, int attempt, long deadlineNanos) {
    Shard replica =
        request.isForNextChange() && attempt == 0
            ? replicas.selectLeaderIfSound(shard)
            : replicas.selectAny(shard, attempt);
    // One that waits for a change may take all the time; if it fails, the next request avoids it.
    long until = request.waits() ? deadlineNanos : replicas.attemptUntil(deadlineNanos, attempt);
    ShardChanges end = replica.changes(request, until);
    boolean noLeader =
        end instanceof ShardChanges.Answered(ChangesResult.Refused(Outcome.NoLeader _));
    replicas.answered(shard, replica, !noLeader);
    return switch (end) {
      case ShardChanges.KeyNotInShard _ -> new Attempt.NotOwner<>();
      case ShardChanges.Answered(ChangesResult result) ->
          noLeader ? new Attempt.NoLeader<>() : new Attempt.Done<>(result, true);
    };
  }

  @Override
  public ChangesResult timedOut() {
    return new ChangesResult.Refused(new Outcome.NoLeader());
  }

  @Override
  public ChangesResult withoutTarget() {
    return new ChangesResult.Refused(withoutShard.get());
  }
}
