package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommandCodec;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import java.util.List;
import java.util.Optional;

/** Decides how many of the next entries a {@link KeyValueMachine} can apply now, as one batch. */
record ReadyEntries(Engine engine, ShardLineage shardLineage) {

  /**
   * Commands in a batch that may each hold one of the largest values, or two. The size of a batch
   * changes no result.
   */
  private static final int STORED_VALUES_MAX =
      Math.clamp(HeapBudget.ofThisJvm().bytes() / (8 << 20), 1, 16);

  /**
   * A shard command is a batch of its own: the entries after it need the engine that it produces.
   * So is the removal of expired keys and old changes, which needs an engine with all entries
   * before it, and a load of a backup's or a survivor's rows. Commands that rewrite stored values
   * are few in a batch: a megabyte of them could rewrite gigabytes.
   */
  int count(List<Entry> entries, Optional<ShardState> state, Counters counters) {
    int others = 0;
    int stored = 0;
    while (others < entries.size() && !isAlone(entries.get(others)) && stored < STORED_VALUES_MAX) {
      stored += CommandCodec.usesStoredValues(entries.get(others).data()) ? 1 : 0;
      others++;
    }
    if (others > 0) {
      return others;
    }
    if (entries.getFirst().kind() != EntryKind.SHARD) {
      return 1;
    }
    ShardCommand command = ShardCommandCodec.decode(entries.getFirst().data());
    LogPosition at = entries.getFirst().position();
    boolean changesNothing = ShardState.after(state, command, at, counters).isEmpty();
    return changesNothing || isReady(command, at, state) ? 1 : 0;
  }

  private static boolean isAlone(Entry entry) {
    return switch (entry.kind()) {
      case SHARD -> true;
      case COMMAND -> !CommandCodec.isProposal(entry.data());
      case NOOP, MEMBERSHIP -> false;
    };
  }

  private boolean isReady(ShardCommand command, LogPosition at, Optional<ShardState> state) {
    return switch (command) {
      case ShardCommand.Split _ -> shardLineage.canSplit(state.orElseThrow());
      case ShardCommand.Absorb absorb -> {
        shardLineage.noteFreezeCommitted(absorb.donor(), absorb.frozenIndex());
        yield shardLineage.canAbsorb(engine, absorb.range())
            && hasFrozen(absorb, at.index())
            && shardLineage.recordClaim(engine, absorb, at.index());
      }
      case ShardCommand.Begin _,
          ShardCommand.Freeze _,
          ShardCommand.Unfreeze _,
          ShardCommand.Configure _,
          ShardCommand.Compare _ ->
          true;
    };
  }

  /**
   * Whether the donor's replica on this node has applied everything up to the freeze. Then its
   * state stays as it is until this machine has taken it over.
   */
  private boolean hasFrozen(ShardCommand.Absorb absorb, long index) {
    shardLineage.claim(engine, absorb, index);
    boolean hasFrozen =
        shardLineage
            .machine(absorb.donor())
            .flatMap(KeyValueMachine::shardState)
            .flatMap(ShardState::frozen)
            .filter(frozen -> frozen.index() == absorb.frozenIndex())
            .isPresent();
    if (!hasFrozen) {
      shardLineage.endClaim(engine);
    }
    return hasFrozen;
  }
}
