package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.log.LogBase;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Message.SnapshotChunk;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import dev.kvorum.kvnode.shard.replica.snapshot.CatchUpNotices;
import dev.kvorum.kvnode.shard.replica.snapshot.IncomingSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Installs a received snapshot in two steps: it becomes the start of the log, and when that is on
 * disk, the content of the engine. Nothing is applied in between. Used on the replica thread;
 * {@link IncomingSnapshot} works in the background, too.
 */
final class SnapshotInstall {

  private static final long TRANSFERS_EVERY_NANOS = 1_000_000_000;

  private final IncomingSnapshot incoming;
  private final Compactor compactor;
  private final Applier applier;
  private final StateMachine machine;
  private final CatchUpNotices notices;
  private final LongConsumer restored;
  private long transferredAt;
  private boolean isStateMissing;

  /** Whether the log begins with a snapshot that the engine doesn't have yet. */
  private boolean isRestoring;

  /** The entries up to this one were committed while the last snapshot was restored. */
  private long backlogEnd;

  /** File of the last snapshot that was received completely. */
  private Optional<String> receivedFile = Optional.empty();

  /**
   * @param restored called with the snapshot's index when the state machine has loaded it
   */
  SnapshotInstall(
      IncomingSnapshot incoming,
      CatchUpNotices notices,
      Compactor compactor,
      Applier applier,
      StateMachine machine,
      RaftCore core,
      long nowNanos,
      LongConsumer restored) {
    isStateMissing = !core.hasState();
    this.incoming = incoming;
    this.notices = notices;
    this.compactor = compactor;
    this.applier = applier;
    this.machine = machine;
    this.restored = restored;
    transferredAt = nowNanos - TRANSFERS_EVERY_NANOS;
  }

  /** Whether the engine may not be at the applied index. */
  boolean isUnderWay() {
    return isStateMissing || incoming.isInstalling();
  }

  boolean isInstalling() {
    return incoming.isInstalling();
  }

  /** Any thread. */
  Optional<CopyProgress> progress() {
    return incoming.progress();
  }

  boolean isStateMissing() {
    return isStateMissing;
  }

  /**
   * Whether the replica can't serve yet: it has a snapshot to restore, or the entries after one.
   */
  boolean isCatchingUp(RaftCore core) {
    return incoming.isInstalling() || core.applied() < backlogEnd;
  }

  /** Whether a chunk is of the snapshot that is being received or installed. */
  boolean isReceiving(SnapshotChunk chunk) {
    return incoming.isReceiving(chunk);
  }

  /** Whether {@link #tick} may have something to do later. */
  boolean isBusy() {
    return incoming.isBusy() || incoming.isInstalling() || notices.isBusy();
  }

  /**
   * A leader that restores a snapshot, which takes minutes for a large shard, transfers its
   * leadership: another member can answer meanwhile. It does so only once in a while: if all others
   * restore one, too, leadership would move in circles.
   */
  void tick(RaftCore core, long nowNanos) {
    incoming.tick(core);
    if (isRestoring) {
      backlogEnd = core.status().commit();
    }
    notices.tick(incoming.arriving().filter(_ -> !isRestoring), isRestoring, core, nowNanos);
    if (isUnderWay() && core.leads() && nowNanos - transferredAt >= TRANSFERS_EVERY_NANOS) {
      transferredAt = nowNanos;
      core.transferLeadership();
    }
  }

  /** The state that the log follows, for its record on disk. */
  LogBase.State state() {
    return new LogBase.State.InSnapshot(receivedFile.orElseThrow());
  }

  /**
   * @param mayReplace false keeps the engine's files as they are
   */
  void receive(SnapshotChunk chunk, RaftCore core, boolean mayReplace) {
    if (!mayReplace || isEngineNeeded()) {
      incoming.putOff(chunk, core);
    } else {
      incoming.receive(chunk, core, (last, file, splits) -> received(last, file, splits, core));
    }
  }

  /** The log on disk starts with the snapshot: restores the engine from it. */
  void restore(long index) {
    compactor.baseState(state());
    incoming.restore(receivedFile.orElseThrow(), machine.engine(), () -> restored(index));
  }

  /** No more chunks will come. A snapshot that is complete is still installed. */
  void abandonReceiving() {
    incoming.abandon();
  }

  void close() {
    incoming.close();
  }

  private void received(SnapshotChunk last, String file, List<LogPosition> splits, RaftCore core) {
    var mark = new SnapshotMark(last.snapshot().position(), last.membership());
    // A split that is in this replica's log has to be applied first, as only that makes the child.
    // Otherwise the child's keys are lost if all replicas in turn lose power before they have made
    // it, and then receive a snapshot without them.
    if (isEngineNeeded()
        || splits.reversed().stream().anyMatch(core::markCommitted)
        || !machine.unload()) { // readers no longer get the old state
      cleanUp();
      return;
    }
    switch (core.snapshotReceived(mark, last)) {
      case INSTALLED -> {
        receivedFile = Optional.of(file);
        isRestoring = true;
        notices.installed();
        applier.suspendFor(mark.position().index());
      }
      case OUTRUN -> {
        machine.reload();
        cleanUp();
      }
    }
  }

  private void cleanUp() {
    incoming.ended();
    compactor.clean();
  }

  private void restored(long index) {
    machine.reload();
    isStateMissing = false;
    isRestoring = false;
    applier.resume();
    restored.accept(index);
    compactor.restored();
    incoming.restored();
    compactor.clean();
  }

  private boolean isEngineNeeded() {
    return machine.keyValues().filter(KeyValueMachine::isNeeded).isPresent();
  }
}
