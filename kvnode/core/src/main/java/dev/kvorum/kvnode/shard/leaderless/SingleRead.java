package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.leaderless.Round;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.machine.register.RegisterValue;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import dev.kvorum.kvnode.shard.route.RequestRetry.Request;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads one key of a leaderless shard at one replica, which may have an old value. If this node has
 * a replica, no other one answers: so clients of this node never see a key go back to an older
 * value.
 */
record SingleRead(
    CoordinatorContext context,
    byte[] key,
    Supplier<Outcome.Refusal> withoutShard,
    ReachedLimit reached)
    implements Request<ShardDescriptor, Outcome.OfRead> {

  @Override
  public Attempt<Outcome.OfRead> send(ShardDescriptor shard, int attempt, long deadlineNanos) {
    long self = context.node().self();
    ReplicaNodes nodes = ReplicaNodes.of(shard, self, PartitionKey.hash(key));
    long until = context.attemptUntil(deadlineNanos);
    Optional<RegisterValue> found =
        nodes.isHere(self)
            ? ask(shard, List.of(self), true, until).or(() -> takenOver(shard, nodes, until))
            : ask(shard, nodes.voters(), true, until);
    return found
        .<Attempt<Outcome.OfRead>>map(value -> new Attempt.Done<>(QuorumRead.outcome(value), true))
        .orElseGet(Attempt.NoLeader::new);
  }

  private Optional<RegisterValue> ask(
      ShardDescriptor shard, List<Long> nodes, boolean alone, long until) {
    var round = new Round<ReplicaReply>(nodes, 1);
    var request = new ReplicaRequest.GetValue(shard.id(), shard.epoch(), alone, key);
    reached.note(context.calls().ask(round, _ -> request, until));
    return round.answers().values().stream().findFirst().map(ReplicaValues::of).map(List::getFirst);
  }

  /**
   * The replica here is new, and may lack the key: gives it the value that a majority has, and then
   * reads it here.
   */
  private Optional<RegisterValue> takenOver(ShardDescriptor shard, ReplicaNodes nodes, long until) {
    Optional<RegisterValue> current = QuorumRead.readOnce(context, key, shard, nodes, until);
    if (current.isEmpty()) {
      return Optional.empty();
    }
    List<Long> here = List.of(context.node().self());
    var stored = new Round<ReplicaReply>(here, 1);
    ReplicaRequest.Store store =
        context.copy(shard, List.of(new RegisterPage.Row(key, current.get())), until);
    reached.note(context.calls().ask(stored, _ -> store, until));
    return stored.hasEnough() ? ask(shard, here, false, until) : Optional.empty();
  }

  @Override
  public Outcome.OfRead timedOut() {
    return reached.noQuorum(0, 0);
  }

  @Override
  public Outcome.OfRead withoutTarget() {
    return withoutShard.get();
  }
}
