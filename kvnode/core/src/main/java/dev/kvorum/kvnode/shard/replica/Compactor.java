package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.log.LogBase;
import dev.kvorum.kvnode.log.WalAppend;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotFiles;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotMaker;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Keeps the log short: makes the state durable in the background, then removes the entries that it
 * covers. Some of the latest entries stay for followers that lag a little.
 */
final class Compactor {

  private static final long FLUSH_RETRY_NANOS = Duration.ofSeconds(1).toNanos();

  /** A start applies so many entries of meta in a fraction of a second. */
  private static final StepSize REPLAYED_ENTRIES_MAX =
      new StepSize("entries between snapshots", 2048, 16);

  /** A busy shard gets thousands of entries each second, and must not take a snapshot as often. */
  private static final StepSize SNAPSHOT_PAUSE_SECONDS =
      new StepSize("seconds between snapshots", 60, 1);

  private final ReplicaOptions options;
  private final ReplicaContext context;
  private final SnapshotFiles files;
  private final Consumer<Runnable> onReplicaThread;
  private final SnapshotMaker snapshots;
  private boolean underWay;
  private boolean wanted;
  private long notBeforeNanos;
  private long nextReplayLimitNanos;

  /** The engine's size at the last snapshot that was written here. */
  private long savedBytes = Long.MAX_VALUE;

  /**
   * By how much the log may exceed its limits, from when it is kept for a peer until it is short.
   */
  private long catchUpBytes;

  /** The durable state that the log on disk follows. */
  private LogBase.State baseState;

  /**
   * @param onReplicaThread runs a task on the replica thread, later
   */
  Compactor(
      ReplicaOptions options,
      ReplicaContext context,
      SnapshotFiles files,
      LogBase.State baseState,
      Consumer<Runnable> onReplicaThread) {
    this.options = options;
    this.context = context;
    this.files = files;
    this.baseState = baseState;
    this.onReplicaThread = onReplicaThread;
    notBeforeNanos = context.clock().nanos();
    nextReplayLimitNanos = notBeforeNanos;
    snapshots = new SnapshotMaker(options.shard(), context, files, onReplicaThread);
  }

  /** Deletes the snapshots that are no longer needed. */
  void clean() {
    files.keepOnly(baseState, context::freeSpace);
  }

  /** The next {@link #check} begins a checkpoint, however short the log is. */
  void want() {
    wanted = true;
  }

  /**
   * The engine has taken over a received snapshot. If the engine keeps its state itself, a
   * checkpoint makes the snapshot's file unnecessary. Otherwise the file of a shard with few writes
   * stays, and a node that receives many of them has no room for the next.
   */
  void restored() {
    savedBytes = Long.MAX_VALUE;
    wanted |= options.keeping() == ReplicaOptions.Keeping.IN_ENGINE;
  }

  /** Like {@link #want}, if an engine in memory has lost an eighth since its last snapshot. */
  void wantIfShrunk(Engine engine) {
    wanted |=
        !underWay
            && baseState instanceof LogBase.State.InSnapshot
            && engine.sizeBytes() < savedBytes - savedBytes / 8;
  }

  boolean beginsInParent() {
    return baseState instanceof LogBase.State.InParent;
  }

  /** A received snapshot is now the start of the log on disk. */
  void baseState(LogBase.State state) {
    baseState = state;
  }

  /**
   * Begins a checkpoint if the log has grown past its soft limit, or if one was requested by {@link
   * #want}; the latter alone removes no entries.
   *
   * @param pinned the last index that may be removed, as a snapshot that is being sent needs the
   *     entries after it. Ignored once the log is longer than the shard's data and half the hard
   *     limit together: the receiver is slower than the writes then, and would stop them
   */
  void check(RaftCore core, StateMachine machine, long pinned) {
    long retained = context.wal().retainedBytes(options.replica());
    boolean isLong = retained >= context.limits().logBytesSoft();
    long keptMax = context.limits().logBytesHard() / 2;
    if (retained < keptMax) {
      catchUpBytes = 0;
    } else if (pinned < core.applied() && catchUpBytes == 0) {
      catchUpBytes = machine.engine().sizeBytes();
    }
    if (!isLong && !wanted || !mayBegin()) {
      return;
    }
    SnapshotMark mark = core.appliedMark();
    long behindTail = mark.position().index() - tail(core, retained);
    long upTo = retained < keptMax + catchUpBytes ? Math.min(pinned, behindTail) : behindTail;
    long base = core.status().base();
    if (wanted) {
      wanted = false;
      begin(core, machine, new Checkpoint(mark, isLong ? Math.max(base, upTo) : base, true));
    } else if (upTo > base) {
      begin(core, machine, new Checkpoint(mark, upTo, false));
    }
  }

  /**
   * Takes a snapshot of an engine in memory whose log has many entries and is larger than its
   * state. A start has to apply all these entries again, and small ones take years to reach the
   * soft limit.
   *
   * @param needed gives the last index that may be removed without harm to a follower
   */
  void limitReplay(RaftCore core, StateMachine machine, LongSupplier needed) {
    if (options.keeping() == ReplicaOptions.Keeping.IN_ENGINE
        || context.clock().nanos() - nextReplayLimitNanos < 0
        || !mayBegin()) {
      return;
    }
    int entriesMax = REPLAYED_ENTRIES_MAX.get();
    long base = core.status().base();
    if (isReplaying(core)
        || core.applied() - base < entriesMax
        || context.wal().retainedBytes(options.replica()) < machine.engine().sizeBytes()) {
      return;
    }
    long upTo = Math.min(core.applied() - entriesMax / 4, needed.getAsLong());
    if (upTo - base >= entriesMax / 2) {
      begin(core, machine, new Checkpoint(core.appliedMark(), upTo, false));
    }
  }

