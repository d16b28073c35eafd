package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Proposal;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommandCodec;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A write that waits for its outcome. Its callback is called exactly once: on the replica thread,
 * or on the caller's if the write is refused at once.
 */
public final class PendingWrite implements ReplicaInput {

  /**
   * Whether a write needs disk space, or only reads and deletes; only the latter is accepted while
   * space is short.
   */
  public enum DiskSpace {
    USED,
    FREED;

    public static DiskSpace of(Proposal proposal) {
      return switch (proposal) {
        case Command.Put _, Command.Touch _, Command.Add _ -> USED;
        case Command.Delete _ -> FREED;
        case Transaction transaction -> of(transaction.operations());
        case WriteGroup group -> of(group.writes());
        case TransactionStep step -> of(step.operations()); // a commit is never refused
      };
    }

    private static DiskSpace of(List<? extends Transaction.Op> operations) {
      for (Transaction.Op each : operations) {
        if (each instanceof Command.Write write && of(write) == USED) {
          return USED;
        }
      }
      return FREED;
    }
  }

  private static final byte[] NO_COMMAND = {};

  private final EntryKind kind;
  private final byte[] command;
  private final DiskSpace diskSpace;
  private final LockPatience patience;
  private final long deadlineNanos;
  private final Consumer<WriteResult> end;
  private final Optional<WriteTrace> trace;

  /**
   * @param command encoded; the leader fills in its stamp
   * @param end must not block: it only hands the result over
   */
  public PendingWrite(
      byte[] command, DiskSpace diskSpace, long deadlineNanos, Consumer<WriteResult> end) {
    this(command, diskSpace, LockPatience.UNTIL_DEADLINE, deadlineNanos, end);
  }

  public PendingWrite(
      byte[] command,
      DiskSpace diskSpace,
      LockPatience patience,
      long deadlineNanos,
      Consumer<WriteResult> end) {
    this(EntryKind.COMMAND, command, diskSpace, patience, deadlineNanos, end, Optional.empty());
  }

  private PendingWrite(
      EntryKind kind,
      byte[] command,
      DiskSpace diskSpace,
      LockPatience patience,
      long deadlineNanos,
      Consumer<WriteResult> end,
      Optional<WriteTrace> trace) {
    this.kind = kind;
    this.command = command;
    this.diskSpace = diskSpace;
    this.patience = patience;
    this.deadlineNanos = deadlineNanos;
    this.end = end;
    this.trace = trace;
  }

  public static PendingWrite of(Command command, long deadlineNanos, Consumer<WriteResult> end) {
    return new PendingWrite(
        CommandCodec.encode(command), DiskSpace.of(command), deadlineNanos, end);
  }

  /** A shard command; it ends like a write, even if it changes nothing. */
  public static PendingWrite of(
      ShardCommand command, long deadlineNanos, Consumer<WriteResult> end) {
    byte[] encoded = ShardCommandCodec.encode(command);
    return new PendingWrite(
        EntryKind.SHARD,
        encoded,
        DiskSpace.FREED,
        LockPatience.UNTIL_DEADLINE,
        deadlineNanos,
        end,
        Optional.empty());
  }

  /**
   * A copy that is timed from now on.
   *
   * @param stages gets them just before the callback gets the result; must not block either
   */
  public PendingWrite traced(Clock clock, Consumer<List<Stage>> stages) {
    var timed = new WriteTrace(clock.nanos());
    Consumer<WriteResult> report = _ -> stages.accept(timed.end(clock.nanos()));
    return new PendingWrite(
        kind, command, diskSpace, patience, deadlineNanos, report.andThen(end), Optional.of(timed));
  }

  /** A copy that runs an action before its callback. */
  PendingWrite whenEnded(Runnable action) {
    Consumer<WriteResult> first = _ -> action.run();
    return new PendingWrite(
        kind, command, diskSpace, patience, deadlineNanos, first.andThen(end), trace);
  }

  Optional<WriteTrace> trace() {
    return trace;
  }

  /**
   * A copy without the command, which the log has by now: a write that waits for the disk uses no
   * memory for it.
   */
  PendingWrite withoutCommand() {
    return new PendingWrite(kind, NO_COMMAND, diskSpace, patience, deadlineNanos, end, trace);
  }

  boolean isOfShard() {
    return kind == EntryKind.SHARD;
  }

  byte[] command() {
    return command;
  }

  public DiskSpace diskSpace() {
    return diskSpace;
  }

  boolean isOver(long nowNanos) {
    return nowNanos - deadlineNanos >= 0;
  }

  /** When the write stops waiting for a lock that it has met at this time. */
  long waitsForLockUntil(long sinceNanos) {
    return patience.waitsUntil(sinceNanos, deadlineNanos);
  }

  public void end(Outcome.OfWrite outcome) {
    end(new WriteResult.Ended(outcome));
  }

  public void end(WriteResult how) {
    end.accept(how);
  }
}
