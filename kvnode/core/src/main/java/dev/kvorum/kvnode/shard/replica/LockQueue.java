package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.machine.Footprint;
import dev.kvorum.kvnode.shard.machine.LockTable;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.KeyAccess;
import dev.kvorum.kvnode.shard.machine.command.Proposal;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.StepCodec;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Lets the writes of a leader wait while their keys are locked, and passes them on in the order of
 * their arrival, or of their age where attempts wait by that. It only saves log entries: the state
 * machine decides. Used on the replica thread.
 */
final class LockQueue {
  /** After this time a write no longer keeps others from its free keys: its lock may be stuck. */
  private static final long CLAIM_NANOS = Duration.ofSeconds(1).toNanos();

  /** Longer for an attempt that must begin again if a younger one takes such a key. */
  private static final long CLAIM_BY_AGE_NANOS = Duration.ofSeconds(5).toNanos();

  /** The heap of a write that waits, besides its command and its keys. */
  private static final int WAITING_BYTES = 512;

  private record Waiting(
      PendingWrite write, Proposal proposal, List<KeyAccess> accesses, long sinceNanos) {
    long heapBytes() {
      return WAITING_BYTES + write.command().length + (long) accesses.size() * Footprint.ROW_BYTES;
    }

    /** Its attempt, if that waits by age. */
    Optional<AttemptId> byAge() {
      return switch (proposal) {
        case TransactionStep.Prepare step when step.attempt().waitsByAge() ->
            Optional.of(step.attempt());
        case TransactionStep.Decide step when step.attempt().waitsByAge() ->
            Optional.of(step.attempt());
        default -> Optional.empty();
      };
    }

    boolean hasWaitedLong(long now) {
      return now - sinceNanos >= (byAge().isPresent() ? CLAIM_BY_AGE_NANOS : CLAIM_NANOS);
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

  /** The same for those that wait by age. */
  private final KeyClaims wantedByAge = new KeyClaims();

  /** The attempts whose finish was passed on: a later entry won't meet their locks. */
  private final Set<AttemptId> finishing = new HashSet<>();

  private long releasesSeen;
  private boolean mayRelease;

  LockQueue(StateMachine machine, RaftCore core, WriteHold hold, ReplicaContext context) {
    locks = machine.keyValues().map(keys -> keys.transactions().locks());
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
    } else if (waiting.size() < queuedMax && heap.tryReserve(next.heapBytes())) {
      keep(next, placeOf(next), now);
      mayRelease |= next.byAge().isPresent();
    } else {
      write.end(new Outcome.Busy(Limit.LOCK_QUEUE));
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
    wantedByAge.clear();
    for (Waiting next : all) {
      if (!core.acceptsProposals() || !isBlocked(next)) {
        heap.release(next.heapBytes());
        pass(next, now);
      } else if (mayDeadlock(next)) {
        heap.release(next.heapBytes());
        next.write().end(new Outcome.MayDeadlock());
      } else {
        keep(next, waiting.size(), now);
      }
    }
  }

  /** Refuses the writes whose time is over. */
  void expire(long now) {
    mayRelease |=
        waiting.removeIf(
            each -> {
              boolean isOver = now - each.write().waitsForLockUntil(each.sinceNanos()) >= 0;
              if (isOver) {
                heap.release(each.heapBytes());
                each.write().end(new Outcome.Locked());
              }
              return isOver;
            });
    mayRelease |= waiting.stream().anyMatch(each -> each.hasWaitedLong(now));
    if (waiting.isEmpty()) {
      wanted.clear();
      wantedByAge.clear();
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

  /** Before the attempts that are younger, or else at the end. */
  private int placeOf(Waiting next) {
    int place = waiting.size();
    Optional<AttemptId> own = next.byAge();
    for (int i = place - 1; own.isPresent() && i >= 0; i--) {
      Optional<AttemptId> other = waiting.get(i).byAge();
      if (other.isPresent()) {
        if (own.get().mayWaitFor(other.get())) {
          break;
        }
        place = i;
      }
    }
    return place;
  }

  /**
   * Safety rule T9. A prepare that was passed on waits for nobody; when it ends, this is asked
   * again.
   */
  private boolean mayDeadlock(Waiting next) {
    Optional<AttemptId> own = next.byAge();
    return own.isPresent()
        && (isLockedBy(next.accesses(), holder -> !own.get().mayWaitFor(holder))
            || next.proposal() instanceof TransactionStep.Prepare
                && next.accesses().stream().anyMatch(wanted::conflictsWith));
  }

  private void keep(Waiting next, int place, long now) {
    waiting.add(place, next);
    KeyClaims claims = next.byAge().isPresent() ? wantedByAge : wanted;
    claims.add(
        next.hasWaitedLong(now)
            ? next.accesses().stream().filter(this::isLocked).toList()
            : next.accesses());
  }

  private boolean isBlocked(Waiting next) {
    return switch (next.proposal()) {
      case WriteGroup _ -> next.accesses().stream().allMatch(this::isLocked);
      // A copy, or a second part after a merge, would wait for its own attempt.
      case TransactionStep.Prepare prepare when hasLocks(prepare.attempt()) ->
          isLockedBy(next.accesses(), holder -> !holder.equals(prepare.attempt()));
      default -> {
        boolean queues = next.proposal() instanceof TransactionStep.Prepare;
        for (KeyAccess each : next.accesses()) {
          if (isLocked(each)
              || queues && (wanted.conflictsWith(each) || wantedByAge.conflictsWith(each))) {
            yield true;
          }
        }
        yield false;
      }
    };
  }

  private boolean hasLocks(AttemptId attempt) {
    return locks.orElseThrow().attempts().contains(attempt);
  }

  private boolean isLockedBy(List<KeyAccess> accesses, Predicate<AttemptId> holders) {
    return accesses.stream()
        .anyMatch(
            each ->
                locks
                    .orElseThrow()
                    .blocks(each, holder -> holders.test(holder) && !finishing.contains(holder)));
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
