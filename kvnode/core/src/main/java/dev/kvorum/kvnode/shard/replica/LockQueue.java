package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.machine.CommandCodec;
import dev.kvorum.kvnode.shard.machine.Footprint;
import dev.kvorum.kvnode.shard.machine.LockTable;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.StepCodec;
import dev.kvorum.kvnode.shard.machine.TransactionTables;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.KeyAccess;
import dev.kvorum.kvnode.shard.machine.command.Proposal;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Lets the writes of a leader wait while their keys are locked, and passes them on in the order of
 * their arrival. It only saves log entries: the state machine decides. Used on the replica thread.
 */
final class LockQueue {
  /** After this time a write no longer keeps others from its free keys: its lock may be stuck. */
  private static final long CLAIM_NANOS = Duration.ofSeconds(1).toNanos();

  /** The heap of a write that waits, besides its command and its keys. */
  private static final int WAITING_BYTES = 512;

  private record Waiting(
      PendingWrite write, Proposal proposal, List<KeyAccess> accesses, long sinceNanos) {
    long heapBytes() {
      return WAITING_BYTES + write.command().length + (long) accesses.size() * Footprint.ROW_BYTES;
    }

    boolean hasWaitedLong(long now) {
      return now - sinceNanos >= CLAIM_NANOS;
    }
  }

  private final Optional<LockTable> locks;
  private final RaftCore core;
  private final WriteHold hold;
  private final int queuedMax;
  private final HeapAccount heap;
  private final List<Waiting> waiting = new ArrayList<>();

  /** The keys of the prepares that were passed on and have not ended. */
  private final KeyClaims preparing = new KeyClaims();

  /** The keys of the writes that wait. A prepare stays behind them, so that none starves. */
  private final KeyClaims wanted = new KeyClaims();

  /** The attempts whose finish was passed on: a later entry won't meet their locks. */
  private final Set<AttemptId> finishing = new HashSet<>();

  private long releasesSeen;
  private boolean mayRelease;

  LockQueue(StateMachine machine, RaftCore core, WriteHold hold, ReplicaContext context) {
    locks = machine.transactions().map(TransactionTables::locks);
    this.core = core;
    this.hold = hold;
    queuedMax = context.limits().queuedMax();
    heap = context.pressure().heap().account(HeapShare.REQUESTS);
  }

  int size() {
    return waiting.size();
  }

  void take(PendingWrite write, long now) {
    if (!mayMeetLock(write)) {
      hold.take(write, now);
      return;
    }
    Proposal proposal = CommandCodec.decodeKeys(write.command());
    var next = new Waiting(write, proposal, proposal.accesses(), now);
    if (!isBlocked(next)) {
      pass(next, now);
    } else if (proposal instanceof TransactionStep.Prepare prepare && !prepare.waits()) {
      write.end(new Outcome.Locked());
    } else if (waiting.size() < queuedMax && heap.tryReserve(next.heapBytes())) {
      keep(next, now);
    } else {
      write.end(new Outcome.Busy());
    }
  }

  private boolean mayMeetLock(PendingWrite write) {
    if (locks.isEmpty() || write.isOfShard() || !core.acceptsProposals()) {
      return false;
    }
    return StepCodec.isStep(write.command())
        || !(locks.get().isEmpty() && preparing.isEmpty())
            && CommandCodec.isProposal(write.command());
  }

  /** Whether {@link #release} may pass a write on. */
  boolean isDue() {
    return !waiting.isEmpty()
        && (mayRelease
            || releasesSeen != locks.orElseThrow().releases()
            || !core.acceptsProposals());
  }

  /** Passes on the writes whose keys are free; all of them if this replica no longer leads. */
  void release(long now) {
    if (!isDue()) {
      return;
    }
    mayRelease = false;
    releasesSeen = locks.orElseThrow().releases();
    List<Waiting> all = List.copyOf(waiting);
    waiting.clear();
    wanted.clear();
    for (Waiting next : all) {
      if (!core.acceptsProposals() || !isBlocked(next)) {
        heap.release(next.heapBytes());
        pass(next, now);
      } else {
        keep(next, now);
      }
    }
  }

  /** Refuses the writes whose time is over. */
  void expire(long now) {
    mayRelease |=
        waiting.removeIf(
            each -> {
              boolean isOver = each.write().isOver(now);
              if (isOver) {
                heap.release(each.heapBytes());
                each.write().end(new Outcome.Locked());
              }
              return isOver;
            });
    mayRelease |= !waiting.isEmpty() && waiting.getFirst().hasWaitedLong(now);
    if (waiting.isEmpty()) {
      wanted.clear();
    }
  }

  /** The replica ends; no waiting write was proposed. */
  void endAll() {
    for (Waiting each : waiting) {
      heap.release(each.heapBytes());
      each.write().end(new WriteResult.NotLeader(OptionalLong.empty()));
    }
    waiting.clear();
  }

  private void keep(Waiting next, long now) {
    waiting.add(next);
    wanted.add(
        next.hasWaitedLong(now)
            ? next.accesses().stream().filter(this::isLocked).toList()
            : next.accesses());
  }

  private boolean isBlocked(Waiting next) {
    return switch (next.proposal()) {
      case WriteGroup _ -> next.accesses().stream().allMatch(this::isLocked);
      // A copy, or a second part after a merge, would wait for its own attempt.
      case TransactionStep.Prepare prepare when hasLocks(prepare.attempt()) ->
          isLockedByOthers(next.accesses(), prepare.attempt());
      case TransactionStep.Prepare _ ->
          next.accesses().stream().anyMatch(each -> isLocked(each) || wanted.conflictsWith(each));
      default -> next.accesses().stream().anyMatch(this::isLocked);
    };
  }

  private boolean hasLocks(AttemptId attempt) {
    return locks.orElseThrow().attempts().contains(attempt);
  }

  private boolean isLockedByOthers(List<KeyAccess> accesses, AttemptId own) {
    return accesses.stream()
        .anyMatch(
            each ->
                locks
                    .orElseThrow()
                    .blocks(each, holder -> !holder.equals(own) && !finishing.contains(holder)));
  }

  private boolean isLocked(KeyAccess access) {
    return preparing.conflictsWith(access)
        || locks.orElseThrow().blocks(access, holder -> !finishing.contains(holder));
  }

  /** Always through the hold of a cut (safety rule T13). */
  private void pass(Waiting next, long now) {
    PendingWrite write = next.write();
    if (next.proposal() instanceof TransactionStep.Prepare) {
      List<KeyAccess> accesses = next.accesses();
      preparing.add(accesses);
      write = write.whenEnded(() -> prepared(accesses));
    } else if (next.proposal() instanceof TransactionStep.Finish finish
        && finishing.add(finish.attempt())) {
      mayRelease = true;
      write = write.whenEnded(() -> finishing.remove(finish.attempt()));
    }
    hold.take(write, now);
  }

  private void prepared(List<KeyAccess> accesses) {
    preparing.remove(accesses);
    mayRelease = true;
  }
}
