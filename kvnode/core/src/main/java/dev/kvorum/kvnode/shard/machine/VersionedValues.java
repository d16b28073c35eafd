package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.HistoryKeeps;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * The keys with their values, versions and deadlines: reads the engine, writes to the batch.
 *
 * <p>Each key with a deadline has a row in the expiry index at that time or before. So a key whose
 * life is prolonged again and again needs one row, which {@link ExpiryIndex} moves when it is due.
 * All replicas, not only the leader, read the data that the rows depend on.
 *
 * <p>Once the {@link ExpiryIndexUpgrade} has begun, a value has the time of its row, and the row is
 * removed with the key or its deadline.
 */
final class VersionedValues {

  private final Engine engine;
  private final ChangeIndex changes;
  private final LockTable locks;
  private final LongSupplier nextVersion;

  /** The values that the current batch has written, encoded; empty for a deleted key. */
  private final Map<ByteBuffer, Optional<byte[]>> inBatch = new HashMap<>();

  private long earliestRowMillis = StoredValue.NEVER;

  private long defaultTtlMillis;
  private boolean removesRows;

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

  void setRemovesRows(boolean removes) {
    removesRows = removes;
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
    if (!wantsOutcome
        && !(removesRows && mayHaveRows)
        && command instanceof Command.Put put
        && ttlMillis(put) == 0
        && put.condition() instanceof Condition.Always) {
      return new Outcome.Replaced(
          put(put.key(), put.value(), StoredValue.NEVER, StoredValue.NEVER, nowMillis, batch));
    }
    return apply(command, find(EngineKeys.data(command.key())), nowMillis, batch);
  }

  /**
   * @param stored what {@link #find} returns for the command's key
   */
  Outcome.OfWrite apply(
      Command.Write command, Optional<byte[]> stored, long nowMillis, Batch batch) {
    Optional<byte[]> live = live(command.key(), stored, nowMillis);
    OptionalLong current = version(live);
    if (!holds(command.condition(), live)) {
      return new Outcome.PreconditionFailed(current);
    }
    return switch (command) {
      case Command.Put put -> {
        long deadline = deadline(ttlMillis(put), nowMillis);
        long indexed = index(put.key(), deadline, stored, nowMillis, batch);
        long version = put(put.key(), put.value(), deadline, indexed, nowMillis, batch);
        yield current.isPresent() ? new Outcome.Replaced(version) : new Outcome.Created(version);
      }
      case Command.Delete _ -> {
        if (current.isEmpty()) {
          yield new Outcome.NothingToDelete();
        }
        index(command.key(), StoredValue.NEVER, stored, nowMillis, batch);
        yield new Outcome.Deleted(delete(command.key(), KeyChange.Type.DELETE, nowMillis, batch));
      }
      case Command.Touch touch -> {
        if (live.isEmpty()) {
          yield new Outcome.PreconditionFailed(current);
        }
        setDeadline(
            touch.key(), live.get(), deadline(touch.ttlMillis(), nowMillis), nowMillis, batch);
        yield new Outcome.Replaced(current.getAsLong());
      }
      case Command.Add add ->
          switch (Addition.of(add, live, nowMillis)) {
            case Addition.Failed(Outcome.OutOfRange refused) when getsTtl(add, live) -> {
              long deadline = deadline(add.ttlMillis().orElse(defaultTtlMillis), nowMillis);
              setDeadline(add.key(), live.orElseThrow(), deadline, nowMillis, batch);
              yield new Outcome.OutOfRange(
                  refused.current(), Addition.timeLeft(add, deadline, nowMillis));
            }
            case Addition.Failed(Outcome.OfWrite outcome) -> outcome;
            case Addition.Sum sum -> {
              long deadline = deadlineAfter(add, live, nowMillis);
              long indexed = index(add.key(), deadline, stored, nowMillis, batch);
              long version = put(add.key(), sum.text(), deadline, indexed, nowMillis, batch);
              yield new Outcome.Added(
                  version,
                  sum.value(),
                  live.isEmpty(),
                  Addition.timeLeft(add, deadline, nowMillis));
            }
          };
    };
  }

  private long deadlineAfter(Command.Add add, Optional<byte[]> live, long nowMillis) {
    return keepsDeadline(add, live)
        ? StoredValue.deadlineOf(live.get())
        : deadline(add.ttlMillis().orElse(defaultTtlMillis), nowMillis);
  }

  static boolean keepsDeadline(Command.Add add, Optional<byte[]> live) {
    return live.isPresent() && !getsTtl(add, live);
  }

