package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.log.LogBase;
import dev.kvorum.kvnode.log.WalAppend;
import dev.kvorum.kvnode.raft.Contradiction;
import dev.kvorum.kvnode.raft.Effects;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.raft.RestoredState;
import dev.kvorum.kvnode.raft.StartOptions;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import dev.kvorum.kvnode.shard.replica.context.Contradictions;
import dev.kvorum.kvnode.shard.replica.context.InboundEntries;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import dev.kvorum.kvnode.shard.replica.event.ReplicaEvents;
import dev.kvorum.kvnode.shard.replica.line.KeyLines;
import dev.kvorum.kvnode.shard.replica.snapshot.CatchUpNotices;
import dev.kvorum.kvnode.shard.replica.snapshot.IncomingSnapshot;
import dev.kvorum.kvnode.shard.replica.snapshot.OutgoingSnapshots;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotFiles;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotRoom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/**
 * The turns of a replica: takes the inputs, lets the {@link RaftCore} decide, and carries out the
 * effects. Used on the replica thread, except where a method says otherwise.
 */
final class ReplicaDriver {

  private static final long ROUND_TRIPS_NANOS = Duration.ofMillis(250).toNanos();

  private final ReplicaOptions options;
  private final ReplicaContext context;
  private final StateMachine machine;
  private final ReplicaInbox inbox;
  private final RaftCore core;
  private final PublishedState published;
  private final Applier applier;
  private final DiskAdmission admission;
  private final MissingState missingState;
  private final RepeatedEntries repeated;
  private final InboundEntries.Part inbound;
  private final Compactor compactor;
  private final OutgoingSnapshots outgoing;
  private final CatchUpNotices notices;
  private final SnapshotInstall install;
  private final TracedWrites traced;
  private final Proposals proposals;
  private final PendingReads reads;
  private final WriteHold hold;
  private final LockQueue lockQueue;
  private final ReplicaEvents events;
  private final ChangeWaiters changeWaiters;
  private final KeyLines lines;

  /** The inputs of this turn that are not handled yet. */
  private final Deque<ReplicaInput> turn = new ArrayDeque<>();

  private long lastTick;
  private long nextRoundTrips;
  private volatile boolean isSealed;
  private volatile boolean isComplete;

  ReplicaDriver(
      ReplicaOptions options,
      ReplicaContext context,
      StateMachine machine,
      ReplicaInbox inbox,
      RestoredState restoredState,
      LogBase.State baseState) {
    this.options = options;
    this.context = context;
    this.machine = machine;
    this.inbox = inbox;
    long now = context.clock().nanos();
    core =
        new RaftCore(
            options.shard(),
            options.replica(),
            options.raft(),
            restoredState,
            new StartOptions(now, options.seed(), options.urgency()));
    var files = new SnapshotFiles(context.disk(), options.replica());
    files.keepOnly(baseState, context::freeSpace);
    applier = new Applier(options.replica(), context, machine);
    compactor = new Compactor(options, context, files, baseState, inbox::execute);
    outgoing = new OutgoingSnapshots(options, context, inbox::execute);
    admission = new DiskAdmission(options, context);
    missingState = new MissingState(options.replica(), context, core);
    repeated = new RepeatedEntries(context.wal(), options.replica(), core);
    inbound = context.inbound().new Part();
    var room = new SnapshotRoom(options, context, machine.engine(), admission::fallsBehind);
    var incoming =
        new IncomingSnapshot(
            options, context, files, room, inbound, inbox::execute, compactor::clean);
    notices = new CatchUpNotices(options, context);
    install =
        new SnapshotInstall(
            incoming, notices, compactor, applier, machine, core, now, this::restored);
    traced = new TracedWrites(options, context, core);
    proposals = new Proposals(options, context, machine, core, traced);
    reads =
        new PendingReads(
            now,
            new SplittableRandom(options.seed()).nextLong(),
            lease -> lease.hasTimeLeft(context.clock(), options.raft().leaseNanos()));
    hold = new WriteHold(core, machine, proposals, reads, context.limits().queuedMax());
    lockQueue = new LockQueue(machine, core, hold, context);
    lastTick = now;
    nextRoundTrips = now;
    published = new PublishedState(core.status());
    published.appliedStamp(machine.stampMillis(), now);
    published.engine(install, compactor);
    events = new ReplicaEvents(options.shard(), context.events(), core.status(), now);
    changeWaiters = new ChangeWaiters(context.clock());
    machine.keyValues().ifPresent(keys -> keys.tellChanges(changeWaiters));
    lines =
        new KeyLines(
            machine,
            core,
            context.pressure().heap().account(HeapShare.WATCHES),
            proposals::leaderNode);
  }

