package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.machine.command.ForwardId;
import dev.kvorum.kvnode.shard.machine.command.Proposal;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.entry.ChildShard;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.DeleteKeys;
import dev.kvorum.kvnode.shard.machine.entry.FillPage;
import dev.kvorum.kvnode.shard.machine.entry.FillPosition;
import dev.kvorum.kvnode.shard.machine.entry.LogCommand;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.StandbyEntry;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.shard.machine.entry.ValueBytes;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardChanges;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.machine.time.StampClock;
import dev.kvorum.kvnode.shard.machine.time.TimeState;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The state machine of a shard. A shard consists of its {@link ShardState}, its {@link Counters},
 * and rows of each {@link RowKind} in its engine; {@link ShardTables} says what it keeps of them in
 * memory. It changes only by a {@link LogCommand}.
 *
 * <p>Whether the shard owns a key is decided when a command is applied, not when it is proposed
 * (safety rule 19). A command for a hash that it doesn't own changes nothing, not even the stamp.
 */
public final class KeyValueMachine implements StateMachine {

  /** Rows of the change index that a command removes, for each key that it may expire. */
  private static final int TRIMMED_FOR_EACH = 10;

  private final Engine engine;
  private final ShardLineage shardLineage;
  private final Optional<ShardState> founding;
  private final VersionedValues versionedValues;
  private final ExpiryIndex expiryIndex;
  private final ExpiryIndexMigration expiryMigration;
  private final ShardTime time;
  private final ReadyEntries readyEntries;
  private final ChangeIndex changeIndex;
  private final ChangeReader changeReader;
  private final DueRemovals removals;
  private final StandbyRounds rounds;
  private final RequestTables requestTables = new RequestTables();
  private final TransactionTables transactions = new TransactionTables();
  private final List<ShardTable> tables;
  private Counters counters = Counters.ZERO;
  private Optional<ShardState> state = Optional.empty();
  private ChangeListener changeListener = ChangeListener.NONE;

  /** Also empty while the engine changes from one state to the next: see {@code EngineReader}. */
  private volatile Optional<ShardState> published = Optional.empty();

  /**
   * Written after the engine has the entry. Readers take it before they look into the engine:
   * otherwise one finds a key just before its life is prolonged, and judges it by a later time.
   */
  private volatile long publishedStampMillis;

  private volatile long publishedVersion;

  private volatile FillPosition fillPosition = FillPosition.NONE;