  /** Whether the add gives a living key its first deadline. */
  private static boolean getsTtl(Command.Add add, Optional<byte[]> live) {
    return add.ttlIfNone()
        && live.isPresent()
        && StoredValue.deadlineOf(live.get()) == StoredValue.NEVER;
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
   * @param stored what {@link #find} returns for the key of a write whose condition holds
   */
  PreparedWrite prepare(
      Command.Write write, Optional<byte[]> stored, long version, long nowMillis) {
    return PreparedWrite.of(
        write, live(write.key(), stored, nowMillis), version, defaultTtlMillis, nowMillis);
  }

  /**
   * Applies a prepared write. Its change gets a new version, as a watch may have passed the
   * reserved one (safety rule T10).
   */
  void commit(LockedKey lock, long nowMillis, Batch batch) {
    if (!lock.isWrite()) {
      return;
    }
    byte[] key = lock.key();
    Optional<byte[]> stored = find(EngineKeys.data(key));
    switch (lock.intent()) {
      case PUT -> {
        long deadline = lock.deadline(stored, nowMillis);
        long indexed = index(key, deadline, stored, nowMillis, batch);
        ChangedRow.Change put = changes.putOf(lock.value(), OptionalLong.of(lock.version()));
        changed(new ChangedRow(put, nowMillis, key), batch);
        write(key, new StoredValue(lock.version(), deadline, indexed, lock.value()), batch);
      }
      case DELETE -> {
        index(key, StoredValue.NEVER, stored, nowMillis, batch);
        // Only a watch of all changes shows the ETag of a deletion.
        OptionalLong reserved =
            changes.keeps(HistoryKeeps.VALUES)
                ? OptionalLong.of(lock.version())
                : OptionalLong.empty();
        delete(key, new ChangedRow.Removal(KeyChange.Type.DELETE, reserved), nowMillis, batch);
      }
      case TOUCH ->
          setDeadline(
              key, stored.orElseThrow(), lock.deadline(stored, nowMillis), nowMillis, batch);
      case READ, KEEP -> {}
    }
  }

  /** Value and version stay. The row in the history has a version of its own (safety rule H2). */
  private void setDeadline(byte[] key, byte[] live, long deadline, long nowMillis, Batch batch) {
    long indexed = index(key, deadline, Optional.of(live), nowMillis, batch);
    boolean staysPermanent =
        deadline == StoredValue.NEVER && StoredValue.deadlineOf(live) == deadline;
    if (changes.keeps(HistoryKeeps.RENEWALS) && !staysPermanent) {
      changed(new ChangedRow(new ChangedRow.Renewal(deadline), nowMillis, key), batch);
    }
    StoredValue before = StoredValue.decode(live);
    write(key, new StoredValue(before.version(), deadline, indexed, before.value()), batch);
  }

  /** Deletes a key and returns the version of the deletion. */
  long delete(byte[] key, KeyChange.Type why, long nowMillis, Batch batch) {
    return delete(key, new ChangedRow.Removal(why, OptionalLong.empty()), nowMillis, batch);
  }

  private long delete(byte[] key, ChangedRow.Removal removal, long nowMillis, Batch batch) {
    byte[] engineKey = EngineKeys.data(key);
    batch.delete(engineKey);
    inBatch.put(ByteBuffer.wrap(engineKey), Optional.empty());
    return changed(new ChangedRow(removal, nowMillis, key), batch);
  }

  /** Returns the version of the change. */
  private long changed(ChangedRow row, Batch batch) {
    int count = changes.versionsFor(row);
    long version = reserveVersions(count) + count - 1;
    changes.add(row, version, batch);
    return version;
  }

  /** The stored value of a key as of the last command, whether it has expired or not. */
  Optional<byte[]> find(byte[] engineKey) {
    Optional<byte[]> written = inBatch.get(ByteBuffer.wrap(engineKey));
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

  private long ttlMillis(Command.Put put) {
    return put.ttlMillis().orElse(defaultTtlMillis);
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

  /** Returns the version. */
  private long put(
      byte[] key, byte[] value, long deadline, long indexed, long nowMillis, Batch batch) {
    long version =
        changed(new ChangedRow(changes.putOf(value, OptionalLong.empty()), nowMillis, key), batch);
    write(key, new StoredValue(version, deadline, indexed, value), batch);
    return version;
  }

  private void write(byte[] key, StoredValue value, Batch batch) {
    byte[] engineKey = EngineKeys.data(key);
    byte[] encoded = value.encode();
    batch.put(engineKey, encoded);
    inBatch.put(ByteBuffer.wrap(engineKey), Optional.of(encoded));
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
