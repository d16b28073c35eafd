package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.HashedKey;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The applied writes that had an idempotency key, with their outcomes. The table is part of the
 * replicated state, so a repeated request finds its first outcome after any failover (safety rule
 * 25). It is held in memory, and each change is also in the engine's batch. The engine may hold
 * records of a range that was split off; they are ignored.
 */
final class DedupeTable implements ShardTable {

  /** How long a key is kept, measured by stamps. */
  static final long KEPT_MILLIS = 10 * 60 * 1000;

  /**
   * How many keys of single writes a shard keeps; those of large transactions count more. None is
   * dropped early, so a full table refuses new ones. After a merge there may be more.
   */
  static final int KEYS_MAX = 65_536;

  /** The heap for the record of a single write. */
  static final int RECORD_BYTES = 256;

  record Known(byte[] name, DedupeRecord record) {
    byte[] engineKey() {
      return EngineKeys.dedupe(record.partition(), name);
    }
  }

  private static final Comparator<Known> BY_AGE =
      Comparator.<Known>comparingLong(known -> known.record().stampMillis())
          .thenComparingLong(known -> known.record().order());

  /** Ordered by stamps, which never decrease. */
  private Deque<Known> oldestFirst = new ArrayDeque<>();

  /** Of all records. */
  private int weight;

  /** Nearly always one record each; two shards that both knew a name may have merged. */
  private Map<ByteBuffer, List<DedupeRecord>> byName = new HashMap<>();

  @Override
  public void reload(Engine engine, HashRange range) {
    List<Known> found = new ArrayList<>();
    EngineKeys.forEach(
        engine,
        RowKind.IDEMPOTENCY_KEY.keysOf(range),
        row ->
            found.add(
                new Known(
                    EngineKeys.idempotencyKeyOf(row.key()), DedupeRecord.decode(row.value()))));
    rebuild(found);
  }

  /** The records of a key in all partitions. */
  List<DedupeRecord> find(IdempotencyKey key) {
    return byName.getOrDefault(ByteBuffer.wrap(key.bytes()), List.of());
  }

  long heapBytes() {
    return (long) weight * RECORD_BYTES;
  }

  /** The stamp at which the oldest record expires. */
  long nextExpiryMillis() {
    return oldestFirst.isEmpty()
        ? StoredValue.NEVER
        : oldestFirst.getFirst().record().stampMillis() + KEPT_MILLIS;
  }

  boolean isFull() {
    return weight >= KEYS_MAX;
  }

  void remember(IdempotencyKey key, DedupeRecord record, Batch batch) {
    var known = new Known(key.bytes(), record);
    add(known);
    batch.put(known.engineKey(), record.encode());
  }

  /** Adds records of any age. Each replaces the one that its key has in the same partition. */
  void replace(List<Known> records, Batch batch) {
    if (records.isEmpty()) {
      return;
    }
    Map<HashedKey, Known> all = new LinkedHashMap<>();
    oldestFirst.forEach(known -> all.put(new HashedKey(known.engineKey()), known));
    for (Known known : records) {
      all.put(new HashedKey(known.engineKey()), known);
      batch.put(known.engineKey(), known.record().encode());
    }
    rebuild(List.copyOf(all.values()));
  }

  /** Drops expired records, judged by the stamp of the entry that is being applied. */
  void expire(long stampMillis, Batch batch) {
    while (nextExpiryMillis() <= stampMillis) {
      Known oldest = oldestFirst.removeFirst();
      weight -= oldest.record().weight();
      batch.delete(oldest.engineKey());
      byName.computeIfPresent(
          ByteBuffer.wrap(oldest.name()), (_, records) -> without(records, oldest.record()));
      if (oldestFirst.isEmpty()) {
        rebuild(List.of()); // the collections never shrink
      }
    }
  }

  /** An idempotency key goes to the side of its partition. */
  @Override
  public void split(HashRange kept, HashRange child, Batch batch) {
    rebuild(
        oldestFirst.stream().filter(known -> kept.contains(known.record().partition())).toList());
  }

  /**
   * Takes over the records of a neighbour. All records keep their age, though the two shards' times
   * differ. Otherwise, when two shards merge whose first leaders' clocks differ by ten minutes, the
   * records of the one behind expire at once.
   */
  @Override
  public void absorb(Merge merge, Batch batch) {
    List<Known> theirs =
        later(merge.ofDonor(DedupeTable.class).oldestFirst, merge.jumpMillis(merge.donor()));
    shiftAndAdd(merge.jumpMillis(merge.receiver()), theirs, batch);
  }

  @Override
  public void timeJumped(long millis, Batch batch) {
    shiftAndAdd(millis, List.of(), batch);
  }

  private void shiftAndAdd(long ownMillis, List<Known> theirs, Batch batch) {
    List<Known> all = new ArrayList<>(later(oldestFirst, ownMillis));
    List<Known> changed = new ArrayList<>(theirs);
    if (ownMillis > 0) {
      changed.addAll(all);
    }
    changed.forEach(known -> batch.put(known.engineKey(), known.record().encode()));
    all.addAll(theirs);
    rebuild(all);
  }

  private static List<Known> later(Collection<Known> records, long millis) {
    return records.stream()
        .map(known -> new Known(known.name(), known.record().later(millis)))
        .toList();
  }

  private void rebuild(List<Known> all) {
    oldestFirst = new ArrayDeque<>();
    weight = 0;
    byName = new HashMap<>();
    all.stream().sorted(BY_AGE).forEach(this::add);
  }

  private void add(Known known) {
    oldestFirst.addLast(known);
    weight += known.record().weight();
    byName.merge(ByteBuffer.wrap(known.name()), List.of(known.record()), DedupeTable::joined);
  }

  private static List<DedupeRecord> joined(List<DedupeRecord> some, List<DedupeRecord> others) {
    List<DedupeRecord> all = new ArrayList<>(some);
    all.addAll(others);
    return all;
  }

  /** Returns null if none is left, as {@link Map#computeIfPresent} wants it. */
  private static @Nullable List<DedupeRecord> without(
      List<DedupeRecord> records, DedupeRecord one) {
    List<DedupeRecord> left = records.stream().filter(record -> record != one).toList();
    return left.isEmpty() ? null : left;
  }
}