  /**
   * @param engine holds the shard's state; until it does, the shard owns no hashes
   * @param founding the shard's first state, if it begins empty. Never given for the child of a
   *     split: otherwise a child that has lost its initial content would begin empty, unnoticed
   */
  public KeyValueMachine(Engine engine, ShardLineage shardLineage, Optional<ShardState> founding) {
    this.engine = engine;
    this.shardLineage = shardLineage;
    this.founding = founding;
    changeIndex = new ChangeIndex(engine);
    changeReader = new ChangeReader(this, changeIndex, transactions.locks());
    versionedValues =
        new VersionedValues(engine, changeIndex, transactions.locks(), this::nextVersion);
    expiryIndex = new ExpiryIndex(engine, versionedValues);
    expiryMigration = new ExpiryIndexMigration(engine, expiryIndex, versionedValues);
    time = new ShardTime(expiryIndex, versionedValues);
    removals = new DueRemovals(this, expiryIndex, expiryMigration, changeIndex, requestTables);
    rounds = new StandbyRounds(engine, expiryIndex, requestTables);
    readyEntries = new ReadyEntries(engine, shardLineage);
    tables = new ShardTables(expiryMigration, requestTables, changeIndex, transactions, time).all();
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
  public long stampMillis() {
    return publishedStampMillis;
  }

  public DueRemovals removals() {
    return removals;
  }

  /** Thread-safe. */
  public TimeState time() {
    return time.state();
  }

  @Override
  public Footprint footprint() {
    return new KeyValueFootprint(requestTables, transactions);
  }

  /** Thread-safe. */
  public TransactionTables transactions() {
    return transactions;
  }

  @Override
  public Optional<KeyValueMachine> keyValues() {
    return Optional.of(this);
  }

  /** Of a successor that doesn't serve yet. Thread-safe. */
  public FillPosition fillPosition() {
    return fillPosition;
  }

  @Override
  public int featureLevel(byte[] command) {
    return CommandCodec.featureLevel(command);
  }

  /** The mark of a command that a follower's node has forwarded. */
  public Optional<ForwardId> forwardId(byte[] command) {
    return CommandCodec.forwardIdOf(command);
  }

  /**
   * The first command that a new leader proposes for the shard, if no applied entry shows that the
   * shard has begun. It may have begun all the same: a second such command changes nothing.
   */
  public Optional<byte[]> firstCommand() {
    return state.isPresent()
        ? Optional.empty()
        : founding.map(
            first ->
                ShardCommandCodec.encode(
                    new ShardCommand.Begin(first.epoch(), first.shard(), first.range())));
  }

  /**
   * Reads changes of keys. Empty if this replica has applied less than the client may have seen:
   * another one may answer, or this one when it has caught up. Thread-safe.
   */
  public Optional<ShardChanges> changes(ChangesRequest request) {
    return changeReader.page(request);
  }

  /** The last version that the engine has for certain. Thread-safe. */
  public long version() {
    return publishedVersion;
  }

  /** From now on tells this listener of changes of keys. Called before the first entry. */
  public void tellChanges(ChangeListener listener) {
    changeListener = listener;
    listener.reset(counters.version());
  }

  /** From now on names each key that an entry writes or removes, before the engine has that. */
  public void tellWrites(Consumer<byte[]> listener) {
    versionedValues.setOnWrite(listener);
  }

  @Override
  public void stamp(byte[] command, long stamp) {
    CommandCodec.stamp(command, stamp);
  }

  /**
   * Whether other replicas here still read this engine. Then its content must not be replaced, and
   * no snapshot may take its place.
   */
  public boolean isNeeded() {
    return shardLineage.isNeeded(engine);
  }

  /** See {@link ShardLineage#hasPendingChild}. */
  public boolean hasPendingChild() {
    return shardLineage.hasPendingChild(engine);
  }

  /** A durable snapshot has the state as of an index. */
  public void settled(long index) {
    shardLineage.settled(engine, index);
  }

  /**
   * Withdraws the state first, and then asks whether another replica needs it. That one claims this
   * replica first, and then looks for its state (in {@link ReadyEntries}). So at least one of two
   * threads that do this at the same time sees the other.
   */
  @Override
  public boolean unload() {
    Optional<ShardState> before = published;
    published = Optional.empty();
    if (isNeeded()) {
      published = before;
      return false;
    }
    return true;
  }

  @Override
  public void reload() {
    setState(engine.get(EngineKeys.SHARD).map(ShardState::decode));
    counters = Counters.decode(engine.get(EngineKeys.COUNTERS));
    fillPosition = engine.get(EngineKeys.FILL).map(FillPosition::decode).orElse(FillPosition.NONE);
    reloadTables(state.map(ShardState::range).orElse(HashRange.ALL));
    findNextRemoval();
    publishCounters();
    published = state;
    changeListener.reset(counters.version());
  }

  @Override
  public int ready(List<Entry> entries) {
    return readyEntries.count(entries, state, counters);
  }

  @Override
  public void apply(List<Entry> entries, Applied applied) {
    Entry first = entries.getFirst();
    switch (LogCommand.of(first)) {
      case LogCommand.Proposed _, LogCommand.OfRaft _ -> {
        var batch = new Batch(entries.getLast().index());
        applyAll(entries, applied, batch, each -> apply(each, batch, applied.wantsOutcome(each)));
      }
      case DeleteKeys command -> {
        var batch = Batch.cold(first.index());
        applyAll(entries, applied, batch, each -> deleteKeys(command, each, batch));
      }
      case ShardCommand command -> applied.applied(first, change(command, first.position()));
      case LogCommand.Expire command -> applied.applied(first, expire(command, first));
      case TimeCommand command -> applied.applied(first, changeTime(command, first));
      case LogCommand.Load command -> applied.applied(first, load(command.rows(), first));
      case StandbyEntry command -> applied.applied(first, follow(command, first));
      case FillPage page -> applied.applied(first, fill(page, first));
    }
  }

  private void applyAll(
      List<Entry> entries, Applied applied, Batch batch, Function<Entry, WriteResult> write) {
    var ends = new WriteResult[entries.size()];
    Counters before = counters;
    for (int i = 0; i < ends.length; i++) {
      Entry entry = entries.get(i);
      switch (entry.kind()) {
        case COMMAND -> ends[i] = write.apply(entry);
        case NOOP, MEMBERSHIP -> {} // handled by Raft
        case SHARD -> throw new Invariant.Broken("a shard command is a batch of its own");
      }
    }
    requestTables.writers().writeChanged(batch);
    state.ifPresent(shard -> changeIndex.writeReserved(shard.range(), batch));
    removals.added(versionedValues.batchEnds());
    if (!counters.equals(before)) {
      batch.put(EngineKeys.COUNTERS, counters.encode());
    }
    engine.apply(batch);
    publish();
    for (int i = 0; i < ends.length; i++) { // only now: a client may read its write at once
      if (ends[i] != null) {
        applied.applied(entries.get(i), ends[i]);
      }
    }
  }

  /** A shard that serves nothing doesn't change, not even its stamp. */
  private WriteResult expire(LogCommand.Expire command, Entry entry) {
    var batch = Batch.cold(entry.index());
    if (servedRange().isEmpty()) {
      return refuse(batch);
    }
    HashRange own = servedRange().get();
    advanceStamp(entry);
    catchUp(command.catchUpMillis(), batch);
    int rowsMax = command.rowsMax();
    expiryIndex.expire(own, counters.stampMillis(), rowsMax, batch);
    if (command.cleansUp()) {
      expiryMigration.step(own, counters.stampMillis(), rowsMax, batch);
      requestTables.expire(counters.stampMillis(), batch);
    }
    changeIndex.trim(
        own, counters.version(), counters.stampMillis(), TRIMMED_FOR_EACH * rowsMax, batch);
    versionedValues.batchEnds();
    return finish(batch);
  }

  /** A shard that was never written gets no time by it, as a restore may still fill that shard. */
  private WriteResult changeTime(TimeCommand command, Entry entry) {
    var batch = Batch.cold(entry.index());
    long advance =
        state
            .map(shard -> time.apply(command, entry, shard, counters.stampMillis(), batch))
            .orElse(0L);
    if (servedRange().isEmpty()) {
      return refuse(batch);
    }
    if (counters.stampMillis() != 0) {
      advanceStamp(entry);
      skip(advance, batch);
    }
    expiryIndex.added(versionedValues.batchEnds());
    return finish(batch);
  }

  private WriteResult refuse(Batch batch) {
    engine.apply(batch);
    return new WriteResult.KeyNotInShard();
  }

  private WriteResult finish(Batch batch) {
    engine.apply(batch.put(EngineKeys.COUNTERS, counters.encode()));
    findNextRemoval();
    publish();
    return new WriteResult.Ended(new Outcome.Replaced(counters.version()));
  }

  /**
   * Stores rows of a backup as they are. The shard's time begins with the first load (safety rule
   * B8), and no key expires before the shard is opened.
   */
  private WriteResult load(List<BackupRow> rows, Entry entry) {
    var batch = Batch.cold(entry.index());
    if (state.filter(shard -> shard.takes(rows) && rounds.allowsLoad()).isEmpty()) {
      return refuse(batch);
    }
    advanceStamp(entry);
    rows.forEach(row -> VersionedValues.load(row, batch));
    return finish(batch);
  }

  /** {@code Replaced} says that the command has to be repeated. */
  private WriteResult follow(StandbyEntry command, Entry entry) {
    var batch = Batch.cold(entry.index());
    if (!settingsOf(state).loading() || !rounds.takes(command)) {
      engine.apply(batch);
      return new WriteResult.Ended(new Outcome.Superseded());
    }
    if (counters.stampMillis() == 0 && command instanceof StandbyEntry.Settle) {
      counters = counters.at(StandbyRounds.FIRST_STAMP_MILLIS);
    } else {
      advanceStamp(entry);
    }
    HashRange own = state.orElseThrow().range();
    boolean isDone = rounds.apply(command, own, counters.stampMillis(), batch);
    if (command instanceof StandbyEntry.Settle settle) {
      skip(settle.dateMillis() - counters.stampMillis(), batch);
    }
    WriteResult unfinished = finish(batch);
    return isDone ? new WriteResult.Ended(new Outcome.Finished(own)) : unfinished;
  }

  private WriteResult fill(FillPage page, Entry entry) {
    var batch = Batch.cold(entry.index());
    boolean isTaken =
        state.isPresent() && SurvivorPages.store(page, state.get(), fillPosition, batch);
    engine.apply(batch);
    if (isTaken && (page.isFirst() || page.after().isDone())) {
      reload();
    } else if (isTaken) {
      fillPosition = page.after();
    }
    return new WriteResult.Ended(new Outcome.Replaced(counters.version()));
  }

  /** Jumps to a later time if that shortens no life. Only a log from before 0.6.0 asks for it. */
  private void catchUp(long millis, Batch batch) {
    if (millis > counters.stampMillis() && !expiryIndex.hasRows(state.orElseThrow().range())) {
      skip(millis - counters.stampMillis(), batch);
    }
  }

  /** Advances the shard's time. */
  private void skip(long millis, Batch batch) {
    if (millis > 0) {
      tables.forEach(table -> table.timeJumped(millis, batch));
      counters = counters.at(counters.stampMillis() + millis);
    }
  }

  private void reloadTables(HashRange own) {
    tables.forEach(table -> table.reload(engine, own));
  }

  private Optional<HashRange> servedRange() {
    return state.filter(ShardState::isServing).map(ShardState::range);
  }

  /** The locks come before the stamp (safety rule T7). */
  private void publishCounters() {
    transactions.locks().publish();
    publishedStampMillis = counters.stampMillis();
    publishedVersion = counters.version();
  }

  private void publish() {
    List<byte[]> changed = changeIndex.publish();
    publishCounters();
    if (!changed.isEmpty()) {
      changeListener.changed(changed, counters.version());
    }
  }

  private void findNextRemoval() {
    removals.find(state, counters);
    versionedValues.setMayHaveRows(removals.nextExpiryMillis() != StoredValue.NEVER);
  }

  private WriteResult change(ShardCommand command, LogPosition at) {
    applyShardCommand(command, at);
    publishCounters();
    return new WriteResult.Ended(new Outcome.Replaced(at.index()));
  }

  /**
   * No state is published while the engine changes from one to the next. A reader that began before
   * and ends after the change sees two different states.
   */
  private void applyShardCommand(ShardCommand command, LogPosition at) {
    var batch = new Batch(at.index());
    Optional<ShardState> next = ShardState.after(state, command, at, counters);
    if (next.isEmpty()) {
      engine.apply(batch);
      return;
    }
    batch.put(EngineKeys.SHARD, next.get().encode());
    published = Optional.empty();
    switch (command) {
      case ShardCommand.Split(long _, ChildShard child) -> {
        tables.forEach(table -> table.split(next.get().range(), child.range(), batch));
        shardLineage.split(engine, batch);
      }
      case ShardCommand.Absorb absorb -> {
        long shift = takeOver(shardLineage.machine(absorb.donor()).orElseThrow(), batch);
        shardLineage.absorb(absorb, shift, engine, batch);
      }
      case ShardCommand.Configure(long _, ShardSettings settings) -> {
        configure(settings, next.get().range(), batch);
        engine.apply(batch.put(EngineKeys.COUNTERS, counters.encode()));
      }
      case ShardCommand.Begin _ -> {
        engine.apply(batch);
        reloadTables(next.get().range());
      }
      case ShardCommand.Freeze _, ShardCommand.Unfreeze _, ShardCommand.Compare _ ->
          engine.apply(batch);
    }
    setState(next);
    changeIndex.reload(engine, next.get().range()); // the command may have written watermarks
    findNextRemoval();
    // Before the new state is published, in which the parent no longer holds the child's hashes.
    // Otherwise the opener takes the child for a replica from elsewhere, and it begins empty.
    if (command instanceof ShardCommand.Split) {
      shardLineage.makeChild(next.get().children().getLast(), engine);
    }
    publishCounters(); // before readers may use the new state
    published = next;
    changeListener.reset(counters.version());
  }

  private void configure(ShardSettings settings, HashRange own, Batch batch) {
    time.configure(settings, batch);
    if (!settings.loading()) {
      rounds.end(batch);
    }
    if (fillPosition.isDone()) {
      batch.delete(EngineKeys.FILL);
      fillPosition = FillPosition.NONE;
    }
    long before = counters.version();
    counters = counters.atLeast(settings.versionsAbove());
    if (settings.keepsMoreThan(settingsOf(state))) {
      if (settings.keeps(HistoryKeeps.RENEWALS)) {
        var _ = nextVersion(); // touches may have followed the last one (safety rule H1)
      }
      changeIndex.begin(own, counters.version(), batch);
    } else if (counters.version() > before) {
      changeIndex.jump(own, before, counters.version(), batch);
    }
  }

  private void setState(Optional<ShardState> next) {
    state = next;
    expiryIndex.reload();
    versionedValues.setDefaultTtl(settingsOf(next).defaultTtlMillis());
    changeIndex.configure(settingsOf(next));
  }

  private static ShardSettings settingsOf(Optional<ShardState> state) {
    return state.map(ShardState::settings).orElse(ShardSettings.INITIAL);
  }

  /** Takes over everything but the values, and returns what must be added to the donor's times. */
  private long takeOver(KeyValueMachine donor, Batch batch) {
    ShardTable.Merge merge = beforeMerge().absorbing(donor.beforeMerge());
    tables.forEach(table -> table.absorb(merge, batch));
    counters = merge.merged();
    batch.put(EngineKeys.COUNTERS, counters.encode());
    return merge.shiftMillis();
  }

  private MergingShard beforeMerge() {
    return new MergingShard(state.orElseThrow(), counters, tables, time, expiryIndex, removals);
  }

  private WriteResult apply(Entry entry, Batch batch, boolean wantsOutcome) {
    Proposal proposal = CommandCodec.decodeProposal(entry.data(), ValueBytes.COPIED);
    boolean isServed =
        proposal instanceof WriteGroup group
            ? group.writes().stream().anyMatch(this::serves)
            : serves(proposal);
    if (!isServed) {
      return new WriteResult.KeyNotInShard();
    }
    if (isReadOnly() && proposal.writesKeys()) {
      return new WriteResult.Ended(new Outcome.ReadOnly());
    }
    beginWrite(entry, batch);
    var commands =
        new CommandProcessor(
            versionedValues, requestTables, counters.stampMillis(), batch, wantsOutcome);
    return new WriteResult.Ended(
        new LockingProcessor(
                commands, transactions, expiryIndex, changeIndex, state.orElseThrow().range())
            .apply(proposal, entry));
  }

  private WriteResult deleteKeys(DeleteKeys command, Entry entry, Batch batch) {
    if (servedRange().isEmpty()) {
      return new WriteResult.KeyNotInShard();
    }
    if (isReadOnly()) {
      return new WriteResult.Ended(new Outcome.ReadOnly());
    }
    beginWrite(entry, batch);
    HashRange own = servedRange().get();
    var range = new RangeProcessor(engine, versionedValues, transactions.locks(), own, counters);
    return new WriteResult.Ended(range.apply(command, batch));
  }

  private boolean isReadOnly() {
    return state.orElseThrow().settings().readOnly();
  }

  private void beginWrite(Entry entry, Batch batch) {
    time.beforeWrite(entry.term(), counters.stampMillis(), batch);
    advanceStamp(entry);
  }

  private boolean serves(Proposal proposal) {
    return state.isPresent() && state.get().serves(proposal.hash());
  }

  private void advanceStamp(Entry entry) {
    long stamp = StampClock.after(counters.stampMillis(), CommandCodec.stampOf(entry.data()));
    counters = counters.at(stamp);
  }

  private long nextVersion() {
    counters = new Counters(counters.version() + 1, counters.stampMillis());
    return counters.version();
  }
}
