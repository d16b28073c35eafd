package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.HashedKey;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.KeyAccess;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The keys that transactions have locked in a shard, as part of the replicated state. It is held in
 * memory, and each change is also in the engine's batch. Used on the replica thread, except where a
 * method says otherwise.
 */
public final class LockTable implements ShardTable {
  /** One lock on a key. */
  public record Holder(AttemptId attempt, long ticket, boolean isExclusive) {}

  private final Map<AttemptId, List<PartitionLocks>> byAttempt = new ConcurrentHashMap<>();
  private final Map<HashedKey, List<Holder>> byKey = new HashMap<>();

  /** For readers: the locks as of the last batch that the engine has (safety rule T7). */
  private final Map<HashedKey, List<Holder>> published = new ConcurrentHashMap<>();

  private final List<HashedKey> unpublished = new ArrayList<>();
  private long heapBytes;
  private long releases;

  public boolean isEmpty() {
    return byKey.isEmpty();
  }

  /** Changes whenever a lock is dropped. */
  public long releases() {
    return releases;
  }

  /** The attempts that have locks. Any thread. */
  public Set<AttemptId> attempts() {
    return Collections.unmodifiableSet(byAttempt.keySet());
  }

  /** Whether a lock keeps a key from being used, of those attempts that count. */
  public boolean blocks(KeyAccess access, Predicate<AttemptId> counts) {
    for (Holder holder : byKey.getOrDefault(new HashedKey(access.key()), List.of())) {
      if ((access.isExclusive() || holder.isExclusive()) && counts.test(holder.attempt())) {
        return true;
      }
    }
    return false;
  }

  /** The hashes in which an attempt has locks. Any thread. */
  public List<Integer> hashesOf(AttemptId attempt) {
    return of(attempt).stream().map(PartitionLocks::hash).toList();
  }

  boolean isLocked(byte[] key) {
    return !byKey.isEmpty() && byKey.containsKey(new HashedKey(key));
  }

  /** The locks of a key for a reader. Any thread. */
  public List<Holder> holders(byte[] key) {
    return published.isEmpty() ? List.of() : published.getOrDefault(new HashedKey(key), List.of());
  }

  /** A copy of the locks in a range for a reader. Any thread. */
  public NavigableMap<byte[], List<Holder>> holders(KeyRange range) {
    NavigableMap<byte[], List<Holder>> copy = new TreeMap<>(Arrays::compareUnsigned);
    if (!published.isEmpty()) {
      published.forEach(
          (key, holders) -> {
            if (range.contains(key.bytes())) {
              copy.put(key.bytes(), holders);
            }
          });
    }
    return copy;
  }

  /** Whether one of the locks is exclusive, and has one of these tickets. */
  public static boolean isAwaited(List<Holder> holders, LongPredicate tickets) {
    return !holders.isEmpty()
        && holders.getFirst().isExclusive()
        && tickets.test(holders.getFirst().ticket());
  }

  List<PartitionLocks> of(AttemptId attempt) {
    return byAttempt.getOrDefault(attempt, List.of());
  }

  public List<PartitionLocks> all() {
    return byAttempt.values().stream().flatMap(List::stream).toList();
  }

  long heapBytes() {
    return heapBytes;
  }

  /** The attempt has no locks in these partitions yet. */
  void add(AttemptId attempt, List<PartitionLocks> added, Batch batch) {
    added.forEach(locks -> batch.putTemporary(locks.engineKey(), locks.encode()));
    remember(attempt, added);
  }

  @Override
  public void absorb(Merge merge, Batch batch) {
    LockTable donor = merge.ofDonor(LockTable.class);
    donor.all().forEach(locks -> batch.put(locks.engineKey(), locks.encode()));
    donor.byAttempt.forEach(this::remember);
  }

  /**
   * Returns the locks that the attempt had, in one order on all replicas, however they have got
   * them.
   */
  List<PartitionLocks> remove(AttemptId attempt, Batch batch) {
    List<PartitionLocks> removed = new ArrayList<>(of(attempt));
    removed.sort(Comparator.comparingInt(PartitionLocks::hash));
    removed.forEach(locks -> batch.delete(locks.engineKey()));
    forget(attempt);
    return removed;
  }

  @Override
  public void reload(Engine engine, HashRange own) {
    List<PartitionLocks> found = new ArrayList<>();
    EngineKeys.forEach(
        engine, RowKind.LOCKS.keysOf(own), row -> found.add(PartitionLocks.decode(row.value())));
    replaceWith(found);
  }

  /** Locks go to the side of their partition. */
  @Override
  public void split(HashRange kept, HashRange child, Batch batch) {
    replaceWith(all().stream().filter(locks -> kept.contains(locks.hash())).toList());
  }

  /** Called when the engine has the batch, and before the stamp is published. */
  void publish() {
    for (HashedKey key : unpublished) {
      List<Holder> holders = byKey.get(key);
      if (holders == null) {
        published.remove(key);
      } else {
        published.put(key, holders);
      }
    }
    unpublished.clear();
  }

  private void replaceWith(List<PartitionLocks> all) {
    List.copyOf(byAttempt.keySet()).forEach(this::forget);
    all.stream().collect(Collectors.groupingBy(PartitionLocks::attempt)).forEach(this::remember);
  }

  private void remember(AttemptId attempt, List<PartitionLocks> added) {
    byAttempt.merge(attempt, added, LockTable::joined);
    for (PartitionLocks locks : added) {
      heapBytes += locks.heapBytes();
      for (LockedKey key : locks.keys()) {
        var hashed = new HashedKey(key.key());
        byKey.merge(
            hashed,
            List.of(new Holder(attempt, locks.ticket(), key.isExclusive())),
            LockTable::joined);
        unpublished.add(hashed);
      }
    }
  }

  private void forget(AttemptId attempt) {
    for (PartitionLocks locks : of(attempt)) {
      heapBytes -= locks.heapBytes();
      releases++;
      for (LockedKey key : locks.keys()) {
        var hashed = new HashedKey(key.key());
        byKey.computeIfPresent(hashed, (_, holders) -> without(holders, attempt));
        unpublished.add(hashed);
      }
    }
    byAttempt.remove(attempt);
  }

  private static <T> List<T> joined(List<T> some, List<T> others) {
    List<T> all = new ArrayList<>(some);
    all.addAll(others);
    return all;
  }

  private static @Nullable List<Holder> without(List<Holder> holders, AttemptId attempt) {
    return holders.size() == 1
        ? null
        : holders.stream().filter(holder -> !holder.attempt().equals(attempt)).toList();
  }
}
