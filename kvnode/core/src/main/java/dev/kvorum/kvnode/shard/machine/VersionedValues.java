package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.HashedKey;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.time.TimeGap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The keys with their values, versions and deadlines: reads the engine, writes to the batch.
 *
 * <p>Each key with a deadline has a row in the expiry index at that time or before. So a key whose
 * life is prolonged again and again needs one row, which {@link ExpiryIndex} moves when it is due.
 * All replicas, not only the leader, read the data that the rows depend on.
 *
 * <p>Once the {@link ExpiryIndexMigration} has begun, a value has the time of its row, and the row
 * is removed with the key or its deadline.
 */
final class VersionedValues {

  private final Engine engine;
  private final ChangeIndex changes;
  private final LockTable locks;
  private final LongSupplier nextVersion;

  /** The values that the current batch has written, encoded; empty for a deleted key. */
  private final Map<HashedKey, Optional<byte[]>> inBatch = new HashMap<>();

  private long earliestRowMillis = StoredValue.NEVER;

  private Consumer<byte[]> onWrite = _ -> {};
  private long defaultTtlMillis;
  private boolean removesRows;
  private OptionalLong newestGapMillis = OptionalLong.empty();

  /** False only if no key has a deadline. It saves reads, and may differ between replicas. */
  private boolean mayHaveRows = true;

  /**
   * @param nextVersion returns a new version at each call
   */
  VersionedValues(Engine engine, ChangeIndex changes, LockTable locks, LongSupplier nextVersion) {
    this.locks = locks;
    this.engine = engine;
    this.changes = changes;
    this.nextVersion = nextVersion;
  }

  void setOnWrite(Consumer<byte[]> listener) {
    onWrite = listener;
  }

  void setRemovesRows(boolean removes) {
    removesRows = removes;
  }

  /**
   * While a {@link TimeGap} is open, a value tells when its deadline was set: not before that gap.
   */
  void setStampsDeadlines(OptionalLong newestGapMillis) {
    this.newestGapMillis = newestGapMillis;
  }

  void setMayHaveRows(boolean may) {
    mayHaveRows = may;
  }

  /** How long keys live that are put without a TTL; 0: for ever. */
  void setDefaultTtl(long millis) {
    defaultTtlMillis = millis;
  }

  /**
   * @param nowMillis the stamp of the command's entry
   * @param wantsOutcome whether a client waits for the exact outcome: as in {@link
   *     StateMachine.Applied#wantsOutcome}
   */
  Outcome.OfWrite apply(Command.Write command, long nowMillis, Batch batch, boolean wantsOutcome) {
    Optional<byte[]> stored =
        wantsOutcome || dependsOnStored(command)
            ? find(EngineKeys.data(command.key()))
            : Optional.empty();
    WriteEffect effect = evaluate(command, live(command.key(), stored, nowMillis), nowMillis, true);
    return apply(effect, stored, nowMillis, batch);
  }

  private boolean dependsOnStored(Command.Write write) {
    return removesRows && mayHaveRows
        || !(write instanceof Command.Put put)
        || put.keepsTtl()
        || put.ttlMillis().orElse(defaultTtlMillis) != 0
        || !(put.condition() instanceof Condition.Always);
  }

  /** {@link WriteEffect#of} with the default TTL of the keyspace. */
  WriteEffect evaluate(
      Command.Write write, Optional<byte[]> live, long nowMillis, boolean isSingle) {
    return WriteEffect.of(write, live, defaultTtlMillis, nowMillis, isSingle);
  }

  /**
   * @param stored what {@link #find} returns for the key
   */
  Outcome.OfWrite apply(WriteEffect effect, Optional<byte[]> stored, long nowMillis, Batch batch) {
    return effect
        .outcome()
        .apply(store(effect.change(), OptionalLong.empty(), stored, nowMillis, batch));
  }

  /** Takes some versions, and returns the first. */
  long reserveVersions(long count) {
    long first = nextVersion.getAsLong();
    for (long taken = 1; taken < count; taken++) {
      var _ = nextVersion.getAsLong();
    }
    return first;
  }

  /**
   * Applies a prepared write. Its change gets a new version, as a watch may have passed the
   * reserved one (safety rule T10).
   */
  void commit(LockedKey lock, long nowMillis, Batch batch) {
    if (lock.isWrite()) {
      var _ =
          store(
              lock,
              OptionalLong.of(lock.version()),
              find(EngineKeys.data(lock.key())),
              nowMillis,
              batch);
    }
  }