  /** Thread-safe. */
  Optional<CopyProgress> snapshotProgress() {
    return install.progress();
  }

  /** Thread-safe. */
  PublishedState published() {
    return published;
  }

  /** Thread-safe. */
  ChangeWaiters changeWaiters() {
    return changeWaiters;
  }

  /** Thread-safe. */
  InboundEntries.Part inbound() {
    return inbound;
  }

  /** Thread-safe. */
  ForwardedWrites forwarded() {
    return proposals.forwarded();
  }

  /** Thread-safe. */
  boolean refusesSnapshots() {
    return hold.refusesSnapshots(context.clock().nanos());
  }

  /** The state was at least as new as this moment. Thread-safe. */
  long freshAsOfNanos() {
    return reads.freshAsOfNanos();
  }

  /** See {@link RaftReplica#seal}. Thread-safe. */
  void seal() {
    isSealed = true;
    inbox.wake();
  }

  /** Thread-safe. */
  boolean isSealed() {
    return isSealed;
  }

  /** See {@link Contradictions}. Thread-safe. */
  boolean isStopped() {
    return context.contradictions().stops(options.shard());
  }

  /** See {@link RaftReplica#isComplete}. Thread-safe. */
  boolean isComplete() {
    return isComplete;
  }

  /** The first half of a turn, followed by {@link #apply}. Returns the number of inputs handled. */
  int doWork() {
    if (inbox.isClosed()) { // it was woken before it closed
      return 0;
    }
    inbox.take(turn);
    // The clock is read after the messages were taken and before they are handled: see
    // RaftCore.tick.
    long now = context.clock().nanos();
    context.unpausedTime().at(now);
    if (isSealed) {
      return doSealedWork(now);
    }
    updateRoundTrips(now);
    core.tick(now);
    core.setCatchingUp(install.isCatchingUp(core));
    int work = turn.size();
    while (!turn.isEmpty()) {
      handle(turn.getFirst(), now);
      turn.removeFirst();
    }
    hold.endIfBroken(now);
    hold.measureLag(now);
    lockQueue.release(now);
    lines.update(now);
    if (inbox.takeProbe()) {
      reads.probe();
    }
    if (published.leader() != core.leader()) {
      reads.leaderChanged();
    }
    refuseReadsIfBehind(now);
    reads.ask(core, now);
    proposals.openShard();
    if (!hold.isActive() && !admission.isExhausted()) {
      proposals.logDateIfDue();
      proposals.expireKeys(now);
    }
    carryOut(now);
    inbound.turnEnded();
    tick(now);
    proposals.countHeap();
    publish(now);
    traced.observe();
    if (!inbox.isEmpty()) {
      inbox.wake();
    }
    return work;
  }

