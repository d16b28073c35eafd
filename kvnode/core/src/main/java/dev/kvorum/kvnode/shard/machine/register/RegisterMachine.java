package dev.kvorum.kvnode.shard.machine.register;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.shard.machine.Footprint;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state machine of a leaderless replica: for each key the value, or the deletion, with the
 * highest version. Each replica has a log of its own with other entries in another order. They come
 * to the same state, since it doesn't depend on the order.
 *
 * <p>A command is carried out only in its own epoch, judged when it is applied (rule L6).
 */
public final class RegisterMachine implements StateMachine {

  private final Engine engine;
  private Optional<ShardState> state = Optional.empty();

  /** Rows that the current batch has written; the engine doesn't have them yet. */
  private final Map<ByteBuffer, RegisterValue> inBatch = new HashMap<>();

  /** Also empty while the engine changes from one epoch to the next: see {@link RegisterReader}. */
  private volatile Optional<ShardState> published = Optional.empty();

  /** Changes only while {@link #published} is empty, where an answer depends on it. */
  private volatile RegisterState registerState = RegisterState.NEW;

  /** Is set after {@link #registerState}, and read before it. 0 before the first epoch. */
  private volatile long enteredEpoch;

  private volatile boolean hasHadRows;

  private final KeyJournal journal;

  /** What the current batch adds to the journal. */
  private final List<JournalEntry> journaled = new ArrayList<>();

  /**
   * Empty until the first {@link RegisterCommand.Followed}. Until then the engine has no {@link
   * StoredJournal}: the log of 0.2.0 has no such command, and its writes count in no journal.
   */
  private Optional<Map<Long, JournalPosition>> followed = Optional.empty();

  public RegisterMachine(Engine engine, JournalMemory journalMemory) {
    this.engine = engine;
    journal = new KeyJournal(journalMemory);
    reload();
  }

  @Override
  public Engine engine() {
    return engine;
  }

  @Override
  public Optional<ShardState> shardState() {
    return published;
  }

  @Override
  public Footprint footprint() {
    return new RegisterFootprint(engine);
  }

  @Override
  public int ready(List<Entry> entries) {
    return entries.size();
  }

  @Override
  public void apply(List<Entry> entries, Applied applied) {
    var batch = new Batch(entries.getLast().index());
    var ends = new WriteResult[entries.size()];
    if (entries.stream().anyMatch(RegisterMachine::begins)) {
      published = Optional.empty();
    }
    for (int i = 0; i < ends.length; i++) {
      if (entries.get(i).kind() == EntryKind.COMMAND) {
        ends[i] = apply(RegisterCommand.decode(entries.get(i).data()), batch);
      }
    }
    inBatch.clear();
    applyWithJournal(batch);
    published = state;
    for (int i = 0; i < ends.length; i++) { // only now: a client may read its write at once
      if (ends[i] != null) {
        applied.applied(entries.get(i), ends[i]);
      }
    }
  }

  /** The journal comes second: another replica reads an entry, and then asks for its value. */
  private void applyWithJournal(Batch batch) {
    followed.ifPresent(
        positions -> {
          JournalPosition end = journal.state().end().after(journaled);
          batch.put(EngineKeys.JOURNAL, new StoredJournal(end, List.of(), positions).encode());
        });
    engine.apply(batch);
    journal.append(journaled, followed.orElse(Map.of()));
    journaled.clear();
  }

  /** Whether an entry may begin an epoch. */
  private static boolean begins(Entry entry) {
    return entry.kind() == EntryKind.COMMAND && RegisterCommand.isEnter(entry.data());
  }

  private WriteResult apply(RegisterCommand command, Batch batch) {
    if (command instanceof RegisterCommand.Enter enter) {
      return enter(enter, batch);
    }
    if (state.filter(now -> RegisterReader.isIn(now, command.epoch())).isEmpty()) {
      return new WriteResult.KeyNotInShard();
    }
    return switch (command) {
      case RegisterCommand.Write write when isLate(write) -> new WriteResult.KeyNotInShard();
      case RegisterCommand.Write write -> store(write.rows(), write.epoch(), batch);
      case RegisterCommand.Copy copy -> store(copy.rows(), copy.epoch(), batch);
      case RegisterCommand.Enter _ -> throw new Invariant.Broken("handled above");
      case RegisterCommand.Compared compared -> {
        note(registerState.after(compared), batch);
        yield done(compared.epoch());
      }
      case RegisterCommand.Followed next -> {
        followed = Optional.of(next.positions());
        yield done(next.epoch());
      }
      case RegisterCommand.Forget forget -> {
        forget.keys().forEach(key -> forget(EngineKeys.data(key), batch));
        yield done(forget.epoch());
      }
    };
  }

  /** A write that was stuck for long would bring a value back whose deletion is forgotten. */
  private boolean isLate(RegisterCommand.Write write) {
    long closed = registerState.bounds().closed();
    return write.rows().stream().anyMatch(row -> row.value().version() <= closed);
  }

