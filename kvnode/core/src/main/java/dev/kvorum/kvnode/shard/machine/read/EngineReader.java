package dev.kvorum.kvnode.shard.machine.read;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.LockTable;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Reads the keys that a shard owns from its replica's engine, on any thread. The engine may still
 * hold keys that were split off, or lack keys that are being absorbed. A result is linearizable if
 * the replica was allowed to answer the read:
 *
 * <ol>
 *   <li>A point read compares the shard's state before and after it reads the engine. The machine
 *       clears the published state before the engine changes to another one, and publishes the next
 *       state only when the engine has it; epochs are never used twice. So the engine had the
 *       content of this state during the read. A scan does the same around the moment in which it
 *       takes its view, and reads the state from the view if it has changed.
 *   <li>So the replica had not applied a split that takes the key away, nor a freeze. Could the
 *       child, or the shard that absorbed this one, have acknowledged a write before this read
 *       began? Then the split was committed before, as a child exists only where the split was
 *       applied; and so was the freeze, as meta decides on the merge only after all replicas have
 *       applied it. But the read index, from a round or a lease, is newer than the read's begin and
 *       covers everything committed by then: the replica would have applied it.
 *   <li>After a merge, everything that the absorbed shard had acknowledged is here: it was frozen
 *       before, and a replica absorbs it only when the donor's replica is complete up to the
 *       freeze.
 * </ol>
 */
public final class EngineReader {

  /** For a read that waits for every exclusive lock. */
  public static final LongPredicate ALL_LOCKS = _ -> true;

  /** For a read that may return the old value of a locked key. */
  public static final LongPredicate NO_LOCKS = _ -> false;

  private final StateMachine machine;
  private final LockTable locks;
  private final LongSupplier nowMillis;

  /**
   * @param nowMillis the shard's time, from which the rest of a key's life is told; the applied
   *     stamp decides whether it is over
   */
  public EngineReader(StateMachine machine, LongSupplier nowMillis) {
    this.machine = machine;
    locks = machine.keyValues().map(keys -> keys.transactions().locks()).orElseGet(LockTable::new);
    this.nowMillis = nowMillis;
  }

  /**
   * The tickets of the locks that this replica has applied so far. A read that has its read index
   * need not wait for later ones: their transactions commit after the read has begun.
   */
  public LongPredicate locksSoFar() {
    Optional<ShardState> state = machine.shardState();
    long version = machine.keyValues().map(KeyValueMachine::version).orElse(0L);
    return ticket -> ticket <= version || state.filter(machine::isStillIn).isEmpty();
  }

  /** Whether the shard serves a key that has an exclusive lock with one of these tickets. */
  public boolean isLocked(byte[] key, LongPredicate awaited) {
    return LockTable.isAwaited(locks.holders(key), awaited)
        && machine.shardState().filter(state -> state.serves(PartitionKey.hash(key))).isPresent();
  }

  /**
   * Takes the stamp, looks for a lock, and reads the engine, in this order (safety rule T7).
   *
   * @param awaited the tickets of the exclusive locks for which it answers {@link Outcome.Locked}
   * @param age called after the engine was read
   */
  public ShardRead find(byte[] key, LongPredicate awaited, Supplier<OptionalLong> age) {
    Optional<ShardState> before = machine.shardState();
    if (before.isEmpty() || !before.get().serves(PartitionKey.hash(key))) {
      return new ShardRead.KeyNotInShard();
    }
    long stamp = machine.stampMillis();
    List<LockTable.Holder> holders = locks.holders(key);
    if (LockTable.isAwaited(holders, awaited)) {
      return new ShardRead.Answered(new Outcome.Locked());
    }
    Optional<byte[]> stored =
        machine
            .engine()
            .get(EngineKeys.data(key))
            .filter(
                bytes ->
                    !holders.isEmpty()
                        || !StoredValue.isExpired(StoredValue.deadlineOf(bytes), stamp));
    if (!machine.isStillIn(before.get())) {
      return new ShardRead.KeyNotInShard();
    }
    // The transaction of an exclusive lock may have committed long ago.
    boolean hasAge = !LockTable.isAwaited(holders, ALL_LOCKS);
    return new ShardRead.Answered(found(stored, hasAge ? age.get() : OptionalLong.empty()));
  }

  /** Empty if the shard doesn't serve. The caller closes the rows. */
  public Optional<ShardRows> rows(ScanRequest request) {
    Optional<ShardState> before = machine.shardState();
    long stamp = machine.stampMillis(); // before the locks and the view
    NavigableMap<byte[], List<LockTable.Holder>> locked = locks.holders(request.range());
    View view = machine.engine().view();
    Optional<ShardRows> rows = Optional.empty();
    try {
      rows =
          before
              .filter(machine::isStillIn)
              .or(() -> stateWithoutLocks(view))
              .filter(ShardState::isServing)
              .map(shard -> new ShardRows(view, shard, stamp, locked, nowMillis, request));
      return rows;
    } finally {
      if (rows.isEmpty()) {
        view.close();
      }
    }
  }

  /** Empty if the view has locks, as those that were noted belong to another state. */
  private static Optional<ShardState> stateWithoutLocks(View view) {
    try (Cursor locks = view.scan(RowKind.LOCKS.keysOf(HashRange.ALL), Direction.FORWARD)) {
      return locks.hasNext()
          ? Optional.empty()
          : view.get(EngineKeys.SHARD).map(ShardState::decode);
    }
  }

  private Outcome.OfRead found(Optional<byte[]> stored, OptionalLong age) {
    if (stored.isEmpty()) {
      return new Outcome.Missing(age);
    }
    StoredValue found = StoredValue.decode(stored.get());
    OptionalLong ttl = found.ttlMillis(nowMillis);
    OptionalLong deadline =
        ttl.isPresent() ? OptionalLong.of(found.deadlineMillis()) : OptionalLong.empty();
    return new Outcome.Found(found.value(), found.version(), ttl, deadline, age);
  }
}
