package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import java.util.List;
import java.util.function.Supplier;

/**
 * A group of reads, by any replica of its shard. A refusal of the whole group is the only outcome
 * of its result.
 *
 * @param withoutShard the outcome if the map has no shard for the first key
 */
record ReadGroupRequest(
    ReadGroup group, ReplicaSelector replicas, Supplier<Outcome.Refusal> withoutShard)
    implements RequestRetry.Request<ShardDescriptor, List<Outcome.OfRead>> {

  @Override
  public Attempt<List<Outcome.OfRead>> send(
      ShardDescriptor shard, int attempt, long deadlineNanos) {
    Shard replica = replicas.selectAny(shard, attempt);
    List<Outcome.OfRead> outcomes =
        replica.readGroup(group, replicas.attemptUntil(deadlineNanos, attempt));
    boolean noLeader = !outcomes.isEmpty() && outcomes.getFirst() instanceof Outcome.NoLeader;
    replicas.answered(shard, replica, !noLeader);
    if (outcomes.isEmpty()) {
      return new Attempt.NotOwner<>();
    }
    return noLeader ? new Attempt.NoLeader<>() : new Attempt.Done<>(outcomes, true);
  }

  @Override
  public List<Outcome.OfRead> timedOut() {
    return List.of(new Outcome.NoLeader());
  }

  @Override
  public List<Outcome.OfRead> withoutTarget() {
    return List.of(withoutShard.get());
  }
}