  /**
   * The core gets no ticks and no messages, so its log stays as it is. Its entries count as
   * committed only when the node's disk says that this replica is a survivor. Otherwise a restart
   * could bring it back into its group with entries applied that were never committed.
   */
  private int doSealedWork(long now) {
    endRequests();
    install.abandonReceiving();
    int work = turn.size();
    for (; !turn.isEmpty(); turn.removeFirst()) {
      switch (turn.getFirst()) {
        case ReplicaInput.Persisted _, ReplicaInput.Task _ -> handle(turn.getFirst(), now);
        case ReplicaInput.Received(Message message) -> inbound.handled(message);
        default -> inbox.refuseIfRequest(turn.getFirst());
      }
    }
    boolean appliesAll = core.hasState() && context.map().isSavedSurvivor(options.replica());
    if (appliesAll) {
      core.markCommitted(Long.MAX_VALUE);
    }
    for (Effects effects = core.effects(); !effects.isEmpty(); effects = core.effects()) {
      effects.persist().ifPresent(this::persist);
      effects.apply().ifPresent(applier::add);
    }
    inbound.turnEnded();
    applier.tick();
    install.tick(core, now);
    proposals.tick(now, compactor.logBytesMax());
    proposals.countHeap();
    if (!install.isUnderWay()) {
      compactor.check(core, machine, core.applied());
    }
    published.engine(install, compactor);
    published.status(core.status());
    isComplete =
        appliesAll && !install.isUnderWay() && core.applied() == core.lastPosition().index();
    if (!inbox.isEmpty()) {
      inbox.wake();
    }
    return work;
  }

  /** The second half of a turn: applies a batch of committed entries. */
  void apply() {
    if (inbox.isClosed() || !applier.canApply()) {
      return;
    }
    if (isSealed) {
      applySealed();
      return;
    }
    OptionalLong applied = applier.applySome(core, proposals);
    if (applied.isEmpty()) {
      return;
    }
    long last = applied.getAsLong();
    if (proposals.applied(last)) {
      published.stamp(machine.stampMillis(), context.clock().nanos());
    }
    published.appliedStamp(machine.stampMillis(), context.clock().nanos());
    forwarded().reached(applier.appliedTerm());
    core.applied(last);
    grantReads();
    lines.update(context.clock().nanos());
    hold.takeViewIfApplied();
    publishPending();
    if (applier.canApply() || lockQueue.isDue()) { // otherwise a tick checks again
      inbox.wake();
    }
  }

  /** No client learns an outcome: the successor may be filled from another survivor. */
  private void applySealed() {
    applier.applySome(core, (_, _) -> {}).ifPresent(core::applied);
    if (applier.canApply()) {
      inbox.wake();
    }
  }

  /** The replica may have been opened during the stall. */
  void stalled(long nanos) {
    core.stalled(Math.min(nanos, context.clock().nanos() - lastTick));
  }

  boolean wantsTicks() {
    // Nothing wakes a sealed replica when the node has saved that it is a survivor, or when there
    // is room for its next entry. So the replica takes ticks until it has applied its whole log.
    boolean isAtRest = isSealed ? isComplete : core.isQuiescent();
    return !inbox.isClosed()
        && (!isAtRest
            || published.pending() > 0
            || hold.isActive()
            || proposals.wantsTicks()
            || applier.hasWork()
            || compactor.isWanted()
            || published.waitsForRoom()
            || admission.isExhausted()
            || outgoing.isBusy()
            || install.isBusy());
  }

  /** When this replica needs a turn though nothing else happens. */
  OptionalLong wakeAtNanos() {
    if (inbox.isClosed() || isSealed || hold.isActive() || admission.isExhausted()) {
      return OptionalLong.empty(); // it has ended, or takes ticks
    }
    OptionalLong expiry = proposals.nextExpiryNanos();
    OptionalLong check = lines.wakeAtNanos();
    return check.isEmpty() || expiry.isPresent() && expiry.getAsLong() - check.getAsLong() < 0
        ? expiry
        : check;
  }

  void wantCheckpoint() {
    compactor.want();
  }

  void wantCheckpointIfShrunk() {
    compactor.wantIfShrunk(machine.engine());
  }

  boolean isBeingCopied() {
    return outgoing.isMeasuring() || install.isInstalling();
  }

