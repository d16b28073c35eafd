package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.kvorum.kvnode.backup.ReplicaPager;
import dev.kvorum.kvnode.backup.SalvagedReplica.Condition;
import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.register.JournalMemory;
import dev.kvorum.kvnode.shard.machine.register.RegisterCommand;
import dev.kvorum.kvnode.shard.machine.register.RegisterMachine;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.machine.register.RegisterValue;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** A leaderless replica on a real engine, together with a plain map of what it should hold. */
final class ScriptedReplica implements AutoCloseable {

  /** The value of a write is its version as text. */
  record Write(String key, long version, boolean isDeletion) {}

  private final long shard;
  private final HashRange range;
  private final RegisterMachine machine;
  private final NavigableMap<String, Write> rows = new TreeMap<>();
  private long index;
  private long epoch;
  private long forgotten;
  private boolean hasSwept;
  private boolean isLogDamaged;

  /** The first key that can't be read. */
  private Optional<String> damagedKey = Optional.empty();

  ScriptedReplica(Engine engine, long shard, HashRange range, long forgotten) {
    this.shard = shard;
    this.range = range;
    var memory = new JournalMemory(new HeapBudget(1 << 20).account(HeapShare.JOURNALS));
    machine = new RegisterMachine(new DamageableEngine(engine), memory);
    enter(forgotten);
  }

  void enter(long bound) {
    forgotten = bound;
    apply(new RegisterCommand.Enter(++epoch, shard, range, new DeletionBounds(bound, bound)));
  }

  void store(Write write) {
    byte[] text = Long.toString(write.version()).getBytes(UTF_8);
    var value =
        new RegisterValue(write.version(), Optional.of(text).filter(_ -> !write.isDeletion()));
    apply(
        new RegisterCommand.Copy(
            epoch, List.of(new RegisterPage.Row(write.key().getBytes(UTF_8), value))));
    if (!isForgotten(write)) {
      rows.merge(write.key(), write, (old, _) -> old.version() < write.version() ? write : old);
    }
  }

  void sweep(List<ScriptedReplica> others) {
    others.stream()
        .flatMap(other -> other.readable().stream())
        .filter(write -> !write.equals(rows.get(write.key())))
        .forEach(this::store);
    apply(new RegisterCommand.Compared(epoch, true, 0));
    hasSwept = true;
  }

  void removeForgotten() {
    List<byte[]> keys = rows.keySet().stream().map(key -> key.getBytes(UTF_8)).toList();
    apply(new RegisterCommand.Forget(epoch, keys));
    rows.values().removeIf(this::isForgotten);
  }

  private boolean isForgotten(Write write) {
    return write.isDeletion() && write.version() <= forgotten;
  }

  private void apply(RegisterCommand command) {
    var entry = new Entry(++index, 1, EntryKind.COMMAND, command.encode());
    machine.apply(List.of(entry), (_, _) -> {});
  }

  /** Has no effect if the replica has no row from this key on. */
  void damageFrom(String key) {
    damagedKey = Optional.ofNullable(rows.ceilingKey(key));
  }

  /** Gives the key bytes that are no value, and that the engine reads without an error. */
  void garble(String key) {
    byte[] row = EngineKeys.data(key.getBytes(UTF_8));
    machine.engine().apply(new Batch(++index).put(row, new byte[] {99}));
  }

  void damageLog() {
    isLogDamaged = true;
  }

  List<Write> readable() {
    return List.copyOf(damagedKey.map(rows::headMap).orElse(rows).values());
  }

  long shard() {
    return shard;
  }

  long forgotten() {
    return forgotten;
  }

  boolean isWhole() {
    return hasSwept && damagedKey.isEmpty();
  }

  boolean isCompleteAndUndamaged() {
    return isWhole() && !isLogDamaged;
  }

  ReplicaPager pager() {
    Condition ofFiles = isLogDamaged ? Condition.LOG_DAMAGED : Condition.COMPLETE;
    return new ReplicaPager(machine, 7, ofFiles, _ -> {});
  }

  @Override
  public void close() {
    machine.engine().close();
  }

  private final class DamageableEngine extends DelegatingEngine {
    DamageableEngine(Engine engine) {
      super(engine);
    }

    @Override
    public View view() {
      return damagedKey.isEmpty()
          ? super.view()
          : new DamagedView(super.view(), EngineKeys.data(damagedKey.get().getBytes(UTF_8)));
    }
  }

  private static final class DamagedView implements View {
    private final View view;
    private final byte[] damaged;

    DamagedView(View view, byte[] damaged) {
      this.view = view;
      this.damaged = damaged;
    }

    @Override
    public long appliedIndex() {
      return view.appliedIndex();
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      return view.get(key);
    }

    @Override
    public Cursor scan(KeyRange keys, Direction direction) {
      Cursor pairs = view.scan(keys, direction);
      return new Cursor() {
        @Override
        public boolean hasNext() {
          return pairs.hasNext();
        }

        @Override
        public KeyValue next() {
          KeyValue pair = pairs.next();
          if (Arrays.equals(pair.key(), damaged)) {
            throw new EngineException(EngineException.Reason.DAMAGED, "a checksum is wrong");
          }
          return pair;
        }

        @Override
        public void close() {
          pairs.close();
        }
      };
    }

    @Override
    public void close() {
      view.close();
    }
  }
}
