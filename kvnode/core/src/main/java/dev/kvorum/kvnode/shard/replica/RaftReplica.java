package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.log.LogBase;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.raft.RestoredState;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import dev.kvorum.kvnode.shard.replica.context.Contradictions;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import dev.kvorum.kvnode.shard.replica.line.LineReply;
import dev.kvorum.kvnode.shard.replica.line.LineRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a shard, as the rest of the node sees it. Inputs go into its inbox, and the {@link
 * ReplicaDriver} handles them. It has no thread of its own: the replica thread calls {@link
 * #doWork}, {@link #apply}, {@link #wantsTicks}, {@link #wakeAtNanos}, {@link #close} and {@link
 * #retire}. Other methods that are only for this thread say so; all others are thread-safe.
 */
public final class RaftReplica {

  /** Some engines list their files for it. */
  private static final long SIZE_NANOS = Duration.ofSeconds(2).toNanos();

  private final ReplicaOptions options;
  private final ReplicaContext context;
  private final StateMachine machine;
  private final ReplicaInbox inbox;
  private final ReplicaDriver driver;
  private final PublishedState published;
  private volatile @Nullable EngineSize engineSize;

  /** Kept once it can't change, as finding it reads the log. Used on the replica thread. */
  private Optional<LogEnd> finalLogEnd = Optional.empty();

  private record EngineSize(long bytes, long atNanos) {}

  /**
   * @param restoredState from the log; the machine's engine is at its applied index
   */
  public RaftReplica(
      ReplicaOptions options,
      ReplicaContext context,
      Wakeup wakeup,
      StateMachine machine,
      RestoredState restoredState,
      LogBase.State baseState) {
    this.options = options;
    this.context = context;
    this.machine = machine;
    inbox = new ReplicaInbox(context.limits().queuedMax(), () -> wakeup.wake(this));
    driver = new ReplicaDriver(options, context, machine, inbox, restoredState, baseState);
    published = driver.published();
  }

  public long shard() {
    return options.shard();
  }

  public long id() {
    return options.replica();
  }

  public StateMachine machine() {
    return machine;
  }

  /** The size of its engine a few seconds ago; 0 after it was removed from this node. */
  public long engineBytes() {
    long now = context.clock().nanos();
    EngineSize last = engineSize;
    if (last == null || now - last.atNanos() >= SIZE_NANOS) {
      last = new EngineSize(measured(Engine::sizeBytes), now);
      engineSize = last;
    }
    return last.bytes();
  }

  /** {@link Engine#pairBytes}; 0 after it was removed from this node. */
  public long pairBytes() {
    return measured(Engine::pairBytes);
  }

  private long measured(ToLongFunction<Engine> size) {
    try {
      return size.applyAsLong(machine.engine());
    } catch (EngineException e) {
      if (e.reason() == EngineException.Reason.CLOSED && hasEnded()) {
        return 0;
      }
      throw e;
    }
  }

  /** Of the snapshot that it receives or installs. */
  public Optional<CopyProgress> snapshotProgress() {
    return driver.snapshotProgress();
  }

  /** As of the last tick, change of leader, or begin or end of quiescence. */
  public RaftStatus status() {
    return published.status();
  }

  /** Replica id of the leader, or {@link HardState#NOBODY}. */
  public long leader() {
    return published.leader();
  }

  /** Whether it has lost a leader within the time that an election normally takes. */
  public boolean hasJustLostLeader() {
    OptionalLong lost = published.leaderLostNanos();
    return lost.isPresent()
        && context.clock().nanos() - lost.getAsLong() < options.raft().electionMaxNanos();
  }

  public ForwardedWrites forwarded() {
    return driver.forwarded();
  }

  /** The ordinal of the leader's node, for people. */
  public String leaderOrdinal() {
    return context.map().ordinalOfReplica(leader());
  }

  /** Whether a comparison has found that a replica of this shard differs. */
  public boolean isSuspect(long member) {
    return context
        .map()
        .shard(shard())
        .filter(found -> found.comparison().suspects().contains(member))
        .isPresent();
  }

  public boolean leads() {
    return leader() == options.replica();
  }

  public ChangeWaiters changeWaiters() {
    return driver.changeWaiters();
  }

  /**
   * Whether this replica is the only member and its engine has everything that was acknowledged:
   * then a read needs no read index. Checked before the engine is read; no check is needed
   * afterwards:
   *
   * <ol>
   *   <li>A read that calls this after it has begun, and gets true, may be answered as of that
   *       moment.
   *   <li>Another member or leader can only exist after a message of this replica has left, and the
   *       value becomes false before that: see {@code ReplicaDriver.carryOut}.
   *   <li>Later events, such as a pause of the process, change nothing about that moment, and the
   *       engine only gets newer. A lease is different: it ends by time alone.
   * </ol>
   */
  public boolean isOnlyMemberWithAllApplied() {
    return published.isOnlyMemberWithAllApplied();
  }

  /**
   * The engine here is at least as new as everything that was acknowledged before this monotonic
   * time.
   */
  public long freshAsOfNanos() {
    long now = context.clock().nanos();
    return isOnlyMemberWithAllApplied() ? now : driver.freshAsOfNanos();
  }

  /** The shard's time, by which keys expire: about the stamp that an entry would get now. */
  public long stampMillis() {
    return published.stampMillis(context.clock().nanos());
  }

  /** Whether the lease of a granted read is still valid. Called after the engine was read. */
  public boolean isLeaseValid(ReadResult.Lease lease) {
    return published.leaseTerm() == lease.term()
        && lease.hasTimeLeft(context.clock(), options.raft().leaseNanos());
  }

  /** The number of writes and reads that wait: for a turn, for a majority, or for a read index. */
  public int queued() {
    return inbox.requests() + published.pending();
  }

  /** Accepts a write unless too many requests wait. */
  public boolean offer(PendingWrite write) {
    return inbox.offer(write);
  }

  /** Accepts a read unless too many requests wait. */
  public boolean offer(PendingRead read) {
    return inbox.offer(read);
  }

  /**
   * @param reply is called once, on any thread; must not block
   */
  public void offer(LineRequest request, Consumer<LineReply> reply) {
    inbox.put(new ReplicaInput.OfLine(request, reply));
  }

  public void deliver(Message message) {
    if (driver.inbound().admits(message)) {
      inbox.put(new ReplicaInput.Received(message));
    }
  }

  /** The connection to a node was lost, or the node has restarted. */
  public void disconnected(long node) {
    inbox.execute(core -> lost(node, core));
  }

  /**
   * A node has fallen silent. Ignored unless the group is quiescent: otherwise its heartbeats tell
   * more.
   */
  public void silent(long node) {
    inbox.execute(
        core -> {
          if (core.isQuiescent()) {
            lost(node, core);
          }
        });
  }

  /** Transfers leadership to a replica, or to the one whose log is most complete. */
  public void transferLeadership(OptionalLong to) {
    inbox.execute(core -> to.ifPresentOrElse(core::transferLeadership, core::transferLeadership));
  }

  /**
   * Proposes the next members if this replica leads and they may be proposed now; see {@link
   * RaftCore#refusal}. The caller repeats this until {@link #status} shows them. Until then the
   * group doesn't become quiescent, as a quiescent leader doesn't know which members follow
   * closely.
   */
  public void changeMembership(Membership next) {
    inbox.execute(
        core -> {
          core.keepAwake();
          if (core.refusal(next).isEmpty()) {
            core.changeMembership(next);
          }
        });
  }

  /**
   * Holds the writes of this leader for a cut, and answers with a view. The answer comes on the
   * replica thread; a replica that has ended gives none.
   */
  public void holdWrites(long cut, WriteHold.Purpose purpose, Consumer<HoldResult> answer) {
    inbox.put(new ReplicaInput.HoldStep((hold, now) -> hold.begin(cut, purpose, answer, now)));
  }

  /**
   * Ends a hold, and confirms that it was never broken. It answers as {@link #holdWrites} does.
   *
   * @param answer gets the duration of the hold; nothing if it was broken
   */
  public void confirmHold(long cut, long term, Consumer<OptionalLong> answer) {
    inbox.put(new ReplicaInput.HoldStep((hold, now) -> hold.confirm(cut, term, answer, now)));
  }

  /** Whether this leader rests after its last hold for a snapshot, or lags too much for one. */
  public boolean refusesSnapshots() {
    return driver.refusesSnapshots();
  }

  /** Ends the hold of a cut that is void. */
  public void releaseHold(long cut) {
    inbox.put(new ReplicaInput.HoldStep((hold, now) -> hold.release(cut, now)));
  }

  /**
   * Runs an action in the next turn of this replica, unless it has ended by then. Only there may
   * others write to its engine.
   */
  public void execute(Runnable action) {
    inbox.execute(action);
  }

  /**
   * Whether the engine is at the applied index, so that others may read it, and write to it beside
   * the applied entries.
   */
  public boolean isEngineFree() {
    return published.isEngineFree() && !inbox.isClosed();
  }

  /** Whether it must not serve, because a disk has gone back: see {@link Contradictions}. */
  public boolean isStopped() {
    return driver.isStopped();
  }

  /** Whether it was opened without its state, and has not installed a snapshot since. */
  public boolean isStateMissing() {
    return published.isStateMissing();
  }

  /**
   * Whether a snapshot of it is in the queue of copies, or was when it ended. On its replica
   * thread.
   */
  public boolean isBeingCopied() {
    return driver.isBeingCopied();
  }

  /** Lets a replica without state ask for a snapshot, or not. At first it doesn't. */
  public void allowRebuild(boolean allows) {
    inbox.execute(() -> driver.allowRebuild(allows));
  }

  /** Whether the start of the log relies on the engine of another replica here, the parent. */
  public boolean beginsInParent() {
    return published.beginsInParent();
  }

  /** Makes this replica's state durable without its parent, however short the log is. */
  public void checkpoint() {
    inbox.execute(driver::wantCheckpoint);
  }

  /** Replaces the snapshot of an engine in memory, if a new one would be smaller. */
  public void checkpointIfShrunk() {
    inbox.execute(driver::wantCheckpointIfShrunk);
  }

  /** Compacts this replica's log for the sake of the node. */
  public void shortenLog(LogPressure pressure) {
    inbox.execute(() -> driver.shortenLog(pressure));
  }

  /** Whether this replica falls behind its group because the disk is full. */
  public boolean waitsForRoom() {
    return published.waitsForRoom();
  }

  /** Entries up to an index are committed, as the records of another replica here show. */
  public void knowCommitted(long index) {
    inbox.execute(core -> core.markCommitted(index));
  }

  /**
   * Makes this replica a survivor for good: it leaves its group, serves no request, and applies all
   * that its log has (safety rule D7).
   */
  public void seal() {
    driver.seal();
  }

  public boolean isSealed() {
    return driver.isSealed();
  }

  /** Whether it is sealed and has applied its whole log, so that its state never changes again. */
  public boolean isComplete() {
    return driver.isComplete();
  }

  /** The answer comes on the replica thread; a replica that has ended gives none. */
  public void findLogEnd(Consumer<LogEnd> answer) {
    inbox.execute(
        core -> {
          LogEnd end = finalLogEnd.orElseGet(() -> LogEnd.of(id(), core, context.wal(), machine));
          finalLogEnd = Optional.of(end).filter(_ -> isComplete());
          answer.accept(end);
        });
  }

  /** A stale read asks for a more exact age of this replica's state. */
  public void probe() {
    inbox.probe();
  }

  /** The first half of a turn, followed by {@link #apply}. Returns the number of inputs handled. */
  public int doWork() {
    try {
      return driver.doWork();
    } catch (EngineException e) {
      stopFor(e);
      return 0;
    }
  }

  /**
   * The second half of a turn: applies a batch of committed entries. It is separate so that no
   * shard's messages and log wait for another shard's apply.
   */
  public void apply() {
    try {
      driver.apply();
    } catch (EngineException e) {
      stopFor(e);
    }
  }

  /** See {@link RaftCore#stalled}. On its replica thread. */
  public void stalled(long nanos) {
    driver.stalled(nanos);
  }

  /** A turn that damage has cut short leaves a state in memory from which none can go on. */
  private void stopFor(EngineException damage) {
    damage.throwUnlessDamage();
    context.damage().stopped(id(), damage);
    retire();
  }

  /**
   * Whether this replica needs the next tick: not while its group is quiescent and nothing waits
   * here. Called after a turn.
   */
  public boolean wantsTicks() {
    return driver.wantsTicks();
  }

  /**
   * When this replica needs a turn though nothing else happens. Called after a turn, like {@link
   * #wantsTicks}.
   */
  public OptionalLong wakeAtNanos() {
    return driver.wakeAtNanos();
  }

  /** Ends all waiting requests, and those that still arrive; no turn follows. */
  public void close() {
    end(inbox::close);
  }

  /**
   * The replica leaves this node, or is opened again, and the node goes on. Like {@link #close},
   * but writes that were not proposed may be retried at another replica. From now on this replica
   * writes nothing to the log and starts no background work.
   */
  public void retire() {
    end(inbox::retire);
  }

  private void end(Runnable closeInbox) {
    if (!hasEnded()) {
      published.withdrawReadGuarantees();
      closeInbox.run();
      driver.endAll();
    }
  }

  /** Whether the replica was closed or retired. */
  public boolean hasEnded() {
    return inbox.isClosed();
  }

  private void lost(long node, RaftCore core) {
    for (long member : core.status().members().all()) {
      if (context.map().nodeOf(member).equals(OptionalLong.of(node))) {
        core.disconnected(member);
      }
    }
  }
}
