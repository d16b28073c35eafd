package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.raft.Effects.IndexRange;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommandCodec;
import dev.kvorum.kvnode.shard.replica.context.ComparisonListener;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.util.List;
import java.util.OptionalLong;

/**
 * Applies committed entries to the state machine in batches of limited size, from the core's cache
 * or from the log.
 */
final class Applier {

  private final long replica;
  private final Wal wal;
  private final ComparisonListener comparisons;
  private final StateMachine machine;
  private final int bytesMax;

  /** The next index to apply, and the last one that may be. */
  private long next;

  private long upTo;
  private long appliedTerm;
  private boolean suspended;
  private boolean waiting;

  /** The engine's answer when it was last asked for room. RocksDB is slow to answer. */
  private boolean hadRoom = true;

  Applier(long replica, ReplicaContext context, StateMachine machine) {
    this.replica = replica;
    wal = context.wal();
    comparisons = context.comparisons();
    this.machine = machine;
    bytesMax = context.limits().applyBytesMax();
    next = machine.engine().appliedIndex() + 1;
    upTo = next - 1;
  }

  void add(IndexRange range) {
    Invariant.check(
        range.first() == upTo + 1, "ranges to apply follow each other", range.first(), upTo + 1);
    upTo = range.last();
  }

  /**
   * The engine is about to be replaced by a snapshot at an index: applies nothing until {@link
   * #resume}.
   */
  void suspendFor(long index) {
    suspended = true;
    next = index + 1;
    upTo = index;
  }

  void resume() {
    suspended = false;
  }

  boolean hasWork() {
    return !suspended && next <= upTo;
  }

  /**
   * Also false while the engine has no room. Otherwise the apply waits for the engine's disk and
   * delays the heartbeats of all shards on the node.
   */
  boolean canApply() {
    if (!hasWork() || waiting) {
      return false;
    }
    hadRoom = machine.engine().hasRoom();
    return hadRoom;
  }

  /** Whether committed entries wait until the engine has room. */
  boolean isEngineFull() {
    return hasWork() && !hadRoom && !machine.engine().hasRoom();
  }

  /** The next entry may have become ready to apply. */
  void tick() {
    waiting = false;
  }

  /**
   * Applies one batch and returns the last applied index. Returns nothing if the next entry isn't
   * ready to be applied; then there is nothing to do until the next tick.
   */
  OptionalLong applySome(RaftCore core, StateMachine.Applied applied) {
    List<Entry> entries = core.cached(new IndexRange(next, upTo), bytesMax);
    if (entries.isEmpty()) {
      entries = fromLog();
    }
    int ready = machine.ready(entries);
    if (ready == 0) {
      waiting = true;
      return OptionalLong.empty();
    }
    machine.apply(entries.subList(0, ready), applied);
    long last = entries.get(ready - 1).index();
    if (isComparison(entries.getFirst())) {
      comparisons.applied(replica, last, machine.engine());
    }
    next = last + 1;
    appliedTerm = entries.get(ready - 1).term();
    return OptionalLong.of(last);
  }

  /** The term of the last entry of the last batch. */
  long appliedTerm() {
    return appliedTerm;
  }

  /** Like every shard command, it is a batch of its own. */
  private static boolean isComparison(Entry entry) {
    return entry.kind() == EntryKind.SHARD
        && ShardCommandCodec.decode(entry.data()) instanceof ShardCommand.Compare;
  }

  private List<Entry> fromLog() {
    List<Entry> entries = wal.read(replica, next, bytesMax);
    Invariant.check(
        !entries.isEmpty(), "the log holds all entries that are not applied", next, upTo);
    long beyond = entries.getLast().index() - upTo;
    return beyond <= 0 ? entries : entries.subList(0, entries.size() - (int) beyond);
  }
}
