package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.StepCodec;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.read.EngineReader;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** A log that a test writes by hand, and the state machine that it is applied to. */
public final class ScriptedLog {

  static final long BEGIN_MILLIS = 1_700_000_000_000L;

  private final StateMachine machine;
  private final List<Entry> entries = new ArrayList<>();
  private long nowMillis = BEGIN_MILLIS;
  private long term = 1;

  public ScriptedLog(StateMachine machine) {
    this.machine = machine;
  }

  /** For a shard that owns all hashes, from its first entry or from the engine's applied index. */
  public static KeyValueMachine machine(Engine engine) {
    begin(engine, ShardState.begin(1, HashRange.ALL, 1));
    return new KeyValueMachine(engine, new NoLineage(), Optional.empty());
  }

  /** Begins the shard, unless the engine already has entries. */
  static void begin(Engine engine, ShardState first) {
    if (engine.get(EngineKeys.SHARD).isEmpty()) {
      engine.apply(new Batch(engine.appliedIndex()).put(EngineKeys.SHARD, first.encode()));
    }
  }

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  public static Command.Put put(String key, String value) {
    return put(key, value, Condition.ALWAYS);
  }

  public static Command.Put put(String key, String value, Condition condition) {
    return new Command.Put(bytes(key), bytes(value), condition, Optional.empty());
  }

  public static Command.Delete delete(String key) {
    return new Command.Delete(bytes(key), Condition.ALWAYS, Optional.empty());
  }

  public static Command.Add add(String key, long by) {
    return add(key, by, Long.MIN_VALUE, Long.MAX_VALUE, OptionalLong.empty());
  }

  public static Command.Add add(String key, long by, long min, long max, OptionalLong ttlMillis) {
    return new Command.Add(
        bytes(key), by, min, max, ttlMillis, false, Condition.ALWAYS, Optional.empty());
  }

  public static Command.Add addWithTtlIfNone(String key, long by, long max, long ttlMillis) {
    return new Command.Add(
        bytes(key),
        by,
        Long.MIN_VALUE,
        max,
        OptionalLong.of(ttlMillis),
        true,
        Condition.ALWAYS,
        Optional.empty());
  }

  public static WriterRequest writer(long writer, long sequence) {
    return new WriterRequest(new WriterId(-1, writer), sequence);
  }

  public static Command.Write named(String name, Command.Write command) {
    return with(new IdempotencyKey(bytes(name)), command);
  }

  public static Command.Write with(RequestId id, Command.Write command) {
    return command.with(Optional.of(id));
  }

  static Transaction transaction(Transaction.Op... operations) {
    return new Transaction(List.of(operations), Optional.empty());
  }

  public static Command.Put put(String key, String value, long ttlMillis) {
    return new Command.Put(
        bytes(key), bytes(value), OptionalLong.of(ttlMillis), Condition.ALWAYS, Optional.empty());
  }

  public static Command.Put putKeepingTtl(String key, String value) {
    return Command.Put.keepingTtl(bytes(key), bytes(value), Condition.ALWAYS, Optional.empty());
  }

  static Command.Touch touch(String key, long ttlMillis) {
    return new Command.Touch(bytes(key), ttlMillis, Condition.ALWAYS, Optional.empty());
  }

  /** The leader's clock, from which the stamps are taken. */
  public ScriptedLog passMillis(long millis) {
    nowMillis += millis;
    return this;
  }

  public long nowMillis() {
    return nowMillis;
  }

  void setMillis(long millis) {
    nowMillis = millis;
  }

  public Outcome.OfWrite apply(Command command) {
    return applyAll(command).getFirst();
  }

  /** Applies the commands as one batch. */
  public List<Outcome.OfWrite> applyAll(Command... commands) {
    List<Entry> batch = new ArrayList<>();
    for (Command command : commands) {
      batch.add(append(command));
    }
    return apply(machine, batch);
  }

  public Entry append(Command command) {
    return append(CommandCodec.encode(command));
  }

  public void beginTerm() {
    term++;
  }

  public Entry append(TimeCommand command) {
    return append(command.encode());
  }

  public Entry append(TransactionStep step) {
    return append(StepCodec.encode(step));
  }

  public Outcome.OfWrite apply(TransactionStep step) {
    return apply(machine, List.of(append(step))).getFirst();
  }

  /** The removal of expired keys. */
  Entry appendExpire(int rowsMax) {
    byte[] command = CommandCodec.cleanUp(rowsMax);
    command[1 + Long.BYTES] = 5; // the operation that 0.2.0 has logged
    return append(command);
  }

  WriteResult expire(int rowsMax) {
    return ends(machine, List.of(appendExpire(rowsMax))).getFirst();
  }

  WriteResult cleanUp(int rowsMax) {
    return ends(machine, List.of(append(CommandCodec.cleanUp(rowsMax)))).getFirst();
  }

  WriteResult load(BackupRow... rows) {
    return ends(machine, List.of(append(CommandCodec.load(List.of(rows))))).getFirst();
  }

  public Entry append(byte[] data) {
    machine.stamp(data, nowMillis);
    var entry = new Entry(entries.size() + 1, term, EntryKind.COMMAND, data);
    entries.add(entry);
    return entry;
  }

  public Entry append(ShardCommand command) {
    byte[] data = ShardCommandCodec.encode(command);
    var entry = new Entry(entries.size() + 1, term, EntryKind.SHARD, data);
    entries.add(entry);
    return entry;
  }

  /** Applies a shard command, which must be ready; returns its index. */
  public long apply(ShardCommand command) {
    Entry entry = append(command);
    ends(machine, List.of(entry));
    return entry.index();
  }

  /** A command whose key may belong to another shard. */
  WriteResult end(Command command) {
    return ends(machine, List.of(append(command))).getFirst();
  }

  Entry append(EntryKind raftsOwn) {
    var entry = new Entry(entries.size() + 1, term, raftsOwn, new byte[0]);
    entries.add(entry);
    return entry;
  }

  List<Entry> entries() {
    return entries;
  }

  /** Reads a key that the shard owns. */
  static Outcome.OfRead answer(EngineReader reader, String key) {
    ShardRead read = reader.find(bytes(key), EngineReader.ALL_LOCKS, OptionalLong::empty);
    return ((ShardRead.Answered) read).outcome();
  }

  /** The outcomes of entries whose keys all belong to this shard. */
  public static List<Outcome.OfWrite> apply(StateMachine machine, List<Entry> batch) {
    return ends(machine, batch).stream().map(end -> ((WriteResult.Ended) end).outcome()).toList();
  }

  /** Applies the entries in the batches that the machine asks for. */
  public static List<WriteResult> ends(StateMachine machine, List<Entry> entries) {
    List<WriteResult> ends = new ArrayList<>();
    for (int from = 0; from < entries.size(); ) {
      List<Entry> left = entries.subList(from, entries.size());
      int ready = machine.ready(left);
      if (ready == 0) {
        throw new AssertionError("not ready: entry " + left.getFirst().index());
      }
      machine.apply(left.subList(0, ready), (_, end) -> ends.add(end));
      from += ready;
    }
    return ends;
  }
}
