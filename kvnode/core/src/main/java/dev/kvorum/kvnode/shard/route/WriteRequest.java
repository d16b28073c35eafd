package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.LockPatience;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A write on its way to its shard's leader. It is sent again only after {@link
 * WriteResult.NotLeader} and {@link WriteResult.KeyNotInShard}, which say that it was not applied
 * and never will be. A write with a request id is also sent again after a lost answer, as a repeat
 * gets the outcome of the first: its client need not notice that a leader has died. For any other
 * write of a client, the log of the replica here may tell what a lost answer would have.
 */
final class WriteRequest implements RequestRetry.Request<ShardDescriptor, Outcome.OfWrite> {

  /** When a write is sent again though it may have been applied. */
  enum Repeat {
    NEVER,
    /** Its answer was lost, or its leader is gone. A slow leader keeps all of the time. */
    IF_LOST,
    /** Also after a part of its time, as a leader may hang and still not count as silent. */
    IF_LOST_OR_SLOW
  }

  private static final WriteResult NO_LEADER = new WriteResult.NotLeader(OptionalLong.empty());

  private final Optional<Command> ofClient;
  private final Supplier<byte[]> command;
  private final PendingWrite.DiskSpace diskSpace;
  private final Repeat repeat;
  private final ReplicaSelector replicas;
  private final Supplier<Outcome.Refusal> withoutShard;
  private final Requester requester = Requester.current();
  private boolean mayBeApplied;

  /** A client's write gets no {@linkplain NodeWriters writer} while this node has a replica. */
  private boolean reliesOnReplicaHere;

  private LockPatience chosenPatience = LockPatience.UNTIL_DEADLINE;

  /**
   * A write of the node itself.
   *
   * @param command encoded anew for each attempt: the bytes of an earlier one may be in a log, with
   *     the leader's time stamp
   * @param withoutShard the outcome if the map has no shard for the key
   */
  WriteRequest(
      Supplier<byte[]> command,
      PendingWrite.DiskSpace diskSpace,
      Repeat repeat,
      ReplicaSelector replicas,
      Supplier<Outcome.Refusal> withoutShard) {
    this(Optional.empty(), command, diskSpace, repeat, replicas, withoutShard);
  }

  /** A write of a client. */
  WriteRequest(
      Command command,
      Repeat repeat,
      ReplicaSelector replicas,
      Supplier<Outcome.Refusal> withoutShard) {
    this(
        Optional.of(command),
        () -> CommandCodec.encode(command),
        PendingWrite.DiskSpace.of(command),
        repeat,
        replicas,
        withoutShard);
  }

  private WriteRequest(
      Optional<Command> ofClient,
      Supplier<byte[]> command,
      PendingWrite.DiskSpace diskSpace,
      Repeat repeat,
      ReplicaSelector replicas,
      Supplier<Outcome.Refusal> withoutShard) {
    this.ofClient = ofClient;
    this.command = command;
    this.diskSpace = diskSpace;
    this.repeat = repeat;
    this.replicas = replicas;
    this.withoutShard = withoutShard;
  }

  @Override
  public Attempt<Outcome.OfWrite> send(ShardDescriptor shard, int attempt, long deadlineNanos) {
    if (isDropped()) {
      return dropped();
    }
    if (ofClient.isPresent() && !isIdempotent()) {
      reliesOnReplicaHere |= replicas.placedHere(shard).isPresent();
    }
    long until = until(attempt, deadlineNanos);
    return after(
        shard,
        replicas
            .selectForWrite(shard, attempt)
            .map(leader -> write(shard, leader, until))
            .orElse(NO_LEADER));
  }

  /** As {@link #send} for a write that may be repeated, but returns at once. */
  void begin(
      ShardDescriptor shard,
      int attempt,
      long deadlineNanos,
      Optional<RequestTrace> trace,
      Consumer<Attempt<Outcome.OfWrite>> end) {
    if (isDropped()) {
      end.accept(dropped());
      return;
    }
    Optional<Shard> found = replicas.selectForWrite(shard, attempt);
    if (found.isEmpty()) {
      end.accept(after(shard, NO_LEADER));
      return;
    }
    Shard leader =
        found.get() instanceof RemoteShard remote
            ? replicas.untilReplaced(shard, remote)
            : found.get();
    leader.beginWrite(
        command.get(),
        diskSpace,
        patience(),
        until(attempt, deadlineNanos),
        trace,
        result -> end.accept(after(shard, result)));
  }