  /** Returns the version of the change of a put or a deletion, and otherwise 0. */
  private long store(
      LockedKey change,
      OptionalLong reserved,
      Optional<byte[]> stored,
      long nowMillis,
      Batch batch) {
    byte[] key = change.key();
    return switch (change.intent()) {
      case PUT -> {
        long deadline = change.deadline(stored, nowMillis);
        long indexed = index(key, deadline, stored, nowMillis, batch);
        long version =
            changed(new ChangedRow(changes.putOf(change.value(), reserved), nowMillis, key), batch);
        write(
            key,
            new StoredValue(
                reserved.orElse(version),
                deadline,
                indexed,
                setMillis(change, stored, nowMillis),
                change.value()),
            batch);
        yield version;
      }
      case DELETE -> {
        index(key, StoredValue.NEVER, stored, nowMillis, batch);
        // Only a watch of all changes shows the ETag of a deletion.
        OptionalLong shown = changes.keeps(HistoryKeeps.VALUES) ? reserved : OptionalLong.empty();
        yield delete(key, new ChangedRow.Removal(KeyChange.Type.DELETE, shown), nowMillis, batch);
      }
      case TOUCH -> {
        setDeadline(
            key,
            stored.orElseThrow(),
            change.deadline(stored, nowMillis),
            setMillis(change, stored, nowMillis),
            nowMillis,
            batch);
        yield 0;
      }
      case READ, KEEP -> 0;
    };
  }

  private long setMillis(LockedKey change, Optional<byte[]> stored, long nowMillis) {
    if (newestGapMillis.isEmpty()) {
      return StoredValue.BEFORE_ALL_GAPS;
    }
    return change.ttlMillis().isPresent()
        ? Math.max(nowMillis, newestGapMillis.getAsLong())
        : StoredValue.setMillisOf(stored.orElseThrow());
  }

  /** Value and version stay. The row in the history has a version of its own (safety rule H2). */
  void setDeadline(
      byte[] key, byte[] live, long deadline, long setMillis, long nowMillis, Batch batch) {
    long indexed = index(key, deadline, Optional.of(live), nowMillis, batch);
    boolean staysPermanent =
        deadline == StoredValue.NEVER && StoredValue.deadlineOf(live) == deadline;
    if (changes.keeps(HistoryKeeps.RENEWALS) && !staysPermanent) {
      changed(new ChangedRow(new ChangedRow.Renewal(deadline), nowMillis, key), batch);
    }
    StoredValue before = StoredValue.decode(live);
    write(
        key,
        new StoredValue(before.version(), deadline, indexed, setMillis, before.value()),
        batch);
  }

  /**
   * Deletes keys whose stored values the caller has read, as a client's deletions do. It is the
   * last command of its batch. The changes of each kind stay together, so that an engine needn't
   * sort them.
   */
  void deleteStored(List<KeyValue> pairs, long nowMillis, Batch batch) {
    pairs.forEach(pair -> batch.delete(EngineKeys.data(pair.key())));
    var removal = new ChangedRow.Removal(KeyChange.Type.DELETE, OptionalLong.empty());
    for (KeyValue pair : pairs) {
      index(pair.key(), StoredValue.NEVER, Optional.of(pair.value()), nowMillis, batch);
      onWrite.accept(pair.key());
      changed(new ChangedRow(removal, nowMillis, pair.key()), batch);
    }
  }

  /** Deletes a key and returns the version of the deletion. */
  long delete(byte[] key, KeyChange.Type why, long nowMillis, Batch batch) {
    return delete(key, new ChangedRow.Removal(why, OptionalLong.empty()), nowMillis, batch);
  }

  private long delete(byte[] key, ChangedRow.Removal removal, long nowMillis, Batch batch) {
    byte[] engineKey = EngineKeys.data(key);
    batch.delete(engineKey);
    inBatch.put(new HashedKey(engineKey), Optional.empty());
    onWrite.accept(key);
    return changed(new ChangedRow(removal, nowMillis, key), batch);
  }

  /** Returns the version of the change. */
  private long changed(ChangedRow row, Batch batch) {
    int count = changes.versionsFor(row.bytes());
    long version = reserveVersions(count) + count - 1;
    changes.add(row, version, batch);
    return version;
  }

