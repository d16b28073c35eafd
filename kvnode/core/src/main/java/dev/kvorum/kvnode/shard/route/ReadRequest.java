package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import java.util.function.Supplier;

/**
 * A read of one key or record, by any replica of its shard.
 *
 * @param withoutShard the outcome if the map has no shard for the key
 */
record ReadRequest(Read read, ReplicaSelector replicas, Supplier<Outcome.Refusal> withoutShard)
    implements RequestRetry.Request<ShardDescriptor, Outcome.OfRead> {

  interface Read {
    ShardRead from(Shard replica, long untilNanos);
  }

  @Override
  public Attempt<Outcome.OfRead> send(ShardDescriptor shard, int attempt, long deadlineNanos) {
    Shard replica = replicas.selectAny(shard, attempt);
    ShardRead end = read.from(replica, replicas.attemptUntil(deadlineNanos, attempt));
    boolean noLeader = end instanceof ShardRead.Answered(Outcome.NoLeader _);
    replicas.answered(shard, replica, !noLeader);
    return switch (end) {
      case ShardRead.KeyNotInShard _ -> new Attempt.NotOwner<>();
      case ShardRead.Answered(Outcome.Locked locked) -> new Attempt.Locked<>(locked);
      case ShardRead.Answered(Outcome.OfRead outcome) ->
          noLeader ? new Attempt.NoLeader<>() : new Attempt.Done<>(outcome, true);
    };
  }

  @Override
  public Outcome.OfRead timedOut() {
    return new Outcome.NoLeader();
  }

  @Override
  public Outcome.OfRead withoutTarget() {
    return withoutShard.get();
  }
}
