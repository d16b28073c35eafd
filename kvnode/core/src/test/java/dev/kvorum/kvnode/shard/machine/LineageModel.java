package dev.kvorum.kvnode.shard.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;

/**
 * The simplest model of the dependencies between one node's replicas: keys that are taken over are
 * copied at once, and keys that are split off stay until a test removes them.
 */
public final class LineageModel extends NoLineage {

  private final LongFunction<Engine> newEngine;
  private final Map<Long, Engine> engines = new TreeMap<>();
  private final Map<Long, KeyValueMachine> machines = new TreeMap<>();
  final List<ChildOrigin> births = new ArrayList<>();

  public LineageModel() {
    this(new MemoryStore()::open);
  }

  public LineageModel(LongFunction<Engine> newEngine) {
    this.newEngine = newEngine;
  }

  public KeyValueMachine begin(ShardState first) {
    return begin(first, newEngine.apply(first.shard()));
  }

  public KeyValueMachine begin(ShardState first, Engine engine) {
    ScriptedLog.begin(engine, first);
    engines.put(first.shard(), engine);
    return restart(first.shard());
  }

  /** Another machine over the same engine. */
  public KeyValueMachine restart(long shard) {
    var machine = new KeyValueMachine(engines.get(shard), this, Optional.empty());
    machines.put(shard, machine);
    return machine;
  }

  public KeyValueMachine of(long shard) {
    return machines.get(shard);
  }

  @Override
  public Optional<KeyValueMachine> machine(long shard) {
    return Optional.ofNullable(machines.get(shard));
  }

  @Override
  public boolean canSplit(ShardState parent) {
    return true;
  }

  @Override
  public boolean canAbsorb(Engine target, HashRange range) {
    return engines.entrySet().stream()
        .filter(each -> each.getValue() == target)
        .allMatch(each -> foreign(each.getKey(), range).isEmpty());
  }

  @Override
  public boolean recordClaim(Engine target, ShardCommand.Absorb absorb, long index) {
    return true;
  }

  @Override
  public void absorb(ShardCommand.Absorb absorb, long shiftMillis, Engine target, Batch batch) {
    copy(ShiftedEngine.of(engines.get(absorb.donor()), shiftMillis), absorb.range(), batch);
    target.apply(batch);
  }

  @Override
  public void split(Engine parent, Batch batch) {
    parent.apply(batch);
  }

  @Override
  public void makeChild(ChildOrigin childOrigin, Engine parent) {
    births.add(childOrigin);
    machines.values().stream()
        .filter(machine -> machine.engine() == parent)
        .forEach(machine -> assertEquals(Optional.empty(), machine.shardState(), "told too late"));
    if (!engines.containsKey(childOrigin.child().id())) {
      Batch batch = childOrigin.firstBatch(0, parent);
      copy(parent, childOrigin.child().range(), batch);
      Engine engine = newEngine.apply(childOrigin.child().id());
      engine.apply(batch);
      engines.put(childOrigin.child().id(), engine);
      restart(childOrigin.child().id());
    }
  }

  /** Removes the keys that the shard has split off. */
  public void clean(long shard) {
    var batch = new Batch(engines.get(shard).appliedIndex());
    foreign(shard, HashRange.ALL).forEach(batch::delete);
    engines.get(shard).apply(batch);
  }

  /** The pairs that the shard owns, as in a snapshot. */
  List<String> content(long shard) {
    List<String> content = new ArrayList<>();
    HashRange own = machines.get(shard).shardState().orElseThrow().range();
    try (View view = engines.get(shard).view();
        Cursor pairs = view.scan(KeyRange.ALL, Direction.FORWARD)) {
      pairs.forEachRemaining(
          pair -> {
            if (RowKind.belongsTo(own, pair.key())) {
              HexFormat hex = HexFormat.of();
              content.add(hex.formatHex(pair.key()) + "=" + hex.formatHex(pair.value()));
            }
          });
    }
    return content;
  }

  private static void copy(Engine from, HashRange range, Batch batch) {
    try (View view = from.view();
        Cursor pairs = view.scan(KeyRange.ALL, Direction.FORWARD)) {
      pairs.forEachRemaining(
          pair -> {
            if (RowKind.isCopiedInBackground(range, pair.key())) {
              batch.put(pair.key(), pair.value());
            }
          });
    }
  }

  /** The engine keys in a range that the engine has but the shard doesn't own. */
  private List<byte[]> foreign(long shard, HashRange range) {
    List<byte[]> foreign = new ArrayList<>();
    HashRange own = machines.get(shard).shardState().orElseThrow().range();
    try (View view = engines.get(shard).view();
        Cursor pairs = view.scan(KeyRange.ALL, Direction.FORWARD)) {
      pairs.forEachRemaining(
          pair -> {
            if (!RowKind.belongsTo(own, pair.key()) && RowKind.belongsTo(range, pair.key())) {
              foreign.add(pair.key());
            }
          });
    }
    return foreign;
  }
}
