package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.RaiseLevel;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.shard.machine.Footprint;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.MetaMachine;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.entry.DeleteKeys;
import dev.kvorum.kvnode.shard.machine.entry.FillPage;
import dev.kvorum.kvnode.shard.machine.entry.LogCommand;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.StandbyEntry;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reports what a state machine applies to the {@link ClusterHistory}. */
public record CheckedStateMachine(
    long shard, long replica, StateMachine machine, SimNode node, SimContext context)
    implements StateMachine {

  @Override
  public void apply(List<Entry> entries, Applied applied) {
    long next = machine.engine().appliedIndex() + 1;
    SimFailure.check(
        entries.getFirst().index() == next,
        "a replica applies one after the other",
        replica,
        entries.getFirst(),
        next);
    entries.forEach(this::checkLevel);
    if (isSurvivor() || node.isOldCopy() && context.history().isLeaderless(replica)) {
      // Its group may have committed other entries, or none.
      machine.apply(entries, applied);
      return;
    }
    Map<Long, WriteResult> ends = new HashMap<>();
    try {
      machine.apply(entries, new Listening(ends, applied));
    } catch (EngineException e) {
      // A step of the shard, a logged date and a removal of expired keys read the engine again
      // after
      // their write, and may meet damage then.
      Entry first = entries.getFirst();
      if (readsAfterItsWrite(first) && machine.engine().appliedIndex() == first.index()) {
        context.history().appliedWithoutOutcome(shard, replica, first);
      }
      throw e;
    }
    try {
      context.history().reached(shard, replica, entries, machine);
    } catch (EngineException e) {
      // The checker has met damage, and no other replica has the log of a leaderless one.
      entries.forEach(entry -> record(entry, ends, applied));
      throw e;
    }
    node.shardTimeChecker().applied(replica, machine.stampMillis());
    for (Entry entry : entries) {
      WriteResult end = ends.get(entry.index());
      node.durabilityChecker().applied(replica, entry.index());
      record(entry, ends, applied);
      context
          .trace()
          .note(
              "apply",
              replica,
              entry.index(),
              () ->
                  "s%d r%d %d/%d %s %s"
                      .formatted(shard, replica, entry.index(), entry.term(), entry.kind(), end));
      if (end != null) {
        applied.applied(entry, end);
      }
    }
  }

  private boolean isSurvivor() {
    return node.map().flatMap(map -> map.recoveries().survivor(replica)).isPresent();
  }

  private boolean readsAfterItsWrite(Entry entry) {
    if (machine.keyValues().isEmpty()) {
      return entry.kind() == EntryKind.SHARD;
    }
    return switch (LogCommand.of(entry)) {
      case ShardCommand _, LogCommand.Expire _, TimeCommand _, FillPage _, StandbyEntry _ -> true;
      case LogCommand.OfRaft _, LogCommand.Proposed _, LogCommand.Load _, DeleteKeys _ -> false;
    };
  }

  private void record(Entry entry, Map<Long, WriteResult> ends, Applied applied) {
    context
        .history()
        .applied(shard, replica, entry, ends.get(entry.index()), applied.wantsOutcome(entry));
  }

  /**
   * An older version would halt at a newer entry, and again after each restart. Any node may go
   * back to one until the cluster's level has risen. Directed tests propose commands without
   * raising it.
   */
  private void checkLevel(Entry entry) {
    int used = context.scenario().isDirected() ? FeatureLevel.NEWEST : context.history().level();
    if (Math.min(used, node.level()) == FeatureLevel.NEWEST) {
      return;
    }
    int needed = levelOf(entry);
    SimFailure.check(needed <= node.level(), "no node gets what it doesn't know", replica, entry);
    SimFailure.check(needed <= used, "no entry is above the cluster's level", replica, entry);
    if (machine instanceof MetaMachine
        && entry.kind() == EntryKind.COMMAND
        && MetaJson.decode(entry.data(), MetaCommand.class) instanceof RaiseLevel raise) {
      context.history().levelRaised(raise.level());
    }
  }

  private int levelOf(Entry entry) {
    return switch (entry.kind()) {
      case NOOP, MEMBERSHIP, SHARD -> FeatureLevel.OLDEST;
      case COMMAND ->
          machine.keyValues().isPresent() && LogCommand.of(entry) instanceof LogCommand.Expire
              ? FeatureLevel.OLDEST // a leader's own
              : machine.featureLevel(entry.data());
    };
  }

  private record Listening(Map<Long, WriteResult> ends, Applied replica) implements Applied {
    @Override
    public boolean wantsOutcome(Entry entry) {
      return replica.wantsOutcome(entry);
    }

    @Override
    public void applied(Entry entry, WriteResult end) {
      ends.put(entry.index(), end);
    }
  }

  @Override
  public int ready(List<Entry> entries) {
    return machine.ready(entries);
  }

  @Override
  public Optional<ShardState> shardState() {
    return machine.shardState();
  }

  @Override
  public boolean unload() {
    return machine.unload();
  }

  @Override
  public void reload() {
    context.totals().count("snapshots installed");
    machine.reload();
    node.shardTimeChecker().applied(replica, machine.stampMillis());
  }

  @Override
  public Engine engine() {
    return machine.engine();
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
  public boolean wasWritten() {
    return machine.wasWritten();
  }

  @Override
  public int featureLevel(byte[] command) {
    return machine.featureLevel(command);
  }

  @Override
  public void stamp(byte[] command, long stamp) {
    node.shardTimeChecker().stamped(replica, stamp);
    machine.stamp(command, stamp);
  }

  @Override
  public Optional<KeyValueMachine> keyValues() {
    return machine.keyValues();
  }

  @Override
  public <T extends StateMachine> Optional<T> as(Class<T> kind) {
    return machine.as(kind);
  }
}
