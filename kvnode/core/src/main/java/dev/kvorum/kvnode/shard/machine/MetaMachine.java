package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The state machine of group 0: applies meta's commands and passes every new state to the node. The
 * outcome of a command is the version of the resulting state, whether or not the command changed
 * it. A command that comes before the first state has no effect, and its proposer has to repeat it.
 */
public final class MetaMachine implements StateMachine {

  private final Engine engine;
  private final Consumer<ClusterState> learned;
  private Optional<ClusterState> state = Optional.empty();

  public MetaMachine(Engine engine, Consumer<ClusterState> learned) {
    this.engine = engine;
    this.learned = learned;
    reload();
  }

  /** Whether an engine of meta's has a cluster state. Thread-safe. */
  public static boolean isFormed(Engine engine) {
    return engine.get(EngineKeys.CLUSTER).isPresent();
  }

  @Override
  public Engine engine() {
    return engine;
  }

  @Override
  public long stampMillis() {
    return 0;
  }

  @Override
  public int featureLevel(byte[] command) {
    return MetaJson.decode(command, MetaCommand.class).featureLevel();
  }

  @Override
  public void stamp(byte[] command, long stamp) {}

  @Override
  public Optional<ShardState> shardState() {
    return Optional.empty();
  }

  @Override
  public int ready(List<Entry> entries) {
    return entries.size();
  }

  @Override
  public boolean unload() {
    return true;
  }

  @Override
  public void reload() {
    state = engine.get(EngineKeys.CLUSTER).map(bytes -> MetaJson.decode(bytes, ClusterState.class));
    state.ifPresent(learned);
  }

  @Override
  public void apply(List<Entry> entries, Applied applied) {
    var batch = new Batch(entries.getLast().index());
    Map<Entry, WriteResult> ends = new LinkedHashMap<>();
    for (Entry entry : entries) {
      if (entry.kind() == EntryKind.COMMAND) {
        state = MetaJson.decode(entry.data(), MetaCommand.class).applyTo(state);
        ends.put(entry, result());
      }
    }
    if (!ends.isEmpty()) {
      state.ifPresent(now -> batch.put(EngineKeys.CLUSTER, MetaJson.encode(now)));
    }
    engine.apply(batch);
    if (!ends.isEmpty()) {
      state.ifPresent(learned);
    }
    ends.forEach(applied::applied);
  }

  private WriteResult result() {
    return state
        .<WriteResult>map(now -> new WriteResult.Ended(new Outcome.Replaced(now.version())))
        .orElseGet(() -> new WriteResult.NotLeader(OptionalLong.empty()));
  }
}
