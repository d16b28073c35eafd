package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommandCodec;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.machine.time.StampClock;
import dev.kvorum.kvnode.shard.replica.context.EntryMemory;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/**
 * The writes of one replica. A leader stamps and proposes them and keeps each until its outcome is
 * certain; a replica that doesn't lead answers with the leader's node. Used on the replica thread.
 */
final class Proposals implements StateMachine.Applied {

  private static final long EXPIRE_NANOS = Duration.ofSeconds(10).toNanos();

  private final ReplicaOptions options;
  private final ReplicaContext context;
  private final StateMachine machine;
  private final RaftCore core;
  private final PendingWrites writes = new PendingWrites();
  private final ForwardedWrites forwarded;
  private final StampClock stampClock = new StampClock();
  private final EntryMemory.Part entries;
  private final Optional<ExpirySchedule> expirySchedule;
  private final Optional<DateSchedule> dateSchedule;
  private final WriteAdmission admission;
  private final TracedWrites traced;
  private boolean logIsFull;
  private long openedInTerm;

  /** The last term in which this replica has known a leader. */
  private long ledInTerm;

  /** Whether the batch that is being applied has a command whose stamp counts. */
  private boolean isBatchStamped;

  Proposals(
      ReplicaOptions options,
      ReplicaContext context,
      StateMachine machine,
      RaftCore core,
      TracedWrites traced) {
    this.options = options;
    this.context = context;
    this.machine = machine;
    this.core = core;
    this.traced = traced;
    forwarded =
        new ForwardedWrites(
            options.replica(), machine, new SplittableRandom(options.seed()).nextLong());
    entries = context.entries().new Part();
    admission = new WriteAdmission(options, context.pressure(), machine, core);
    expirySchedule =
        machine.keyValues().map(keys -> new ExpirySchedule(keys, context.clock().nanos()));
    dateSchedule = machine.keyValues().map(keys -> new DateSchedule(keys, core, context.clock()));
    observeStamp();
  }

  /** The number of writes that are proposed and not decided. */
  int size() {
    return writes.size();
  }

  /** Thread-safe. */
  ForwardedWrites forwarded() {
    return forwarded;
  }

  @Override
  public boolean wantsOutcome(Entry entry) {
    return writes.wantsOutcome(entry) || forwarded.waitsFor(entry);
  }

  @Override
  public void applied(Entry entry, WriteResult end) {
    isBatchStamped |= entry.kind() == EntryKind.COMMAND && end instanceof WriteResult.Ended;
    writes.applied(entry, end);
    forwarded.applied(entry, end);
  }

  void take(PendingWrite write, long now) {
    if (!core.acceptsProposals()
        || isForAnotherTerm(write)
        || context.clock().away().dropsAllWrites()) {
      write.end(new WriteResult.NotLeader(leaderNode()));
    } else if (writes.size() >= context.limits().queuedMax()) {
      write.end(new Outcome.Busy(Limit.REPLICA_QUEUE));
    } else if (isTooMuchForTheLog(write)) {
      write.end(new Outcome.Busy(Limit.LOG_SIZE));
    } else if (context.entries().isFull()) {
      write.end(new Outcome.Busy(Limit.LOG_MEMORY));
    } else if (write.isOver(now)) {
      write.end(
          new Outcome.NoLeader()); // the client timed out, and the write certainly didn't happen
    } else {
      admit(write);
    }
  }

  /**
   * Safety rule A23. Otherwise:
   *
   * <ol>
   *   <li>A write to leader A is held up. Its sender applies an entry of the next leader, and
   *       repeats the write there.
   *   <li>A leads again, gets the first copy, and applies the write a second time.
   * </ol>
   */
  private boolean isForAnotherTerm(PendingWrite write) {
    return !write.isOfShard()
        && machine
            .keyValues()
            .flatMap(keys -> keys.forwardId(write.command()))
            .filter(id -> id.term() != core.term())
            .isPresent();
  }

