package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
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
 *       content of this state during the read. A scan reads state and keys in one view.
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

  /** The engine reads values that a page leaves out, too: this bounds the time of a page. */
  private static final int LEFT_OUT_BYTES_MAX = 16 << 20;

  private final StateMachine machine;
  private final LongSupplier nowMillis;

  /**
   * @param nowMillis the shard's time, from which the rest of a key's life is told; the applied
   *     stamp decides whether it is over
   */
  public EngineReader(StateMachine machine, LongSupplier nowMillis) {
    this.machine = machine;
    this.nowMillis = nowMillis;
  }

  /**
   * @param age called after the engine was read
   */
  public ShardRead find(byte[] key, Supplier<OptionalLong> age) {
    Optional<ShardState> before = machine.shardState();
    if (before.isEmpty() || !before.get().serves(PartitionKey.hash(key))) {
      return new ShardRead.KeyNotInShard();
    }
    long stamp = machine.stampMillis(); // before the engine is read
    Optional<byte[]> stored =
        machine
            .engine()
            .get(EngineKeys.data(key))
            .filter(bytes -> !StoredValue.isExpired(StoredValue.deadlineOf(bytes), stamp));
    if (!machine.isStillIn(before.get())) {
      return new ShardRead.KeyNotInShard();
    }
    return new ShardRead.Answered(found(stored, age.get()));
  }

  public ShardScan rows(ScanRequest request) {
    long stamp = machine.stampMillis(); // before the view is taken
    try (View view = machine.engine().view()) {
      Optional<ShardState> shard = view.get(EngineKeys.SHARD).map(ShardState::decode);
      return shard.isPresent() && shard.get().isServing()
          ? rows(view, shard.get(), stamp, request)
          : new ShardScan.KeyNotInShard();
    }
  }

  private Outcome.OfRead found(Optional<byte[]> stored, OptionalLong age) {
    if (stored.isEmpty()) {
      return new Outcome.Missing(age);
    }
    StoredValue found = StoredValue.decode(stored.get());
    return new Outcome.Found(found.value(), found.version(), found.ttlMillis(nowMillis), age);
  }

  private ShardScan rows(View view, ShardState shard, long stampMillis, ScanRequest request) {
    List<ScanResult.Row> rows = new ArrayList<>();
    long bytes = 0;
    long leftOutBytes = 0;
    Optional<KeyRange> rest = Optional.of(request.range());
    while (rest.isPresent()) {
      try (Cursor pairs = view.scan(EngineKeys.data(rest.get()), request.direction())) {
        rest = Optional.empty();
        while (pairs.hasNext()) {
          KeyValue pair = pairs.next();
          byte[] key = EngineKeys.userKeyOf(pair.key());
          if (!shard.serves(PartitionKey.hash(key))
              || StoredValue.isExpired(StoredValue.deadlineOf(pair.value()), stampMillis)) {
            continue;
          }
          if (rows.size() >= request.rowsMax()
              || bytes >= request.bytesMax()
              || leftOutBytes >= LEFT_OUT_BYTES_MAX) {
            return new ShardScan.Rows(shard.range(), rows, ShardScan.Rest.MORE);
          }
          ScanResult.Row row = request.projection().of(row(key, pair.value()));
          rows.add(row);
          int leftOut = row.valueBytes() - row.value().length;
          bytes += pair.key().length + pair.value().length - leftOut;
          leftOutBytes += leftOut;
          if (request.projection().folderOf(key).isPresent()) {
            rest = request.afterRow(key);
            break;
          }
        }
      }
    }
    return new ShardScan.Rows(shard.range(), rows, ShardScan.Rest.NOTHING);
  }

  private ScanResult.Row row(byte[] key, byte[] stored) {
    StoredValue value = StoredValue.decode(stored);
    return new ScanResult.Row(key, value.value(), value.version(), value.ttlMillis(nowMillis));
  }
}