  void allowRebuild(boolean allows) {
    missingState.allowRebuild(allows);
  }

  void shortenLog(LogPressure pressure) {
    missingState.logIsPressed(pressure);
    if (!install.isUnderWay()) {
      compactor.shorten(core, machine, outgoing.neededAfter(core), pressure);
    }
  }

  /** Ends all waiting requests, after the inbox was closed. */
  void endAll() {
    turn.forEach(inbox::put); // of a turn that damage has cut short; the closed inbox refuses them
    turn.clear();
    endRequests();
    proposals.endAll();
    install.close();
    inbound.end();
  }

  private void endRequests() {
    published.withdrawReadGuarantees();
    changeWaiters.close();
    lines.dropAll();
    lockQueue.endAll();
    hold.endAll();
    proposals.endWrites();
    reads.endAll();
    published.pending(0);
    outgoing.close();
  }

  private void updateRoundTrips(long now) {
    if (now - nextRoundTrips >= 0) {
      nextRoundTrips = now + ROUND_TRIPS_NANOS;
      core.setRoundTrips(context::roundTripNanos);
    }
  }

  private void handle(ReplicaInput replicaInput, long now) {
    switch (replicaInput) {
      case PendingWrite write -> {
        inbox.requestTaken();
        if (admission.admits(write, core, now)) {
          if (!write.isOfShard()) {
            lines.arrived(write.command(), now);
          }
          lockQueue.take(write, now);
        } else {
          write.end(new Outcome.Busy(Limit.DISK_SPACE));
        }
      }
      case PendingRead read -> {
        inbox.requestTaken();
        prove(read, now);
      }
      case ReplicaInput.Received(Message message) when isStopped() -> inbound.handled(message);
      case ReplicaInput.Received(Message.SnapshotReply reply) -> outgoing.replied(reply, core);
      case ReplicaInput.Received(Message.CatchingUp notice) -> outgoing.heard(notice, core);
      // Its sender may no longer lead. The core would drop the chunk, or put elections off for it.
      case ReplicaInput.Received(Message.SnapshotChunk chunk) when install.isReceiving(chunk) -> {
        inbound.handled(chunk);
        install.receive(chunk, core, missingState.takesSnapshots());
      }
      case ReplicaInput.Received(Message.Append append) -> {
        inbound.handled(append);
        notices.received(append, now);
        if (missingState.admits(append, now) && admission.admits(append, core, now)) {
          receive(append);
        }
      }
      case ReplicaInput.Received(Message message) -> {
        inbound.handled(message);
        receive(message);
      }
      case ReplicaInput.Persisted(Effects.Persist persist) -> persisted(persist);
      case ReplicaInput.OfLine(var request, var reply) -> lines.take(request, reply, now);
      case ReplicaInput.Task(var action) -> action.accept(core);
      case ReplicaInput.HoldStep(var step) -> step.accept(hold, now);
    }
  }

  private void receive(Message message) {
    try {
      if (message instanceof Message.Append append) {
        repeated.check(append.entries());
      }
      core.receive(message);
    } catch (Contradiction e) {
      context.contradictions().found(options.shard(), e);
    }
  }

  /** Their requests go to another replica. */
  private void refuseReadsIfBehind(long now) {
    published.waitsForRoom(admission.isBehind(now) && !core.leads());
    if (published.waitsForRoom()) {
      reads.endAll();
    }
  }

  private void prove(PendingRead read, long now) {
    if (install.isStateMissing()) {
      read.end(new ReadResult.Refused(new Outcome.NoLeader()));
    } else if (reads.size() >= context.limits().queuedMax()) {
      read.end(new ReadResult.Refused(new Outcome.Busy(Limit.REPLICA_QUEUE)));
    } else {
      reads.add(read, core, now);
    }
  }