  private boolean isDropped() {
    return requester.isFromBeforeAbsence(replicas.clock());
  }

  private Attempt<Outcome.OfWrite> dropped() {
    return new Attempt.Done<>(
        mayBeApplied ? new Outcome.Unknown() : new Outcome.Busy(Limit.NODE_WAS_AWAY), false);
  }

  private long until(int attempt, long deadlineNanos) {
    return repeat == Repeat.IF_LOST_OR_SLOW
        ? replicas.attemptUntil(deadlineNanos, attempt)
        : deadlineNanos;
  }

  private Attempt<Outcome.OfWrite> after(ShardDescriptor shard, WriteResult end) {
    return switch (end) {
      case WriteResult.Ended(Outcome.OfWrite outcome) -> ended(shard, outcome);
      case WriteResult.KeyNotInShard _ -> new Attempt.NotOwner<>();
      case WriteResult.NotLeader(OptionalLong leader) ->
          replicas.learn(shard, leader) ? new Attempt.Redirected<>() : new Attempt.NoLeader<>();
    };
  }

  private WriteResult write(ShardDescriptor shard, Shard leader, long untilNanos) {
    if (leader instanceof RemoteShard remote) {
      if (isIdempotent()) {
        return replicas
            .untilReplaced(shard, remote)
            .write(command.get(), diskSpace, patience(), untilNanos);
      }
      Optional<RaftReplica> follower = replicas.follower(shard);
      if (ofClient.isPresent() && follower.isPresent()) {
        return replicas
            .untilNobodyAnswers(remote, follower.get())
            .write(ofClient.get(), follower.get(), patience(), untilNanos);
      }
      if (reliesOnReplicaHere && follower.isEmpty()) {
        // Only the guessed leader can tell the outcome, so waiting is futile once it is silent.
        return replicas.untilSilent(remote).write(command.get(), diskSpace, patience(), untilNanos);
      }
    }
    return leader.write(command.get(), diskSpace, patience(), untilNanos);
  }

  @Override
  public Outcome.OfWrite timedOut() {
    return mayBeApplied ? new Outcome.Unknown() : new Outcome.NoLeader();
  }

  @Override
  public Outcome.OfWrite withoutTarget() {
    return mayBeApplied ? new Outcome.Unknown() : withoutShard.get();
  }

  /** Whether the answer to a copy was lost, so that it may be applied at any time. */
  boolean mayBeApplied() {
    return mayBeApplied;
  }

  void setPatience(LockPatience chosen) {
    chosenPatience = chosen;
  }

  /**
   * Once an answer is lost, the write waits until its deadline anyway. Giving up at a lock would
   * then leave its outcome unknown.
   */
  LockPatience patience() {
    return mayBeApplied ? LockPatience.UNTIL_DEADLINE : chosenPatience;
  }

  /** A refused repeat proves nothing about an earlier attempt, which may be applied. */
  boolean isRefusedRepeat(Outcome.OfWrite outcome) {
    return mayBeApplied && outcome instanceof Outcome.Refusal;
  }

  private boolean isIdempotent() {
    return repeat != Repeat.NEVER;
  }

  private Attempt<Outcome.OfWrite> ended(ShardDescriptor shard, Outcome.OfWrite outcome) {
    if (outcome instanceof Outcome.Locked) {
      return patience() == LockPatience.SHORT
          ? new Attempt.Done<>(outcome, true)
          : new Attempt.Locked<>(mayBeApplied ? new Outcome.Unknown() : outcome);
    }
    boolean lost = outcome instanceof Outcome.Unknown;
    boolean noLeader = outcome instanceof Outcome.NoLeader;
    mayBeApplied |= lost;
    if (outcome instanceof Outcome.PartlyOwned && ofClient.isPresent() && mayBeApplied) {
      return new Attempt.Done<>(new Outcome.Unknown(), false);
    }
    if (isIdempotent() && (lost || noLeader || isRefusedRepeat(outcome))) {
      replicas.forget(shard);
      return new Attempt.NoLeader<>();
    }
    return new Attempt.Done<>(outcome, !lost && !noLeader);
  }
}
