package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.command.Proposal;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.entry.WriteDigest;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/**
 * The latest request of each writer, as part of the replicated state (safety rule A18). It is held
 * in memory, and each change is also in the engine's batch.
 *
 * <p>A writer's late copy may be for any key, so a record belongs to the whole shard and not to a
 * partition. In the engine it lies under the shard's first hash.
 */
final class WriterTable implements ShardTable {
  /** A full table refuses new records and growth. After a merge it may be larger. */
  static final long BYTES_MAX = (long) DedupeTable.KEYS_MAX * DedupeTable.RECORD_BYTES;

  private final WriteDigest.Hasher hasher = new WriteDigest.Hasher();

  /** Ordered by stamps, which never decrease. */
  private SequencedMap<WriterId, WriterRecord> oldestFirst = new LinkedHashMap<>();

  private final Set<WriterId> changed = new LinkedHashSet<>();
  private long heapBytes;
  private long firstHash;

  @Override
  public void reload(Engine engine, HashRange range) {
    firstHash = range.from();
    Map<WriterId, WriterRecord> found = new HashMap<>();
    EngineKeys.forEach(
        engine,
        RowKind.WRITER.keysOf(range),
        row -> found.put(EngineKeys.writerOf(row.key()), WriterRecord.decode(row.value())));
    rebuild(found);
  }

  /** Whether the writer has sent a later request than this one. */
  boolean isSuperseded(WriterRequest request) {
    WriterRecord record = oldestFirst.get(request.writer());
    return record != null && request.sequence() < record.sequence();
  }

  /** The record of this very request. */
  Optional<WriterRecord> find(WriterRequest request) {
    return Optional.ofNullable(oldestFirst.get(request.writer()))
        .filter(record -> record.sequence() == request.sequence());
  }

  WriteDigest digestOf(Proposal write) {
    return hasher.of(write);
  }

  /** Those writes of a request that would be applied now. */
  List<? extends Proposal> newWrites(WriterRequest request, List<? extends Proposal> writes) {
    Optional<WriterRecord> record = find(request);
    if (record.isEmpty()) {
      return isSuperseded(request) ? List.of() : writes;
    }
    return writes.stream()
        .filter(each -> record.get().outcomeOf(digestOf(each)).isEmpty())
        .toList();
  }

  /** How much the table grows by the {@link #newWrites} of a request. */
  long addedBytes(WriterRequest request, List<? extends Proposal> newWrites) {
    long bytes = WriterRecord.OPERATION_BYTES * WriterRecord.operationsOf(newWrites);
    WriterRecord before = oldestFirst.get(request.writer());
    if (before == null) {
      return WriterRecord.BYTES + bytes;
    }
    return request.sequence() > before.sequence()
        ? Math.max(0, WriterRecord.BYTES + bytes - before.heapBytes())
        : bytes;
  }

  long heapBytes() {
    return heapBytes;
  }

  boolean isFull() {
    return heapBytes >= BYTES_MAX;
  }

  /** The stamp at which the oldest record expires. */
  long nextExpiryMillis() {
    return oldestFirst.isEmpty()
        ? StoredValue.NEVER
        : oldestFirst.firstEntry().getValue().stampMillis() + DedupeTable.KEPT_MILLIS;
  }

  /** The engine gets the record with {@link #writeChanged}. */
  void remember(WriterId writer, WriterRecord record) {
    WriterRecord before = oldestFirst.putLast(writer, record);
    heapBytes += record.heapBytes() - (before == null ? 0 : before.heapBytes());
    changed.add(writer);
  }

  /** Adds records of any age, as a merge does. */
  void join(Map<WriterId, WriterRecord> records, Batch batch) {
    if (records.isEmpty()) {
      return;
    }
    Map<WriterId, WriterRecord> all = new HashMap<>(oldestFirst);
    records.forEach(
        (id, record) ->
            batch.put(
                EngineKeys.writer(firstHash, id),
                all.merge(id, record, WriterRecord::merge).encode()));
    rebuild(all);
  }

  /**
   * Ends a batch of entries. Each record is written once: a batch may have thousands of small
   * entries for the same large record.
   */
  void writeChanged(Batch batch) {
    for (WriterId writer : changed) {
      WriterRecord record = oldestFirst.get(writer);
      if (record != null) { // otherwise it has expired within the batch
        batch.put(EngineKeys.writer(firstHash, writer), record.encode());
      }
    }
    changed.clear();
  }

  /** Drops expired records, judged by the stamp of the entry that is being applied. */
  void expire(long stampMillis, Batch batch) {
    while (nextExpiryMillis() <= stampMillis) {
      Map.Entry<WriterId, WriterRecord> oldest = oldestFirst.pollFirstEntry();
      heapBytes -= oldest.getValue().heapBytes();
      batch.delete(EngineKeys.writer(firstHash, oldest.getKey()));
      if (oldestFirst.isEmpty()) {
        rebuild(Map.of()); // a map never shrinks
      }
    }
  }

  /** A writer goes to both sides. The child gets copies, as this shard's own records change. */
  @Override
  public void split(HashRange kept, HashRange child, Batch batch) {
    copyTo(child.from(), batch);
  }

  private void copyTo(long otherFirstHash, Batch batch) {
    oldestFirst.forEach(
        (writer, record) -> batch.put(EngineKeys.writer(otherFirstHash, writer), record.encode()));
  }

  /** All records keep their age, as in {@link DedupeTable#absorb}. */
  @Override
  public void absorb(Merge merge, Batch batch) {
    WriterTable donor = merge.ofDonor(WriterTable.class);
    Map<WriterId, WriterRecord> all = later(merge.jumpMillis(merge.receiver()));
    donor
        .later(merge.jumpMillis(merge.donor()))
        .forEach((id, record) -> all.merge(id, record, WriterRecord::merge));
    if (donor.firstHash < firstHash) {
      oldestFirst.keySet().forEach(id -> batch.delete(EngineKeys.writer(firstHash, id)));
      firstHash = donor.firstHash;
    }
    rebuild(all);
    copyTo(firstHash, batch);
  }

  @Override
  public void timeJumped(long millis, Batch batch) {
    rebuild(later(millis));
    copyTo(firstHash, batch);
  }

  private Map<WriterId, WriterRecord> later(long millis) {
    Map<WriterId, WriterRecord> later = new HashMap<>();
    oldestFirst.forEach((writer, record) -> later.put(writer, record.later(millis)));
    return later;
  }

  private void rebuild(Map<WriterId, WriterRecord> all) {
    oldestFirst = new LinkedHashMap<>();
    all.entrySet().stream()
        .sorted(Comparator.comparingLong(entry -> entry.getValue().stampMillis()))
        .forEachOrdered(entry -> oldestFirst.put(entry.getKey(), entry.getValue()));
    heapBytes = all.values().stream().mapToLong(record -> record.heapBytes()).sum();
  }
}