  private static boolean isReplaying(RaftCore core) {
    return core.commit() - core.applied() >= REPLAYED_ENTRIES_MAX.get();
  }

  /**
   * Removes up to three quarters of the entries, because the logs of the node together are too
   * long.
   *
   * @param needed the last index that may be removed without harm to a follower
   */
  void shorten(RaftCore core, StateMachine machine, long needed, LogPressure pressure) {
    if (!mayBegin()) {
      return;
    }
    SnapshotMark mark = core.appliedMark();
    long base = core.status().base();
    long quarter = (mark.position().index() - base) / 4;
    long upTo = mark.position().index() - quarter;
    if (pressure == LogPressure.ABOVE_SHARE) {
      upTo = isWorthACheckpoint(machine.engine()) ? Math.min(upTo, needed) : base;
    }
    if (upTo > base + quarter) {
      begin(core, machine, new Checkpoint(mark, upTo, false));
    }
  }

  /** A checkpoint of an engine in memory writes all of it. */
  private boolean isWorthACheckpoint(Engine engine) {
    return options.keeping() == ReplicaOptions.Keeping.IN_ENGINE
        || context.wal().retainedBytes(options.replica()) >= engine.sizeBytes() / 4;
  }

  /** The size of the log above which proposals are refused. */
  long logBytesMax() {
    return context.limits().logBytesHard() + catchUpBytes;
  }

  /** Whether a requested checkpoint has yet to begin. */
  boolean isWanted() {
    return wanted;
  }

  private boolean mayBegin() {
    return !underWay && snapshots.mayBegin() && context.clock().nanos() - notBeforeNanos >= 0;
  }

  /**
   * @param upTo the last entry that may be removed afterwards
   * @param wanted requested by {@link #want}: done even if no entry may be removed
   */
  private record Checkpoint(SnapshotMark mark, long upTo, boolean wanted) {
    Checkpoint upTo(long index) {
      return new Checkpoint(mark, Math.min(upTo, index), wanted);
    }
  }

  private void begin(RaftCore core, StateMachine machine, Checkpoint checkpoint) {
    Engine engine = machine.engine();
    switch (options.keeping()) {
      case IN_ENGINE -> {
        underWay = true;
        context.background().execute(() -> flush(core, engine, checkpoint));
      }
      case IN_SNAPSHOTS -> {
        if (machine.keyValues().filter(KeyValueMachine::isNeeded).isEmpty()) {
          underWay = true;
          if (!isReplaying(core)) { // the end of a replay needs a snapshot of its own
            nextReplayLimitNanos =
                context.clock().nanos() + TimeUnit.SECONDS.toNanos(SNAPSHOT_PAUSE_SECONDS.get());
          }
          long bytes = engine.sizeBytes();
          snapshots.begin(
              checkpoint.mark(),
              engine.view(),
              file -> {
                savedBytes = bytes;
                written(core, machine, checkpoint, new LogBase.State.InSnapshot(file));
              },
              () -> end(checkpoint.mark()));
        }
      }
    }
  }

  private void flush(RaftCore core, Engine engine, Checkpoint checkpoint) {
    try {
      engine.flush();
    } catch (EngineException e) {
      e.throwUnlessDiskFull();
      onReplicaThread.accept(this::flushFoundNoRoom);
      return;
    }
    onReplicaThread.accept(
        () -> {
          Checkpoint durable = checkpoint.upTo(engine.durableIndex());
          if (!compact(core, durable, LogBase.State.IN_ENGINE, this::compactedInEngine)) {
            underWay = false;
          }
        });
  }

  private void flushFoundNoRoom() {
    underWay = false;
    wanted = true;
    notBeforeNanos = context.clock().nanos() + FLUSH_RETRY_NANOS;
  }

  private void written(
      RaftCore core, StateMachine machine, Checkpoint checkpoint, LogBase.State snapshot) {
    if (!compact(core, checkpoint, snapshot, () -> compacted(snapshot, machine, checkpoint))) {
      end(checkpoint.mark());
    }
  }

  /** The estimated number of entries in a quarter of the soft limit. */
  private long tail(RaftCore core, long retained) {
    long entries = Math.max(1, core.status().last() - core.status().base());
    long averageBytes = Math.max(1, retained / entries);
    return context.limits().logBytesSoft() / 4 / averageBytes;
  }

  /** Returns false if there is nothing to do, or if a received snapshot was faster. */
  private boolean compact(
      RaftCore core, Checkpoint checkpoint, LogBase.State state, Runnable compacted) {
    long before = core.status().base();
    if (checkpoint.upTo() < before || checkpoint.upTo() == before && !checkpoint.wanted()) {
      return false;
    }
    SnapshotMark mark = core.compact(checkpoint.upTo());
    var logBase = new LogBase(options.shard(), mark.position(), mark.membership(), state);
    context
        .wal()
        .append(
            WalAppend.rebase(options.replica(), logBase, () -> onReplicaThread.accept(compacted)));
    return true;
  }

  private void compactedInEngine() {
    baseState = LogBase.State.IN_ENGINE;
    clean();
    underWay = false;
  }

  private void compacted(LogBase.State written, StateMachine machine, Checkpoint checkpoint) {
    baseState = written;
    long index = checkpoint.mark().position().index();
    machine.keyValues().ifPresent(keys -> keys.settled(index));
    end(checkpoint.mark());
  }

  /** The snapshot's file now belongs to the log's base, or is no longer needed. */
  private void end(SnapshotMark mark) {
    files.release(mark.position());
    clean();
    underWay = false;
  }
}
