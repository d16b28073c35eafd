package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.register.RegisterCommand;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A leaderless replica here that takes over the rows of others, in one epoch. All methods block.
 *
 * @param goesOn asked before each repeat of a write
 */
record OwnReplica(
    CoordinatorContext context,
    RaftReplica replica,
    ShardDescriptor shard,
    BooleanSupplier goesOn) {

  private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long BUSY_NANOS = Duration.ofMillis(10).toNanos();

  /** For a request to this replica or another one. */
  long deadlineNanos() {
    return context.node().clock().nanos() + TIMEOUT_NANOS;
  }

  /** Empty if the replica has ended meanwhile, and its engine is closed. */
  <T> Optional<T> whileOpen(Supplier<T> read) {
    try {
      return Optional.of(read.get());
    } catch (EngineException e) {
      if (replica.hasEnded()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Stores rows that another replica had in this epoch. Returns whether all are on the disk. */
  boolean copy(List<RegisterPage.Row> rows) {
    List<ReplicaRequest.Store> stores =
        rows.stream().map(row -> context.copy(shard, List.of(row), deadlineNanos())).toList();
    List<CompletableFuture<ReplicaReply>> replies = stores.stream().map(this::store).toList();
    boolean stored = true;
    for (int i = 0; i < stores.size(); i++) {
      stored &= isStored(stores.get(i), replies.get(i).join());
    }
    context.movedBytes().add(shard.id(), rows.stream().mapToLong(RegisterPage.Row::bytes).sum());
    return stored;
  }

  /** Returns whether the replica has applied the command; a full disk takes it, too. */
  boolean log(RegisterCommand command) {
    ReplicaRequest.Store store = context.store(shard, command, true, deadlineNanos());
    return isStored(store, store(store).join());
  }

  /** Tries again while the replica is busy. */
  private boolean isStored(ReplicaRequest.Store store, ReplicaReply first) {
    ReplicaReply reply = first;
    while (reply instanceof ReplicaReply.Busy && !replica.hasEnded() && goesOn.getAsBoolean()) {
      context.node().clock().parkNanos(this, BUSY_NANOS);
      reply = store(store).join();
    }
    return reply instanceof ReplicaReply.Stored;
  }

  private CompletableFuture<ReplicaReply> store(ReplicaRequest.Store store) {
    var reply = new CompletableFuture<ReplicaReply>();
    context.calls().answerHere(store, reply::complete);
    return reply;
  }
}