  private void admit(PendingWrite write) {
    WriteAdmission.Cost cost;
    Optional<Outcome.Refusal> refusal;
    try {
      cost = admission.cost(write);
      refusal = admission.refusal(write, cost);
    } catch (EngineException e) {
      e.throwUnlessDamage(); // which the engine has reported, so this replica hands over
      write.end(new WriteResult.NotLeader(OptionalLong.empty()));
      return;
    }
    if (refusal.isPresent()) {
      write.end(refusal.get());
      return;
    }
    LogPosition position = propose(write);
    writes.add(position, write);
    entries.proposed(write.command().length);
    admission.proposed(position.index(), cost);
    if (write.trace().isPresent()) {
      traced.proposed(write.trace().get(), position.index());
    }
  }

  /** Counts the replica's heap; splits, merges and snapshots change it without an entry. */
  void countHeap() {
    admission.count(core.applied());
  }

  boolean wantsTicks() {
    return admission.wantsTicks();
  }

  /**
   * Writes that free space are accepted in any case. Otherwise the disk has no room for the next
   * snapshot, so the log can't be compacted, and no deletion can free any room.
   */
  private boolean isTooMuchForTheLog(PendingWrite write) {
    return logIsFull && (write.diskSpace() == PendingWrite.DiskSpace.USED || onlyReads(write));
  }

  private boolean onlyReads(PendingWrite write) {
    return !write.isOfShard()
        && machine.keyValues().isPresent()
        && CommandCodec.onlyReads(write.command());
  }

  /**
   * Leaves the time before a new leader out of the shard's time, on followers too: one may lead
   * before an entry has told it. Proposes the shard's first command, before any write of a leader.
   */
  void openShard() {
    if (ledInTerm != core.term() && core.leader() != HardState.NOBODY) {
      ledInTerm = core.term();
      stampClock.beginTerm(core.leaderlessNanos(), unpausedNanos());
    }
    if (openedInTerm != core.term() && core.acceptsProposals()) {
      openedInTerm = core.term();
      machine.keyValues().flatMap(KeyValueMachine::firstCommand).ifPresent(core::proposeForShard);
    }
  }

  private LogPosition propose(PendingWrite write) {
    openShard();
    holdTimeForEarlierTerms();
    long stamp = stamp();
    if (write.isOfShard()) {
      return proposeForShard(write.command(), stamp);
    }
    if (dateSchedule.isPresent() && dateSchedule.get().isOutdated(stamp)) {
      logDate(dateSchedule.get(), stamp);
    }
    machine.stamp(write.command(), stamp);
    return core.propose(write.command());
  }

  /**
   * A shard command has no stamp, so two entries with the date surround it. The first brings the
   * shard's time up to now for a split or a merge. The second measures how long a donor was frozen,
   * before any write is applied.
   */
  private LogPosition proposeForShard(byte[] command, long stamp) {
    Optional<DateSchedule> dates =
        dateSchedule.filter(
            _ -> !(ShardCommandCodec.decode(command) instanceof ShardCommand.Compare));
    dates.ifPresent(schedule -> logDate(schedule, stamp));
    LogPosition position = core.proposeForShard(command);
    dates.ifPresent(schedule -> logDate(schedule, stamp));
    return position;
  }

  private void logDate(DateSchedule schedule, long stamp) {
    byte[] command = schedule.command();
    machine.stamp(command, stamp);
    schedule.proposed(core.propose(command));
  }

  /** Proposes the date, if this replica leads and its shard needs that without a write. */
  void logDateIfDue() {
    if (dateSchedule.isPresent()
        && core.acceptsProposals()
        && core.leadsWithEarlierCommandsApplied()
        && dateSchedule.get().isDue(this::stamp)) {
      logDate(dateSchedule.get(), stamp());
    }
  }

  /** See {@link DateSchedule#mayHaveOverdueKeys}. */
  boolean mayHaveOverdueKeys() {
    return dateSchedule.isPresent() && dateSchedule.get().mayHaveOverdueKeys();
  }

