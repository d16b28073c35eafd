package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.shard.machine.Footprint;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.entry.ChildShard;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.StandbyEntry;
import dev.kvorum.kvnode.shard.machine.read.ShardView;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongUnaryOperator;

/**
 * The state machine of a Raft replica on a salvaged disk. It applies entries that may never have
 * been committed, and meanwhile notes what is certain (safety rule B15).
 *
 * <p>The state with which the replica was opened is committed. A merge or new settings in the rest
 * of the log count too, because meta has decided them: if this entry was not committed, another one
 * has carried the step out.
 */
final class ReplayedShard implements StateMachine {

  /**
   * The keys of the shard at one moment.
   *
   * @param dateAheadMillis empty if the shard has logged no date
   */
  record Moment(ShardView view, long committedVersion, Optional<Long> dateAheadMillis) {}

  /**
   * A split may never have been committed, and its child may never be opened here. So the keys of
   * the child are kept as the parent had them.
   */
  record Split(ChildShard child, Moment before) {}

  private static final int SETTLED_BYTES = 1 << 20;

  private final KeyValueMachine machine;
  private final LongUnaryOperator versionOfShard;
  private final long committedIndex;
  private final List<Split> splits = new CopyOnWriteArrayList<>();
  private volatile long committedVersion;

  /**
   * @param versionOfShard of another replica on this disk
   * @param earlier the same replica before damage has closed its store. Its engine may have kept
   *     uncommitted entries since
   */
  ReplayedShard(
      KeyValueMachine machine, LongUnaryOperator versionOfShard, Optional<ReplayedShard> earlier) {
    this.machine = machine;
    this.versionOfShard = versionOfShard;
    committedIndex =
        earlier.map(each -> each.committedIndex).orElse(machine.engine().appliedIndex());
    committedVersion = earlier.map(each -> each.committedVersion).orElse(machine.version());
  }

  long committedIndex() {
    return committedIndex;
  }

  long version() {
    return machine.version();
  }

  List<Split> splits() {
    return splits;
  }

  /** Empty for a replica without state. The caller closes the view. */
  Optional<Moment> now() {
    return ShardView.of(machine)
        .map(view -> new Moment(view, committedVersion, machine.dateAheadMillis()));
  }

  /** Closes the views of its splits. */
  void close() {
    splits.forEach(split -> split.before().view().close());
    splits.clear();
  }

  @Override
  public synchronized void apply(List<Entry> entries, Applied applied) {
    if (entries.getFirst().kind() == EntryKind.SHARD) {
      ShardCommand command = ShardCommandCodec.decode(entries.getFirst().data());
      if (shardState().filter(state -> state.epoch() < command.epoch()).isPresent()) {
        note(command);
      }
    }
    machine.apply(entries, applied);
  }

  /** Moves the rows that a standby has staged into its values, if their round is this one. */
  synchronized void settle(long committedRound) {
    byte[] command =
        new StandbyEntry.Settle(Long.MAX_VALUE, committedRound, SETTLED_BYTES, 0).encode();
    var entry = new Entry(engine().appliedIndex(), 0, EntryKind.COMMAND, command);
    List<WriteResult> ends = new ArrayList<>();
    do {
      machine.apply(List.of(entry), (_, end) -> ends.add(end));
    } while (ends.removeLast() instanceof WriteResult.Ended(Outcome.Replaced _));
  }

  private void note(ShardCommand command) {
    switch (command) {
      case ShardCommand.Split split -> splits.add(new Split(split.child(), now().orElseThrow()));
      // The donor is frozen at a committed entry, whereas this shard's own version may be too high.
      case ShardCommand.Absorb absorb -> raiseTo(versionOfShard.applyAsLong(absorb.donor()) + 1);
      case ShardCommand.Configure configure -> raiseTo(configure.settings().versionsAbove());
      case ShardCommand.Begin _,
          ShardCommand.Freeze _,
          ShardCommand.Unfreeze _,
          ShardCommand.Compare _ -> {}
    }
  }

  private void raiseTo(long version) {
    committedVersion = Math.max(committedVersion, version);
  }

  @Override
  public int ready(List<Entry> entries) {
    return machine.ready(entries);
  }

  @Override
  public boolean unload() {
    return machine.unload();
  }

  @Override
  public void reload() {
    machine.reload();
  }

  @Override
  public Engine engine() {
    return machine.engine();
  }

  @Override
  public Optional<KeyValueMachine> keyValues() {
    return Optional.of(machine);
  }

  @Override
  public Optional<ShardState> shardState() {
    return machine.shardState();
  }

  @Override
  public long stampMillis() {
    return machine.stampMillis();
  }

  @Override
  public Footprint footprint() {
    return machine.footprint();
  }

  @Override
  public int featureLevel(byte[] command) {
    return machine.featureLevel(command);
  }

  @Override
  public void stamp(byte[] command, long stamp) {
    machine.stamp(command, stamp);
  }
}
