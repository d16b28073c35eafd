package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.read.ShardView;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets the writes of a leader wait while a cut takes its views of all shards. A hold needs no log
 * entry, and ends by itself (safety rule B2). Used on the replica thread.
 */
public final class WriteHold {

  /** The longest hold. */
  public static final long NANOS_MAX = Duration.ofMillis(500).toNanos();

  private static final long ROUND_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  /**
   * After a hold for a snapshot, a leader takes none for so many times as long (safety rule B14).
   */
  private static final int REST_FACTOR = 32;

  /**
   * What a rest has beyond this is put off, so that one slow hold doesn't fail the next snapshot.
   */
  private static final long SHORT_REST_NANOS = Duration.ofSeconds(2).toNanos();

  private static final long PUT_OFF_NANOS_MAX = 2 * REST_FACTOR * NANOS_MAX;

  /** What a cut is made for. */
  public enum Purpose {
    BACKUP,
    INCREMENT,
    SNAPSHOT,
    STANDBY
  }

  private final RaftCore core;
  private final StateMachine machine;
  private final Proposals proposals;
  private final PendingReads reads;
  private final int queuedMax;
  private final Queue<PendingWrite> waiting = new ArrayDeque<>();
  private final ApplyLag lag = new ApplyLag(NANOS_MAX);
  private @Nullable Hold hold;
  private long sinceNanos;

  /** No hold for a snapshot begins before this time. */
  private volatile OptionalLong restUntilNanos = OptionalLong.empty();

  /** How much longer the last rest should have been. */
  private long putOffNanos;

  /** Waits for the view of the current hold. */
  private Optional<Consumer<HoldResult>> unanswered = Optional.empty();

  /**
   * @param lastIndex of the log, which has an entry of the leader's own term by then
   */
  private record Hold(long cut, Purpose purpose, long term, long lastIndex, long stampMillis) {}

  WriteHold(
      RaftCore core, StateMachine machine, Proposals proposals, PendingReads reads, int queuedMax) {
    this.core = core;
    this.machine = machine;
    this.proposals = proposals;
    this.reads = reads;
    this.queuedMax = queuedMax;
  }

  boolean isActive() {
    return hold != null;
  }

  /** The number of writes that wait. */
  int size() {
    return waiting.size();
  }

  /** Proposes a write or a step of the shard, or lets it wait for the end of the hold. */
  void take(PendingWrite write, long now) {
    if (!isActive()) {
      proposals.take(write, now);
    } else if (waiting.size() < queuedMax) {
      waiting.add(write);
    } else {
      write.end(new Outcome.Busy(Limit.REPLICA_QUEUE));
    }
  }

  /**
   * A leader refuses while it rests, and while it lags so much that a hold would end without a
   * view. Such a hold would pause the writes in vain, and its rest would refuse snapshots for long
   * after the leader has caught up. Thread-safe.
   */
  boolean refusesSnapshots(long now) {
    return lag.isTooLong() || restUntilNanos.stream().anyMatch(until -> now - until < 0);
  }

  void begin(long cut, Purpose purpose, Consumer<HoldResult> answer, long now) {
    if (!core.acceptsProposals() || proposals.delaysReads()) {
      answer.accept(new HoldResult.Refused("its leader has just changed"));
    } else if (hold != null
        || purpose == Purpose.SNAPSHOT && refusesSnapshots(now)
        || purpose == Purpose.STANDBY && lag.isTooLong()) {
      answer.accept(new HoldResult.Busy());
    } else {
      hold = new Hold(cut, purpose, core.term(), core.status().last(), Math.abs(proposals.stamp()));
      sinceNanos = now;
      unanswered = Optional.of(answer);
      takeViewIfApplied();
    }
  }

  /** Comes in each turn of the replica. */
  void measureLag(long now) {
    lag.update(core.applied(), core.leads() ? core.lastPosition().index() : 0, now);
  }

  /** Answers with a view once the engine has the whole log. */
  void takeViewIfApplied() {
    Hold current = hold;
    if (current != null
        && unanswered.isPresent()
        && leadsIn(current.term())
        && core.applied() >= current.lastIndex()) {
      answer(
          ShardView.of(machine)
              .<HoldResult>map(
                  view ->
                      new HoldResult.Held(
                          view,
                          current.term(),
                          Math.max(current.stampMillis(), machine.stampMillis())))
              .orElseGet(() -> new HoldResult.Refused("its replica has no state yet")));
    }
  }

  /**
   * Ends the hold, and proves by a round that no other replica has led since it began (safety rule
   * B1). Writes need not wait for the round: they are committed after the moment of the cut.
   *
   * @param answer gets the duration of the hold; nothing if it was broken
   */
  void confirm(long cut, long term, Consumer<OptionalLong> answer, long now) {
    if (!hasHeld(cut, term)) {
      answer.accept(OptionalLong.empty());
      return;
    }
    long heldNanos = now - sinceNanos;
    end(now);
    Consumer<ReadResult> afterRound =
        round ->
            answer.accept(
                isOwnRound(round, term) ? OptionalLong.of(heldNanos) : OptionalLong.empty());
    reads.add(
        new PendingRead(PendingRead.Proof.ROUND, now + ROUND_NANOS_MAX, afterRound), core, now);
  }

  private boolean hasHeld(long cut, long term) {
    return hold != null && hold.cut() == cut && hold.term() == term && unanswered.isEmpty();
  }

  /** A replica that has lost its leadership gets its read granted, too: by the new leader. */
  private boolean isOwnRound(ReadResult round, long term) {
    return round instanceof ReadResult.Granted && leadsIn(term);
  }

  /** The cut is void. */
  void release(long cut, long now) {
    if (hold != null && hold.cut() == cut) {
      end(now);
    }
  }

  /** Ends a hold that has lasted for too long, or whose leader no longer leads. */
  void endIfBroken(long now) {
    if (hold != null && (!leadsIn(hold.term()) || now - sinceNanos >= NANOS_MAX)) {
      end(now);
    }
  }

  /** The replica ends; no waiting write was proposed. */
  void endAll() {
    hold = null;
    answer(new HoldResult.Refused("its leader has stopped"));
    waiting.forEach(write -> write.end(new WriteResult.NotLeader(OptionalLong.empty())));
    waiting.clear();
  }

  private void end(long now) {
    if (hold != null && hold.purpose() == Purpose.SNAPSHOT) {
      beginRest(now);
    }
    hold = null;
    answer(new HoldResult.Refused("its leader has changed, or didn't apply its log in time"));
    for (PendingWrite write = waiting.poll(); write != null; write = waiting.poll()) {
      proposals.take(write, now);
    }
  }

  private void beginRest(long now) {
    long owed = Math.max(0, putOffNanos - (sinceNanos - restUntilNanos.orElse(sinceNanos)));
    long due = REST_FACTOR * Math.min(now - sinceNanos, NANOS_MAX);
    long more = Math.clamp(due - SHORT_REST_NANOS, 0, PUT_OFF_NANOS_MAX - owed);
    putOffNanos = owed + more;
    restUntilNanos = OptionalLong.of(now + due - more);
  }

  private void answer(HoldResult result) {
    Optional<Consumer<HoldResult>> asking = unanswered;
    unanswered = Optional.empty();
    asking.ifPresent(answer -> answer.accept(result));
  }

  private boolean leadsIn(long term) {
    return core.leads() && core.term() == term;
  }
}