  /** See {@link DateSchedule#leastStampMillis}. */
  OptionalLong leastStampMillis() {
    return dateSchedule.map(DateSchedule::leastStampMillis).orElseGet(OptionalLong::empty);
  }

  /** See {@link DateSchedule#delaysReads}. */
  boolean delaysReads() {
    return dateSchedule.isPresent() && dateSchedule.get().delaysReads();
  }

  /**
   * The shard's time is that of its last applied entry, unless this replica leads and knows all
   * stamps of the leaders before it (safety rule A9). Otherwise:
   *
   * <ol>
   *   <li>A shard is idle, and each replica counts on from the last stamp. A counts less than B, as
   *       it has restarted, or its date is behind.
   *   <li>A stamps a lock, grants it, and dies before B learns that the entry is committed.
   *   <li>B is elected and stamps by its own count. The time jumps, and the lock is free.
   * </ol>
   */
  private void holdTimeForEarlierTerms() {
    if (!core.leadsWithEarlierCommandsApplied()) {
      stampClock.goOnFrom(machine.stampMillis(), unpausedNanos());
    }
  }

  /** Proposes to remove expired keys and old changes, if this replica leads and it is time. */
  void expireKeys(long now) {
    activeExpiry().ifPresent(schedule -> expireIfDue(schedule, now));
  }

  private void expireIfDue(ExpirySchedule schedule, long now) {
    if (core.acceptsProposals() && schedule.isDue(stamp(), now)) {
      schedule.begin(now);
      var write =
          new PendingWrite(
              schedule.command(stamp()),
              PendingWrite.DiskSpace.FREED,
              now + EXPIRE_NANOS,
              _ -> schedule.end(context.clock().nanos()));
      writes.add(propose(write), write);
    }
  }

  /** When this replica needs a turn to remove something; empty unless it leads. */
  OptionalLong nextExpiryNanos() {
    return activeExpiry()
        .map(schedule -> schedule.nextNanos(stamp(), context.clock().nanos()))
        .orElse(OptionalLong.empty());
  }

  private Optional<ExpirySchedule> activeExpiry() {
    return expirySchedule.filter(
        schedule -> schedule.hasWork() && core.leadsWithEarlierCommandsApplied());
  }

  /** The stamp that an entry would get now; negative while the shard has none. */
  long stamp() {
    stampClock.setApproachesDate(dateSchedule.map(DateSchedule::approachesDate).orElse(true));
    return stampClock.next(context.clock().wallMillis(), unpausedNanos());
  }

  private long unpausedNanos() {
    return context.unpausedTime().at(context.clock().nanos());
  }

  /** Empty if this replica leads, or knows no leader. */
  OptionalLong leaderNode() {
    return core.leader() == HardState.NOBODY || core.leads()
        ? OptionalLong.empty()
        : context.map().nodeOf(core.leader());
  }

  /**
   * Everything up to an index is applied. Call this before the core learns it.
   *
   * @return whether the shard's time stood still until now
   */
  boolean applied(long last) {
    writes.passed(last);
    admission.count(last);
    if (isBatchStamped) {
      isBatchStamped = false;
      holdTimeForEarlierTerms();
    }
    return observeStamp();
  }

  /** The state was replaced by a snapshot at an index. */
  void restored(long index) {
    writes.covered(index);
    forwarded.restored(index);
    holdTimeForEarlierTerms();
    observeStamp();
  }

  private boolean observeStamp() {
    long now = unpausedNanos();
    stampClock.observe(machine.stampMillis(), now);
    return machine
        .shardState()
        .filter(state -> stampClock.observe(state.settings(), now))
        .isPresent();
  }

  void tick(long now, long logBytesMax) {
    writes.expire(now);
    entries.tick(core);
    logIsFull = context.wal().retainedBytes(options.replica()) > logBytesMax;
  }

  /** Ends the proposed writes as unknown. */
  void endWrites() {
    writes.endAll();
  }

  void endAll() {
    endWrites();
    entries.end();
    admission.close();
  }
}