  private void carryOut(long now) {
    // Before the message that lets another replica campaign at once or become a member, and before
    // reads are granted.
    published.readGuarantees(core, proposals);
    for (Effects effects = core.effects(); !effects.isEmpty(); effects = core.effects()) {
      effects.sendNow().forEach(this::send);
      effects.persist().ifPresent(this::persist);
      effects.apply().ifPresent(applier::add);
      effects.reads().forEach(ready -> reads.ready(ready.token(), ready.index()));
      effects.readsRefused().forEach(reads::refused);
      reads.ask(core, now); // for reads that arrived during the round that ends here
      effects.fetches().forEach(this::fetch);
      effects.snapshotsTo().forEach(outgoing::send);
      effects
          .chunks()
          .forEach(chunk -> install.receive(chunk, core, missingState.takesSnapshots()));
    }
    grantReads();
  }

  private void grantReads() {
    long applied = core.applied();
    if (reads.canGrant(applied) && !proposals.delaysReads()) {
      reads.applied(applied);
    }
  }

  private void send(Message message) {
    if (!isSealed) {
      context.send(message);
    }
  }

  private void persist(Effects.Persist persist) {
    inbound.persisting();
    Optional<LogBase> base =
        persist
            .snapshot()
            .map(
                mark ->
                    new LogBase(
                        options.shard(), mark.position(), mark.membership(), install.state()));
    context
        .wal()
        .append(
            new WalAppend(
                options.replica(),
                base,
                persist.hardState(),
                persist.entries(),
                () -> inbox.put(new ReplicaInput.Persisted(persist))));
  }

  private void persisted(Effects.Persist persist) {
    inbound.persisted();
    persist.sendAfterSync().forEach(this::send);
    core.persisted(persist.end());
    persist.snapshot().ifPresent(mark -> install.restore(mark.position().index()));
  }

  private void fetch(Effects.Fetch fetch) {
    core.fetched(fetch, context.wal().read(options.replica(), fetch.fromIndex(), fetch.bytesMax()));
  }

  /** The state was replaced by a snapshot. */
  private void restored(long index) {
    proposals.restored(index);
    published.appliedStamp(machine.stampMillis(), context.clock().nanos());
    core.applied(index);
  }

  private void tick(long now) {
    if (now - lastTick < options.raft().heartbeatNanos() / 5) {
      return;
    }
    lastTick = now;
    proposals.tick(now, compactor.logBytesMax());
    lockQueue.expire(now);
    if (core.leads()) {
      published.stamp(Math.abs(proposals.stamp()), now);
    } else if (published.mayBeLate()) { // otherwise reads here tell too long a rest of each life
      proposals.leastStampMillis().ifPresent(least -> published.stampAtLeast(least, now));
    }
    reads.expire(now);
    applier.tick();
    install.tick(core, now);
    if (!core.hasState()) {
      missingState.tick(admission.isBehind(now), now);
    }
    outgoing.tick(core);
    if (!install.isUnderWay()) { // otherwise the engine isn't at the applied index
      outgoing.beginTransfers(core, machine);
      compactor.check(core, machine, outgoing.pinned(core));
      compactor.limitReplay(core, machine, () -> outgoing.neededAfter(core));
    }
    publishStatus();
    boolean isEngineFull = applier.isEngineFull();
    if (isEngineFull && admission.state().isFull()) {
      admission.fallsBehind(now);
      admission.handOver(core, now);
    }
    events.tick(now, isEngineFull);
  }

  private void publish(long now) {
    publishPending();
    published.engine(install, compactor);
    if (published.leader() != core.leader() || published.status().quiet() != core.isQuiescent()) {
      published.leader(core.leader(), now);
      traced.listenAnew(now);
      publishStatus();
    }
  }

  private void publishPending() {
    published.pending(proposals.size() + reads.size() + hold.size() + lockQueue.size());
  }

  private void publishStatus() {
    published.status(core.status());
    events.changed(published.status());
  }
}