  private WriteResult enter(RegisterCommand.Enter enter, Batch batch) {
    if (state.filter(now -> now.epoch() >= enter.epoch()).isEmpty()) {
      ShardState next = ShardState.begin(enter.shard(), enter.range(), enter.epoch());
      state = Optional.of(next);
      batch.put(EngineKeys.SHARD, next.encode());
      note(registerState.with(enter.deletions()), batch);
      enteredEpoch = enter.epoch();
    }
    return done(enter.epoch());
  }

  private void note(RegisterState next, Batch batch) {
    registerState = next;
    batch.put(EngineKeys.REGISTERS, next.encode());
  }

  /** Stores all rows or none: a refusal means that nothing was done. */
  private WriteResult store(List<RegisterPage.Row> rows, long epoch, Batch batch) {
    ShardState shard = state.orElseThrow();
    if (!rows.stream().allMatch(row -> shard.serves(PartitionKey.hash(row.key())))) {
      return new WriteResult.KeyNotInShard();
    }
    rows.forEach(row -> store(row.key(), row.value(), batch));
    return done(epoch);
  }

  /** A replica that has something newer counts as one that has the write: it hides it anyway. */
  private void store(byte[] key, RegisterValue value, Batch batch) {
    byte[] engineKey = EngineKeys.data(key);
    ByteBuffer name = ByteBuffer.wrap(engineKey);
    RegisterValue written = inBatch.get(name);
    long stored =
        written != null
            ? written.version()
            : engine.get(engineKey).map(RegisterValue::versionOf).orElse(0L);
    if (value.version() > stored && !value.isForgotten(registerState.bounds())) {
      hasHadRows = true;
      inBatch.put(name, value);
      batch.put(engineKey, value.encode());
      journaled.add(new JournalEntry(key, value.version()));
    }
  }

  private void forget(byte[] engineKey, Batch batch) {
    ByteBuffer name = ByteBuffer.wrap(engineKey);
    boolean isForgotten =
        Optional.ofNullable(inBatch.get(name))
            .or(() -> engine.get(engineKey).map(RegisterValue::decode))
            .filter(value -> value.isForgotten(registerState.bounds()))
            .isPresent();
    if (isForgotten) {
      inBatch.put(name, RegisterValue.NOTHING);
      batch.delete(engineKey);
    }
  }

  private static WriteResult done(long epoch) {
    return new WriteResult.Ended(new Outcome.Replaced(epoch));
  }

  @Override
  public void reload() {
    state = engine.get(EngineKeys.SHARD).map(ShardState::decode);
    registerState =
        engine.get(EngineKeys.REGISTERS).map(RegisterState::decode).orElse(RegisterState.NEW);
    enteredEpoch = state.map(ShardState::epoch).orElse(0L);
    try (View view = engine.view();
        Cursor rows = view.scan(EngineKeys.data(KeyRange.ALL), Direction.FORWARD)) {
      hasHadRows = rows.hasNext();
    }
    reloadJournal();
    published = state;
  }

  private void reloadJournal() {
    Optional<StoredJournal> stored = engine.get(EngineKeys.JOURNAL).map(StoredJournal::decode);
    followed = stored.map(StoredJournal::followed);
    JournalPosition begin =
        hasHadRows ? JournalPosition.afterUnknown(engine.appliedIndex()) : JournalPosition.EMPTY;
    journal.reset(stored.orElse(new StoredJournal(begin, List.of(), Map.of())));
  }

  /** Thread-safe. */
  public KeyJournal journal() {
    return journal;
  }

  /** The machine of a replica that is known to be leaderless. */
  public static RegisterMachine of(StateMachine machine) {
    return machine.as(RegisterMachine.class).orElseThrow();
  }

  /** Only deletions are ever removed, and only a shard that had some gets bounds for them. */
  @Override
  public boolean wasWritten() {
    return hasHadRows || !registerState.bounds().equals(DeletionBounds.NONE);
  }

  /** Thread-safe. */
  public RegisterState registerState() {
    return registerState;
  }

  /**
   * Whether this replica has missed deletions that its shard has forgotten by these bounds. A
   * replica that has entered no epoch has no value that could come back. Thread-safe.
   */
  public boolean hasMissedDeletions(DeletionBounds bounds) {
    long epoch = enteredEpoch;
    return epoch > 0 && registerState.lacksDeletionsUpTo(bounds.forgotten(), epoch);
  }

  @Override
  public boolean unload() {
    published = Optional.empty();
    return true;
  }

  @Override
  public int featureLevel(byte[] command) {
    return FeatureLevel.OLDEST;
  }

  @Override
  public void stamp(byte[] command, long stamp) {}

  @Override
  public long stampMillis() {
    return 0;
  }
}
