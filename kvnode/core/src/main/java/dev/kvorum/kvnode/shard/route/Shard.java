package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.shard.machine.RecordLookup;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardChanges;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.LockPatience;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.line.LineReply;
import dev.kvorum.kvnode.shard.replica.line.LineRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Access to one shard, by the replica here or one on another node. Calls block their virtual
 * thread; deadlines are {@link System#nanoTime} values.
 */
public sealed interface Shard permits LocalShard, RemoteShard {

  /**
   * @param command encoded
   */
  WriteResult write(
      byte[] command, PendingWrite.DiskSpace diskSpace, LockPatience patience, long deadlineNanos);

  /**
   * As {@link #write}, but returns at once.
   *
   * @param end is called once, on any thread; must not block
   */
  void beginWrite(
      byte[] command,
      PendingWrite.DiskSpace diskSpace,
      LockPatience patience,
      long deadlineNanos,
      Optional<RequestTrace> trace,
      Consumer<WriteResult> end);

  ShardRead read(byte[] key, Consistency consistency, long deadlineNanos);

  /**
   * The outcomes of the first keys, or one refusal; none if the first key is of another shard. It
   * waits for no lock.
   */
  List<Outcome.OfRead> readGroup(ReadGroup group, long deadlineNanos);

  /** May wait until there is a change, or almost until the deadline. */
  ShardChanges changes(ChangesRequest request, long deadlineNanos);

  /** Is linearizable. */
  ShardRead find(RecordLookup lookup, long deadlineNanos);

  /**
   * Sends a request of waiters to the leader, and returns at once.
   *
   * @param end is called once, on any thread; must not block
   */
  void send(LineRequest request, long deadlineNanos, Consumer<LineReply> end);
}
