package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.leaderless.Round;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.machine.register.RegisterValue;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.RequestRetry;
import java.util.List;
import java.util.Optional;

/**
 * Stores rows of a backup at a majority of a loading leaderless shard. They keep their versions, so
 * a repeat changes nothing.
 */
final class QuorumLoad implements RequestRetry.Request<ShardDescriptor, Outcome.OfWrite> {

  /** A megabyte takes longer than the write of a client. */
  private static final long ATTEMPT_NANOS = 5 * CoordinatorContext.ATTEMPT_NANOS;

  private final CoordinatorContext context;
  private final List<RegisterPage.Row> rows;

  QuorumLoad(CoordinatorContext context, List<BackupRow> rows) {
    this.context = context;
    this.rows =
        rows.stream()
            .map(
                row ->
                    new RegisterPage.Row(
                        row.key(), new RegisterValue(row.version(), Optional.of(row.value()))))
            .toList();
  }

  @Override
  public RequestRetry.Attempt<Outcome.OfWrite> send(
      ShardDescriptor shard, int attempt, long deadlineNanos) {
    long now = context.node().clock().nanos();
    long until = now + Math.min(ATTEMPT_NANOS, deadlineNanos - now);
    ReplicaNodes nodes = ReplicaNodes.of(shard, context.node().self(), 0);
    ReplicaRequest.Store store = context.copy(shard, rows, until);
    var stored = new Round<ReplicaReply>(nodes.voters(), nodes.majority());
    List<ReplicaReply> failures = context.calls().askAll(stored, _ -> store, until);
    if (stored.hasEnough()) {
      context.calls().tell(nodes.learners(), store, until);
      return new RequestRetry.Attempt.Done<>(new Outcome.Replaced(shard.epoch()), true);
    }
    return failures.stream()
        .flatMap(failure -> refusal(failure).stream())
        .findFirst()
        .<RequestRetry.Attempt<Outcome.OfWrite>>map(
            outcome -> new RequestRetry.Attempt.Done<>(outcome, true))
        .orElseGet(RequestRetry.Attempt.NoLeader::new);
  }

  /** The replies after which an immediate repeat would only add load. */
  private static Optional<Outcome.OfWrite> refusal(ReplicaReply failure) {
    if (failure instanceof ReplicaReply.DiskFull) {
      return Optional.of(new Outcome.DiskFull());
    }
    if (failure instanceof ReplicaReply.MemoryFull) {
      return Optional.of(new Outcome.MemoryFull());
    }
    return failure instanceof ReplicaReply.Busy(Limit limit)
        ? Optional.of(new Outcome.Busy(limit))
        : Optional.empty();
  }

  @Override
  public Outcome.OfWrite timedOut() {
    return new Outcome.Unknown();
  }

  @Override
  public Outcome.OfWrite withoutTarget() {
    return new Outcome.NoSuchKeyspace();
  }
}