  /** The stored value of a key as of the last command, whether it has expired or not. */
  Optional<byte[]> find(byte[] engineKey) {
    Optional<byte[]> written = inBatch.get(new HashedKey(engineKey));
    return written != null ? written : engine.get(engineKey);
  }

  /**
   * The batch is complete; the next command is applied after the engine has it. Returns the
   * earliest deadline that it has added to the expiry index.
   */
  long batchEnds() {
    inBatch.clear();
    long earliest = earliestRowMillis;
    earliestRowMillis = StoredValue.NEVER;
    return earliest;
  }

  static long deadline(long ttlMillis, long nowMillis) {
    return ttlMillis == 0 ? StoredValue.NEVER : nowMillis + ttlMillis;
  }

  /**
   * Adds a row to the expiry index, unless the key has one that comes early enough. Returns the
   * {@link StoredValue#indexedMillis}.
   */
  private long index(
      byte[] key, long deadline, Optional<byte[]> before, long nowMillis, Batch batch) {
    long deadlineBefore =
        before.isPresent() ? StoredValue.deadlineOf(before.get()) : StoredValue.NEVER;
    if (removesRows && deadlineBefore != StoredValue.NEVER) {
      long indexed = StoredValue.indexedMillisOf(before.orElseThrow());
      if (nowMillis < indexed && indexed <= deadline && deadline != StoredValue.NEVER) {
        return indexed;
      }
      batch.delete(EngineKeys.expiry(indexed, key));
      if (indexed != deadlineBefore) { // a row that was due may have moved there
        batch.delete(EngineKeys.expiry(deadlineBefore, key));
      }
    } else if (deadlineBefore <= deadline) {
      return deadline;
    }
    if (deadline != StoredValue.NEVER) {
      ExpiryIndex.add(key, deadline, batch);
      earliestRowMillis = Math.min(earliestRowMillis, deadline);
      mayHaveRows = true;
    }
    return deadline;
  }

  private void write(byte[] key, StoredValue value, Batch batch) {
    byte[] engineKey = EngineKeys.data(key);
    byte[] encoded = value.encode();
    batch.put(engineKey, encoded);
    inBatch.put(new HashedKey(engineKey), Optional.of(encoded));
    onWrite.accept(key);
  }

  /** Stores a row of a backup with its version; a repeat changes nothing. */
  static void load(BackupRow row, Batch batch) {
    var stored = new StoredValue(row.version(), row.expiresAtMillis(), row.value());
    batch.put(EngineKeys.data(row.key()), stored.encode());
    if (row.expiresAtMillis() != StoredValue.NEVER) {
      ExpiryIndex.add(row.key(), row.expiresAtMillis(), batch);
    }
  }

  /** Empty if the key has expired. */
  Optional<byte[]> live(byte[] key, Optional<byte[]> stored, long nowMillis) {
    return stored.filter(bytes -> !isExpired(key, bytes, nowMillis));
  }

  /** A locked key doesn't expire (safety rule T8). */
  boolean isExpired(byte[] key, byte[] stored, long nowMillis) {
    return StoredValue.isExpired(StoredValue.deadlineOf(stored), nowMillis) && !locks.isLocked(key);
  }

  /** Whether a key is stored and its deadline has passed. */
  boolean isOverdue(byte[] key, long nowMillis) {
    return mayHaveRows
        && find(EngineKeys.data(key))
            .filter(stored -> StoredValue.isExpired(StoredValue.deadlineOf(stored), nowMillis))
            .isPresent();
  }

  static OptionalLong version(Optional<byte[]> live) {
    return live.isPresent()
        ? OptionalLong.of(StoredValue.versionOf(live.get()))
        : OptionalLong.empty();
  }

  /**
   * @param live the stored value of the key, empty if it does not exist
   */
  static boolean holds(Condition condition, Optional<byte[]> live) {
    return switch (condition) {
      case Condition.Always _ -> true;
      case Condition.VersionIs is ->
          live.isPresent() && StoredValue.versionOf(live.get()) == is.version();
      case Condition.Untouched(long version, long deadlineMillis) ->
          holds(new Condition.VersionIs(version), live)
              && StoredValue.deadlineOf(live.orElseThrow()) == deadlineMillis;
      case Condition.Present _ -> live.isPresent();
      case Condition.Absent _ -> live.isEmpty();
    };
  }
}
